package peers

import (
	"bytes"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/types"
)

func FuzzStatus(f *testing.F) {
	for _, s := range []Status{{}, {Height: 7, Hash: types.Hash{1}, Earliest: 3, Snapshot: 5}, {Height: types.MaxHeight}, {Snapshot: types.MaxHeight + 1}} {
		f.Add(s.Encode())
		f.Add(s.Encode()[:55])
	}
	f.Add((&Status{Height: 7, Voting: VotingSuspended}).Encode())
	f.Add((&Status{Height: 7, Voting: VotingAllowed}).Encode())

	f.Fuzz(func(t *testing.T, raw []byte) {
		s, err := DecodeStatus(raw)
		fuzzcheck.CheckError(t, err)
		if err == nil && !bytes.Equal(s.Encode(), raw) {
			t.Errorf("%x becomes %x", raw, s.Encode())
		}
		if err == nil && max(s.Height, s.Earliest, s.Snapshot) > types.MaxHeight {
			t.Errorf("%+v is accepted", s)
		}
	})
}
