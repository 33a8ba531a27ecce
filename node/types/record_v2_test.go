package types

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
)

func signedVote(key PrivateKey, block Hash) Vote {
	v := Vote{Kind: Precommit, Height: 12, Round: 1, Block: block, Validator: key.Public()}
	v.Signature = key.Sign(v.SignBytes(testNetwork))

	return v
}

func doubleVote(key PrivateKey) *Evidence {
	return &Evidence{First: signedVote(key, SumHash([]byte("a block"))), Second: signedVote(key, Hash{})}
}

func doubleProposal(key PrivateKey) *ProposalEvidence {
	sign := func(validRound int64) ProposalSignature {
		p := Proposal{Height: 12, Round: 1, ValidRound: validRound, block: SumHash([]byte("a block"))}
		return ProposalSignature{ValidRound: validRound, Block: p.block, Signature: key.Sign(p.SignBytes(testNetwork))}
	}

	return &ProposalEvidence{Validator: key.Public(), Height: 12, Round: 1, First: sign(0), Second: sign(NoRound)}
}

func certificateOf(signers int) *Certificate {
	c := &Certificate{Height: 12, Round: 1, Block: SumHash([]byte("a block"))}
	for i := range signers {
		v := signedVote(NewPrivateKey([32]byte{byte(i + 1)}), c.Block)
		c.Signatures = append(c.Signatures, CertificateSignature{Validator: v.Validator, Signature: v.Signature})
	}
	slices.SortFunc(c.Signatures, func(a, b CertificateSignature) int {
		return bytes.Compare(a.Validator[:], b.Validator[:])
	})

	return c
}

// version2Vectors has each form of record that version 2 adds, with the network and keys of vectors.json.
func version2Vectors() (list []recordVector) {
	add := func(what string, r Record) {
		vector := recordVector{What: what, Record: r.Finalize()}
		if signer, signed := r.Signer(testKeys[0].Public()); signed {
			r.Time = vectorTime
			r.Nonce = 7
			r.Sign(testNetwork, testKeys[slices.IndexFunc(testKeys, func(k PrivateKey) bool { return k.Public() == signer })])
			vector.Signer = &signer
			vector.SignBytes = hex.EncodeToString(r.SignBytes(testNetwork))
		}

		vector.Encoding = hex.EncodeToString(r.Raw())
		vector.ID = r.ID()
		list = append(list, vector)
	}

	alice := KeyedAccount(testKeys[1].Public())
	dave := testKeys[2].Public()
	vrf := testKeys[3].Public()

	add("payment", Record{Type: Transfer, Sender: alice, Receiver: mustAccount(uuidA), Amount: 5, Data: []byte("inv-1")})
	add("data only", Record{Type: Transfer, Sender: alice, Receiver: alice, Data: []byte{0xff, 0}})
	add("commission", Record{Type: StakeChange, Validator: dave, VRFKey: vrf, Name: "dave", Stake: 9, CommissionPercent: 10})
	add("maintenance", Record{Type: StakeChange, Validator: dave, VRFKey: vrf, Name: "dave", Stake: 9, Maintenance: true})
	add("delegate", Record{Type: Delegate, Sender: alice, Validator: dave, Amount: MaxAmount})
	add("undelegate", Record{Type: Undelegate, Sender: alice, Validator: dave, Amount: 1})
	add("undelegate all", Record{Type: Undelegate, Sender: alice, Validator: dave, All: true})
	add("unjail", Record{Type: Unjail, Validator: dave})
	add("two votes", Record{Type: Equivocation, DoubleSign: doubleVote(testKeys[2]).DoubleSign()})
	add("two proposals", Record{Type: Equivocation, DoubleSign: doubleProposal(testKeys[2]).DoubleSign()})
	add("signers", Record{Type: Signers, Height: 12, Certificate: certificateOf(3)})
	add("no signers", Record{Type: Signers, Height: 12})

	return list
}

func version2Record(what string) *Record {
	list := version2Vectors()
	return list[slices.IndexFunc(list, func(v recordVector) bool { return v.What == what })].Record
}

func TestVersion2Vectors(t *testing.T) {
	checkRecordVectors(t, "testdata/vectors-v2.json", version2Vectors())
}

func checkRecordVectors(t *testing.T, file string, vectors []recordVector) {
	for _, v := range vectors {
		checkBothEncodings(t, v.Record)
	}

	want, err := json.MarshalIndent(map[string]any{"network": testNetwork, "records": vectors}, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	want = append(want, '\n')
	if *update {
		os.WriteFile(file, want, 0o644)
	}

	if got, err := os.ReadFile(file); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s does not match the code (%v): the protocol has changed, which breaks existing networks", file, err)
	}
}

func TestDataIsSigned(t *testing.T) {
	for data, valid := range map[string]bool{"inv-1": true, "inv-2": false, "inv-1\x00": false, "": false} {
		r := version2Record("payment")
		r.Data = []byte(data)

		_, errs := RecordVerifier{Network: testNetwork}.Verify([]*Record{r.Finalize()})
		if (errs[0] == nil) != valid {
			t.Errorf("data %q: %v", data, errs[0])
		}
	}
}

func TestEmptyOptionalFieldsAreNotCanonical(t *testing.T) {
	const trailer = 8 + 64 // nonce and signature

	for what, sizes := range map[string][2]int{"payment": {4 + 5, 4}, "commission": {9, 9}} {
		raw := version2Record(what).Raw()
		end := len(raw) - trailer
		emptied := slices.Concat(raw[:end-sizes[0]], make([]byte, sizes[1]), raw[end:])

		if _, err := DecodeRecord(emptied); err == nil || !strings.Contains(err.Error(), "without its optional fields") {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func TestInvalidVersion2JSON(t *testing.T) {
	alice := testKeys[1].Public().String()
	signers := certificateOf(3).Signatures

	for _, c := range []struct{ record, old, new, want string }{
		{"data only", `"ff00"`, `"hello"`, "two hex digits per byte"},
		{"data only", `"ff00"`, `"ff0"`, "two hex digits per byte"},
		{"data only", `"ff00"`, `5`, "data is 5: it must be a string"},
		{"data only", `"ff00"`, `""`, "amount is 0"},
		{"data only", `ff00`, strings.Repeat("00", MaxDataBytes+1), "data has 4097 bytes: ledger.maxDataBytes"},
		{"commission", `Percent":10`, `Percent":101`, "commissionPercent is 101"},
		{"delegate", `"amount"`, `"data":"00","amount"`, "data is not allowed"},
		{"delegate", `"amount"`, `"all":true,"amount"`, "all is not allowed"},
		{"delegate", `991`, `992`, "amount is 9007199254740992"},
		{"delegate", alice, uuidA, "only an account with a key"},
		{"undelegate", `"amount":1`, `"amount":0`, "amount is 0"},
		{"undelegate all", `true`, `false`, "amount is missing"},
		{"undelegate all", `true`, `"true"`, "true or false"},
		{"undelegate all", `true`, `true,"amount":1`, "set only one"},
		{"two votes", `"precommit"`, `"pass"`, `kind "pass"`},
		{"two votes", `"t":0`, `"t":1`, "must be 0"},
		{"signers", `"height":12,"certificate"`, `"height":13,"certificate"`, "must be of height 13"},
		{"signers", signers[1].Validator.String(), signers[0].Validator.String(), "twice"},
		{"unjail", `"unjail"`, `""`, `type is ""`},
	} {
		text, _ := version2Record(c.record).MarshalJSON()
		err := new(Record).UnmarshalJSON(bytes.ReplaceAll(text, []byte(c.old), []byte(c.new)))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s with %.40s: error %v, want %q", c.record, c.new, err, c.want)
		}
	}

	err := new(Record).UnmarshalJSON([]byte(transferJSON("data", `"00"`)))
	if err == nil || !strings.Contains(err.Error(), "data is not allowed in an unsigned record") {
		t.Errorf("a mint with data: %v", err)
	}
}

func TestTimeAsString(t *testing.T) {
	var r Record
	err := r.UnmarshalJSON([]byte(transferJSON("t", `"1700000000.123456789"`)))
	if err != nil || r.Time != 1_700_000_000_123_456_789 {
		t.Errorf("t is %v, %v", r.Time, err)
	}
}

func TestDoubleSign(t *testing.T) {
	votes := doubleVote(testKeys[2])
	if swapped := (&Evidence{First: votes.Second, Second: votes.First}); *swapped.DoubleSign() != *votes.DoubleSign() {
		t.Error("the record depends on the order of arrival")
	}

	for _, genuine := range []*DoubleSign{votes.DoubleSign(), doubleProposal(testKeys[2]).DoubleSign()} {
		if !genuine.Valid(testNetwork) || genuine.Valid(Hash{1}) {
			t.Errorf("%s: it must be valid for its network only", genuine.Kind)
		}

		for name, forge := range map[string]func(*DoubleSign){
			"another validator": func(s *DoubleSign) { s.Validator = testKeys[1].Public() },
			"another kind":      func(s *DoubleSign) { s.Kind = "prevote" },
			"another height":    func(s *DoubleSign) { s.Height++ },
			"another round":     func(s *DoubleSign) { s.Round++ },
			"one signature":     func(s *DoubleSign) { s.Second.Signature = s.First.Signature },
			"one message":       func(s *DoubleSign) { s.Second = s.First },
			"one message with two valid rounds": func(s *DoubleSign) {
				s.Second = s.First
				s.Second.ValidRound++
			},
		} {
			forged := *genuine
			if forge(&forged); forged.Valid(testNetwork) {
				t.Errorf("%s is valid with %s", genuine.Kind, name)
			}
		}
	}
}

func TestLargestVersion2Records(t *testing.T) {
	data := version2Record("data only")
	data.Data = make([]byte, MaxDataBytes)
	stake := version2Record("commission")
	stake.Name = strings.Repeat("n", MaxNameBytes)
	signers := &Record{Type: Signers, Height: 12, Certificate: certificateOf(MaxValidators)}

	limits := map[*Record]int{data: MaxRecordBytes + MaxDataBytes, stake: MaxRecordBytes, signers: MaxSystemRecordBytes}
	for r, limit := range limits {
		if size := len(r.Finalize().Raw()); size > limit {
			t.Errorf("%s has %d bytes, want at most %d", r.Type, size, limit)
		}
		checkBothEncodings(t, r)
	}
}

func checkBothEncodings(t *testing.T, r *Record) {
	t.Helper()

	if list, err := DecodeRecords(EncodeRecords([]*Record{r})); err != nil || !sameRecord(r, list[0]) {
		t.Errorf("%x decodes as %+v, %v", r.Raw(), list, err)
	}

	var view RecordView
	text := RecordView{Record: r, WithID: true, WithTime: true}.AppendJSON(nil)
	if err := json.Unmarshal(text, &view); err != nil || !sameRecord(r, view.Record) {
		t.Errorf("%s decodes as %+v, %v", text, view.Record, err)
	}
}

// FuzzRecordEncodings checks that a record which one encoding accepts has the same id in the other.
func FuzzRecordEncodings(f *testing.F) {
	for _, v := range append(version2Vectors(), version3Vectors()...) {
		text, _ := v.Record.MarshalJSON()
		f.Add(text)
		f.Add(v.Record.Raw())
	}

	f.Fuzz(func(t *testing.T, input []byte) {
		if r, err := DecodeRecord(input); err == nil {
			checkBothEncodings(t, r)
		}
		if r := new(Record); r.UnmarshalJSON(input) == nil {
			checkBothEncodings(t, r.Finalize())
		}
	})
}
