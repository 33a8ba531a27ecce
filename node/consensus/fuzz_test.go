package consensus

import (
	"bytes"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

// FuzzRoundStatus decodes arbitrary bytes. Accepted input must be the canonical encoding.
func FuzzRoundStatus(f *testing.F) {
	for seed := range 8 {
		s := rapid.Custom(drawRoundStatus).Example(seed)
		f.Add(s.Encode())
	}
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, raw []byte) {
		var s RoundStatus
		var err error
		fuzzcheck.CheckMemory(t, len(raw), func() { s, err = DecodeRoundStatus(raw) })
		fuzzcheck.CheckError(t, err)
		if err == nil && !bytes.Equal(s.Encode(), raw) {
			t.Errorf("%x decodes, but encodes as %x", raw, s.Encode())
		}
	})
}
