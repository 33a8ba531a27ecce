package types

import (
	"bytes"
	"encoding/hex"
	"slices"
	"strings"
	"testing"
)

// excusing returns a signers record in which the last validators are excused.
func excusing(signers, excused int) *Record {
	r := &Record{Type: Signers, Height: 12, Certificate: certificateOf(signers + excused)}
	for _, s := range r.Certificate.Signatures[signers:] {
		r.Excused = append(r.Excused, s.Validator)
	}
	r.Certificate.Signatures = r.Certificate.Signatures[:signers]

	return r.Finalize()
}

// version3Vectors has the form of record that version 3 adds.
func version3Vectors() []recordVector {
	r := excusing(3, 2)
	return []recordVector{{What: "signers with excuses", Record: r, Encoding: hex.EncodeToString(r.Raw()), ID: r.ID()}}
}

func TestVersion3Vectors(t *testing.T) {
	checkRecordVectors(t, "testdata/vectors-v3.json", version3Vectors())
}

func TestLargestExcuses(t *testing.T) {
	checkBothEncodings(t, excusing(MaxValidators-1, 1))
	checkBothEncodings(t, excusing(1, MaxValidators-1))
}

func TestEmptyExcusesHaveOneEncoding(t *testing.T) {
	plain := excusing(3, 0)

	raw := slices.Concat([]byte{byte(signersWithExcuses)}, plain.Raw()[1:], make([]byte, 4))
	if _, err := DecodeRecord(raw); err == nil || !strings.Contains(err.Error(), "must be encoded as type 12") {
		t.Errorf("type 13 without excuses: %v", err)
	}

	text, _ := plain.MarshalJSON()
	for _, empty := range []string{`"excused":[],"t"`, `"excused":null,"t"`} {
		var r Record
		err := r.UnmarshalJSON(bytes.Replace(text, []byte(`"t"`), []byte(empty), 1))
		if err != nil || !sameRecord(&r, plain) {
			t.Errorf("%s reads as %+v, %v", empty, r, err)
		}
	}
}

func TestInvalidExcuses(t *testing.T) {
	for _, c := range []struct {
		want   string
		change func(*Record)
	}{
		{"not in ascending order", func(r *Record) { slices.Reverse(r.Excused) }},
		{"twice", func(r *Record) { r.Excused[1] = r.Excused[0] }},
		{"which is in the certificate", func(r *Record) { r.Excused[0] = r.Certificate.Signatures[1].Validator }},
		{"with a certificate", func(r *Record) { r.Certificate = nil }},
		{"at most 100", func(r *Record) { r.Excused = make([]PublicKey, MaxValidators-2) }},
	} {
		r := excusing(3, 2)
		c.change(r)

		text, _ := r.Finalize().MarshalJSON()
		_, binaryErr := DecodeRecord(r.Raw())
		for _, err := range []error{binaryErr, new(Record).UnmarshalJSON(text)} {
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		}
	}

	for text, want := range map[string]string{
		transferJSON("excused", `[]`):                     "excused is not allowed: a transfer has none",
		`{"type":"signers","height":1,"excused":["bob"]}`: "excused is invalid",
	} {
		if err := new(Record).UnmarshalJSON([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
