package types

import (
	"encoding/binary"
	"fmt"
	"testing"
	"uuid"

	"pgregory.net/rapid"
)

var (
	testNetwork = SumHash([]byte("a network"))
	testKeys    = func() (keys []PrivateKey) {
		for i := range 5 {
			keys = append(keys, NewPrivateKey([32]byte{byte(i + 1)}))
		}
		return keys
	}()
)

func genBytes32(t *rapid.T, label string) (b [32]byte) {
	copy(b[:], rapid.SliceOfN(rapid.Byte(), 32, 32).Draw(t, label))
	return b
}

func genKey(t *rapid.T) PrivateKey { return rapid.SampledFrom(testKeys).Draw(t, "key") }

func genAmount(t *rapid.T, low uint64) uint64 {
	return rapid.OneOf(rapid.Uint64Range(low, 10), rapid.Uint64Range(low, MaxAmount), rapid.Just(MaxAmount)).Draw(t, "amount")
}

func genTime(t *rapid.T) Time {
	return Time(rapid.OneOf(rapid.Int64Range(0, 3), rapid.Int64Min(0), rapid.Just(int64(1_700_000_000_500_000_000))).Draw(t, "time"))
}

var genOpenAccount = rapid.Custom(func(t *rapid.T) Account {
	id := genBytes32(t, "uuid")
	return OpenAccount(uuid.UUID(id[:16]))
})

var genKeyedAccount = rapid.Custom(func(t *rapid.T) Account { return KeyedAccount(PublicKey(genBytes32(t, "account"))) })

var genAccount = rapid.OneOf(genOpenAccount, genKeyedAccount).Filter(func(a Account) bool { return a != Genesis })

// genRecord generates finalized records of every type, signed where required. Stake
// records are signed by the first test key.
var genRecord = rapid.Custom(func(t *rapid.T) *Record {
	key := genKey(t)
	r := &Record{Type: RecordType(rapid.IntRange(int(Transfer), int(Leave)).Draw(t, "type")), Time: genTime(t)}
	switch r.Type {
	case Transfer:
		r.Sender = rapid.OneOf(genOpenAccount, rapid.Just(KeyedAccount(key.Public())), rapid.Just(Genesis)).Draw(t, "sender")
		r.Receiver = genAccount.Draw(t, "receiver")
		r.Amount = genAmount(t, 1)
	case Reading:
		r.Sender = rapid.OneOf(genOpenAccount, rapid.Just(KeyedAccount(key.Public()))).Filter(func(a Account) bool { return a != Genesis }).Draw(t, "author")
		r.BPM = genAmount(t, 0)
	case StakeChange:
		key = testKeys[0]
		r.Validator, r.VRFKey = genBytes32(t, "validator"), genBytes32(t, "vrfKey")
		r.Name = rapid.StringMatching(`[a-z0-9-]{1,63}`).Draw(t, "name")
		r.Stake = genAmount(t, 0)
	case Entry:
		r.Session, r.Validator = key.Public(), genBytes32(t, "host")
		r.Amount, r.BPM = genAmount(t, 1), genAmount(t, 0)
	case Leave:
		r.Session = key.Public()
	}
	if !r.signed() {
		return r.Finalize()
	}
	r.Nonce = genAmount(t, 0)
	return r.Sign(testNetwork, key)
})

var genHeader = rapid.Custom(func(t *rapid.T) Header {
	h := Header{
		Network: genBytes32(t, "network"), Height: rapid.Uint64().Draw(t, "height"), Round: rapid.Uint32().Draw(t, "round"),
		Time: genTime(t), Prev: genBytes32(t, "prev"), State: genBytes32(t, "state"), Validators: genBytes32(t, "validators"), NextValidators: genBytes32(t, "next"),
		Winner: genBytes32(t, "winner"), Proposer: genBytes32(t, "proposer"),
	}
	copy(h.Proof[:], rapid.SliceOfN(rapid.Byte(), 80, 80).Draw(t, "proof"))
	return h
})

var genBlock = rapid.Custom(func(t *rapid.T) *Block {
	b := &Block{Header: genHeader.Draw(t, "header"), Records: rapid.SliceOfN(genRecord, 0, 5).Draw(t, "records")}
	b.Header.Records, b.Header.RecordsRoot = uint32(len(b.Records)), MerkleRoot(b.IDs())
	return b
})

var genVote = rapid.Custom(func(t *rapid.T) Vote {
	key := genKey(t)
	v := Vote{
		Kind: rapid.SampledFrom([]VoteKind{Prevote, Precommit}).Draw(t, "kind"), Height: rapid.Uint64().Draw(t, "height"),
		Round: rapid.Uint32().Draw(t, "round"), Block: genBytes32(t, "block"), Validator: key.Public(),
	}
	v.Signature = key.Sign(v.SignBytes(testNetwork))
	return v
})

var genProposal = rapid.Custom(func(t *rapid.T) *Proposal {
	b, key := genBlock.Draw(t, "block"), genKey(t)
	p := &Proposal{Height: b.Header.Height, Round: b.Header.Round, ValidRound: NoRound, Header: b.Header, RecordIDs: b.IDs(), Validator: key.Public()}
	if later := rapid.Uint32Range(0, 3).Draw(t, "later"); later > 0 && p.Round < 1<<31 {
		p.Round += later
		p.ValidRound = rapid.Int64Range(int64(b.Header.Round), int64(p.Round)-1).Draw(t, "validRound")
	}
	p.Signature = key.Sign(p.SignBytes(testNetwork))
	return p
})

var genCertificate = rapid.Custom(func(t *rapid.T) *Certificate {
	c := &Certificate{Height: rapid.Uint64().Draw(t, "height"), Round: rapid.Uint32().Draw(t, "round"), Block: genBytes32(t, "block")}
	for range rapid.IntRange(0, 5).Draw(t, "signatures") {
		v := genVote.Draw(t, "precommit")
		c.Signatures = append(c.Signatures, CertificateSignature{Validator: v.Validator, Signature: v.Signature})
	}
	return c
})

var genValidator = rapid.Custom(func(t *rapid.T) Validator {
	return Validator{
		Name: rapid.StringN(0, 20, MaxNameBytes).Draw(t, "name"), Key: genBytes32(t, "key"), VRFKey: genBytes32(t, "vrfKey"),
		Stake: rapid.Uint64().Draw(t, "stake"), EligibleFrom: rapid.Uint64().Draw(t, "from"),
	}
})

// codecCase tests one type with a canonical encoding.
type codecCase struct {
	generate func(*rapid.T) []byte                // returns the encoding of a random value
	decode   func([]byte) (again []byte, e error) // decodes and encodes again
}

var codecCases = map[string]codecCase{
	"record": {
		func(t *rapid.T) []byte { return genRecord.Draw(t, "record").Raw() },
		func(raw []byte) ([]byte, error) {
			r, err := DecodeRecord(raw)
			if err != nil {
				return nil, err
			}
			again := *r
			return again.Finalize().Raw(), nil
		},
	},
	"block": {
		func(t *rapid.T) []byte { return genBlock.Draw(t, "block").Encode() },
		func(raw []byte) ([]byte, error) { return reencode(DecodeBlock(raw)) },
	},
	"records": {
		func(t *rapid.T) []byte { return EncodeRecords(rapid.SliceOfN(genRecord, 0, 5).Draw(t, "records")) },
		func(raw []byte) ([]byte, error) {
			list, err := DecodeRecords(raw)
			return EncodeRecords(list), err
		},
	},
	"vote": {
		func(t *rapid.T) []byte { v := genVote.Draw(t, "vote"); return v.Encode() },
		func(raw []byte) ([]byte, error) { v, err := DecodeVote(raw); return reencode(&v, err) },
	},
	"proposal": {
		func(t *rapid.T) []byte { return genProposal.Draw(t, "proposal").Encode() },
		func(raw []byte) ([]byte, error) { return reencode(DecodeProposal(raw)) },
	},
	"candidate": {
		func(t *rapid.T) []byte {
			v := genVote.Draw(t, "vote")
			c := Candidate{Height: v.Height, Validator: v.Validator, Signature: v.Signature}
			return c.Encode()
		},
		func(raw []byte) ([]byte, error) { c, err := DecodeCandidate(raw); return reencode(&c, err) },
	},
	"pass": {
		func(t *rapid.T) []byte {
			v := genVote.Draw(t, "vote")
			p := Pass{Height: v.Height, Round: v.Round, Validator: v.Validator, Signature: v.Signature}
			return p.Encode()
		},
		func(raw []byte) ([]byte, error) { p, err := DecodePass(raw); return reencode(&p, err) },
	},
	"certificate": {
		func(t *rapid.T) []byte { return genCertificate.Draw(t, "certificate").Encode() },
		func(raw []byte) ([]byte, error) { return reencode(DecodeCertificate(raw)) },
	},
	"evidence": {
		func(t *rapid.T) []byte {
			e := Evidence{First: genVote.Draw(t, "first"), Second: genVote.Draw(t, "second")}
			return e.Encode()
		},
		func(raw []byte) ([]byte, error) { e, err := DecodeEvidence(raw); return reencode(&e, err) },
	},
	"validator": {
		func(t *rapid.T) []byte { v := genValidator.Draw(t, "validator"); return v.Encode() },
		func(raw []byte) ([]byte, error) { v, err := DecodeValidator(raw); return reencode(&v, err) },
	},
	"validators": {
		func(t *rapid.T) []byte {
			list := make([]Validator, rapid.IntRange(1, 4).Draw(t, "size"))
			for i := range list {
				list[i] = Validator{
					Name: fmt.Sprint("validator ", i), Key: PublicKey{byte(i), 1}, VRFKey: PublicKey{byte(i), 2},
					Stake: rapid.Uint64Range(1, 1000).Draw(t, "stake"), EligibleFrom: rapid.Uint64().Draw(t, "from"),
				}
			}
			set, err := NewValidatorSet(list)
			if err != nil {
				t.Fatal(err)
			}
			return set.Encode()
		},
		func(raw []byte) ([]byte, error) { return reencode(DecodeValidatorSet(raw)) },
	},
}

func reencode(v interface{ Encode() []byte }, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	return v.Encode(), nil
}

func forEachCodec(t *testing.T, test func(*rapid.T, codecCase)) {
	for name, e := range codecCases {
		t.Run(name, func(t *testing.T) {
			rapid.Check(t, func(rt *rapid.T) { test(rt, e) })
		})
	}
}

// withLength returns a copy of raw with a 32-bit length written at an offset.
func withLength(raw []byte, at int, length uint32) []byte {
	raw = append([]byte{}, raw...)
	binary.BigEndian.PutUint32(raw[at:], length)
	return raw
}
