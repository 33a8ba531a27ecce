package types

import (
	"bytes"
	"encoding"
	"encoding/json"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

// fuzzDecoder checks that a decoder never panics, allocates in proportion to its input,
// returns readable errors and accepts canonical encodings only.
func fuzzDecoder(f *testing.F, name string) {
	e := codecCases[name]
	for seed := range 8 {
		f.Add(rapid.Custom(e.generate).Example(seed))
	}
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, raw []byte) {
		var got []byte
		var err error
		fuzzcheck.CheckMemory(t, len(raw), func() { got, err = e.decode(bytes.Clone(raw)) })
		fuzzcheck.CheckError(t, err)
		if err == nil && !bytes.Equal(got, raw) {
			t.Errorf("%x decodes, but encodes as %x", raw, got)
		}
	})
}

func FuzzRecord(f *testing.F)       { fuzzDecoder(f, "record") }
func FuzzRecords(f *testing.F)      { fuzzDecoder(f, "records") }
func FuzzBlock(f *testing.F)        { fuzzDecoder(f, "block") }
func FuzzVote(f *testing.F)         { fuzzDecoder(f, "vote") }
func FuzzProposal(f *testing.F)     { fuzzDecoder(f, "proposal") }
func FuzzCandidate(f *testing.F)    { fuzzDecoder(f, "candidate") }
func FuzzPass(f *testing.F)         { fuzzDecoder(f, "pass") }
func FuzzCertificate(f *testing.F)  { fuzzDecoder(f, "certificate") }
func FuzzEvidence(f *testing.F)     { fuzzDecoder(f, "evidence") }
func FuzzValidator(f *testing.F)    { fuzzDecoder(f, "validator") }
func FuzzValidatorSet(f *testing.F) { fuzzDecoder(f, "validators") }

// FuzzTexts parses arbitrary text as every type with a text form. Accepted text must
// survive a round trip.
func FuzzTexts(f *testing.F) {
	for _, text := range []string{
		"", "0", "9007199254740991", "9007199254740992", "-1", "-0", "007", "1e3", "1.5", "1767225600.123456789", "1767225600.1234567890",
		"9223372036.854775807", "9223372036.854775808", "00000000-0000-0000-0000-000000000000", "{00000000-0000-0000-0000-000000000000",
		strings.Repeat("aB", 32), strings.Repeat("0f", 64), "prevote", "urn:uuid:00000000-0000-0000-0000-0000", "\xff\n",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		checkTextRoundTrip(t, text, ParseAccount, Account.String)
		checkTextRoundTrip(t, text, ParseTime, Time.String)
		checkTextRoundTrip(t, text, func(s string) (uint64, error) { return ParseInteger(s, 0) }, func(n uint64) string { return strconv.FormatUint(n, 10) })
		checkTextRoundTrip(t, text, parseText[Hash], Hash.String)
		checkTextRoundTrip(t, text, parseText[PublicKey], PublicKey.String)
		checkTextRoundTrip(t, text, parseText[Signature], Signature.String)
		checkTextRoundTrip(t, text, parseText[VoteKind], VoteKind.String)
		if key, err := parseText[PrivateKey](text); err != nil && text != "" && len(text) > 8 && strings.Contains(err.Error(), text) || strings.Contains(key.String(), text) && len(text) == 64 && !strings.EqualFold(text, key.Public().String()) {
			t.Errorf("%q is printed, although it may be a private key", text)
		}
	})
}

// checkTextRoundTrip parses text, formats the value and parses the result again.
func checkTextRoundTrip[T comparable](t *testing.T, text string, parse func(string) (T, error), format func(T) string) {
	t.Helper()
	v, err := parse(text)
	fuzzcheck.CheckError(t, err)
	if err != nil {
		return
	}
	if again, err := parse(format(v)); err != nil || again != v {
		t.Errorf("%q is parsed as %v and formatted as %q, which is parsed as %v, %v", text, v, format(v), again, err)
	}
}

// parseText parses a value with its UnmarshalText method.
func parseText[T any, P interface {
	*T
	encoding.TextUnmarshaler
}](text string) (v T, err error) {
	err = P(&v).UnmarshalText([]byte(text))
	return v, err
}

// FuzzRecordJSON parses arbitrary text as a record. Record and encoding/json must accept
// the same input, and accepted records must survive a round trip.
func FuzzRecordJSON(f *testing.F) {
	for seed := range 10 {
		text, err := genRecord.Example(seed).MarshalJSON()
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text)
	}
	for _, c := range invalidRecords {
		f.Add([]byte(c.text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		var r Record
		var err error
		fuzzcheck.CheckMemory(t, len(text), func() { r = Record{}; err = r.UnmarshalJSON(text) })
		fuzzcheck.CheckError(t, err)
		if reference := referenceCheckRecord(text); (err == nil) != (reference == nil) && !hasVersion2(&r, text) {
			t.Fatalf("%s: error %v, reference %v", text, err, reference)
		}
		if err != nil {
			return
		}
		written, err := json.Marshal(&r)
		if err != nil {
			t.Fatalf("%s: accepted, but cannot be encoded: %v", text, err)
		}
		var back Record
		if err := json.Unmarshal(written, &back); err != nil || !sameRecord(&r, &back) {
			t.Fatalf("%s: encoded as %s, which decodes as %+v, %v", text, written, back, err)
		}
	})
}
