package types

import (
	"bytes"
	"reflect"
	"runtime"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestEncodingRoundTrip(t *testing.T) {
	forEachCodec(t, func(t *rapid.T, e codecCase) {
		raw := e.generate(t)
		if got, err := e.decode(bytes.Clone(raw)); err != nil || !bytes.Equal(got, raw) {
			t.Fatalf("%x decoded and encoded again is %x, %v", raw, got, err)
		}
	})
}

// All fields survive a round trip. Comparing encodings alone would miss a field that is
// neither encoded nor decoded.
func TestDecodedFields(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		check := func(name string, want, got any, err error) {
			if err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("%s: %+v decodes as %+v, %v", name, want, got, err)
			}
		}
		r := genRecord.Draw(t, "record")
		gotRecord, err := DecodeRecord(bytes.Clone(r.Raw()))
		check("record", r, gotRecord, err)
		b := genBlock.Draw(t, "block")
		gotBlock, err := DecodeBlock(b.Encode())
		check("block", b, gotBlock, err)
		v := genVote.Draw(t, "vote")
		gotVote, err := DecodeVote(v.Encode())
		check("vote", v, gotVote, err)
		p := genProposal.Draw(t, "proposal")
		gotProposal, err := DecodeProposal(p.Encode())
		check("proposal", p, gotProposal, err)
		val := genValidator.Draw(t, "validator")
		gotValidator, err := DecodeValidator(val.Encode())
		check("validator", val, gotValidator, err)
	})
}

// Each value has exactly one encoding: truncated or modified input either fails to
// decode or is the canonical encoding of another value.
func TestEncodingIsCanonical(t *testing.T) {
	suitetest.Long(t)

	forEachCodec(t, func(t *rapid.T, e codecCase) {
		raw := e.generate(t)
		for cut := range raw {
			if got, err := e.decode(bytes.Clone(raw[:cut])); err == nil {
				t.Fatalf("%x, truncated to %d bytes, decodes as %x", raw, cut, got)
			}
		}
		if got, err := e.decode(append(bytes.Clone(raw), 0)); err == nil {
			t.Fatalf("%x with a trailing byte decodes as %x", raw, got)
		}
		for at := range raw {
			bad := bytes.Clone(raw)
			bad[at] ^= byte(rapid.IntRange(1, 255).Draw(t, "flip"))
			if got, err := e.decode(bytes.Clone(bad)); err == nil && !bytes.Equal(got, bad) {
				t.Fatalf("%x decodes, but encodes as %x", bad, got)
			}
		}
	})
}

// The record id covers every byte, including the signature.
func TestRecordIDBindsEveryByte(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := genRecord.Draw(t, "record")
		at := rapid.IntRange(0, len(r.Raw())-1).Draw(t, "at")
		bad := bytes.Clone(r.Raw())
		bad[at]++
		if other, err := DecodeRecord(bad); err == nil && other.ID() == r.ID() {
			t.Fatalf("two records have the id %v", r.ID())
		}
	})
}

// The signed bytes of different message types and networks differ, so a signature cannot
// be reused for another purpose.
func TestSignBytesAreDistinct(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		v, p, r := genVote.Draw(t, "vote"), genProposal.Draw(t, "proposal"), genRecord.Draw(t, "record")
		c := Candidate{Height: v.Height}
		pass := Pass{Height: v.Height, Round: v.Round}
		other := SumHash([]byte("another network"))
		seen := map[string]string{}
		for name, b := range map[string][]byte{
			"vote": v.SignBytes(testNetwork), "vote on another network": v.SignBytes(other),
			"proposal": p.SignBytes(testNetwork), "proposal on another network": p.SignBytes(other),
			"record": r.SignBytes(testNetwork), "record on another network": r.SignBytes(other),
			"candidate": c.SignBytes(testNetwork), "candidate on another network": c.SignBytes(other),
			"pass": pass.SignBytes(testNetwork), "pass on another network": pass.SignBytes(other),
			"header": p.Header.Encode(),
		} {
			if same, ok := seen[string(b)]; ok {
				t.Fatalf("%s and %s sign the same bytes", name, same)
			}
			seen[string(b)] = name
		}
	})
}

func TestDecodeInvalidEncodings(t *testing.T) {
	open := (&Record{Type: Reading, Sender: OpenAccount([16]byte{1}), BPM: 60}).Finalize().Raw()
	change := func(at int, b byte) []byte {
		raw := bytes.Clone(open)
		raw[at] = b
		return raw
	}
	record := func(raw []byte) error { _, err := DecodeRecord(raw); return err }
	vote := (&Vote{Kind: Prevote}).Encode()
	vote[0] = 3
	for name, c := range map[string]struct {
		err  error
		want string
	}{
		"empty":               {record(nil), "unexpected end of data: 1 bytes needed, 0 left"},
		"too long":            {record(make([]byte, MaxSystemRecordBytes+1)), "record of 10241 bytes: at most 10240 are allowed"},
		"type 0":              {record(change(0, 0)), "record type 0: it must be 1 to 13"},
		"type 14":             {record(change(0, 14)), "record type 14: it must be 1 to 13"},
		"before 1970":         {record(change(1, 0x80)), "t is before 1970: it must be seconds since 1970, not negative"},
		"account kind 0":      {record(change(9, 0)), "account kind 0: it must be 1 (keyed) or 2 (open)"},
		"account kind 3":      {record(change(9, 3)), "account kind 3: it must be 1 (keyed) or 2 (open)"},
		"GENESIS as author":   {record(change(10, 0)), "author is GENESIS (00000000-0000-0000-0000-000000000000), which cannot have readings"},
		"bpm of 2^56":         {record(change(len(open)-8, 1)), "bpm is 72057594037927996: it must be an integer from 0 to 9007199254740991"},
		"trailing byte":       {record(append(bytes.Clone(open), 7)), "1 trailing bytes"},
		"vote of kind 3":      {decodeError(DecodeVote(vote)), "vote kind 3: it must be 1 (prevote) or 2 (precommit)"},
		"evidence of 3 bytes": {decodeError(DecodeEvidence([]byte{1, 2, 3})), "evidence has 3 bytes: it must have 282"},
	} {
		if c.err == nil || c.err.Error() != c.want {
			t.Errorf("%s: error %q, want %q", name, c.err, c.want)
		}
	}
}

func decodeError[T any](_ T, err error) error { return err }

func TestCheckBodyAndValidateBasic(t *testing.T) {
	r := (&Record{Type: Reading, Sender: OpenAccount([16]byte{1})}).Finalize()
	b := &Block{Header: Header{Height: 7, Records: 1, RecordsRoot: MerkleRoot([]Hash{r.ID()})}, Records: []*Record{r}}
	if err := b.CheckBody(); err != nil {
		t.Fatal(err)
	}
	b.Records = append(b.Records, r)
	if err := b.CheckBody(); err == nil || err.Error() != "the records of the block at height 7 do not match its header" {
		t.Error(err)
	}
	for _, c := range []struct {
		change func(*Proposal)
		want   string
	}{
		{func(*Proposal) {}, ""},
		{func(p *Proposal) { p.Height = 8 }, "proposal for height 8 contains a block of height 7"},
		{func(p *Proposal) { p.ValidRound = 4 }, "proposal of round 4 has valid round 4: it must be -1 or an earlier round"},
		{func(p *Proposal) { p.ValidRound = -2 }, "proposal of round 4 has valid round -2: it must be -1 or an earlier round"},
		{func(p *Proposal) { p.ValidRound = NoRound }, "new proposal of round 4 contains a block of round 2"},
		{func(p *Proposal) { p.ValidRound = 1 }, "proposal with valid round 1 contains a block of the later round 2"},
		{func(p *Proposal) { p.RecordIDs[0][0]++ }, "the record ids of the proposal for height 7 do not match its header"},
		{func(p *Proposal) { p.RecordIDs = nil }, "the record ids of the proposal for height 7 do not match its header"},
	} {
		p := &Proposal{Height: 7, Round: 4, ValidRound: 2, Header: b.Header, RecordIDs: []Hash{r.ID()}}
		p.Header.Round = 2
		c.change(p)
		if err := p.ValidateBasic(); (err == nil) != (c.want == "") || err != nil && err.Error() != c.want {
			t.Errorf("error %v, want %q", err, c.want)
		}
	}
}

// A false length prefix does not cause a large allocation.
func TestFalseLengthsAllocateNothing(t *testing.T) {
	for name, e := range codecCases {
		t.Run(name, func(t *testing.T) {
			raw := rapid.Custom(e.generate).Example(1)
			for at := 0; at+4 <= len(raw); at++ {
				for _, length := range []uint32{MaxBlockRecords, 1<<32 - 1} {
					if size := allocated(func() { e.decode(withLength(raw, at, length)) }); size > 64<<10 {
						t.Fatalf("length %d at byte %d of %d: the decoder allocates %d bytes", length, at, len(raw), size)
					}
				}
			}
		})
	}
}

// allocated returns the number of heap bytes that f allocates.
func allocated(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

func TestSizes(t *testing.T) {
	long := &Record{Type: StakeChange, Name: string(bytes.Repeat([]byte("n"), MaxNameBytes))}
	if n := len(long.Finalize().Raw()); n != 220 || n > MaxRecordBytes {
		t.Errorf("the largest record has %d bytes, want 220", n)
	}
	short := &Record{Type: Signers}
	if n := 4 + len(short.Finalize().Raw()); n != minRecordBytes {
		t.Errorf("the smallest record has %d bytes, want %d", n, minRecordBytes)
	}
	if n := len((&Header{}).Encode()) - len(headerDomain); n != headerBytes {
		t.Errorf("a header has %d bytes, want %d", n, headerBytes)
	}
	if n := len((&Vote{}).Encode()); n != voteBytes {
		t.Errorf("a vote has %d bytes, want %d", n, voteBytes)
	}
}
