package blockmeta

import (
	"bytes"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// checkEncoding checks that a decoder accepts only one encoding of a value.
func checkEncoding(t *testing.T, raw []byte, reencode func([]byte) ([]byte, error)) {
	t.Helper()
	var again []byte
	var err error
	fuzzcheck.CheckMemory(t, len(raw), func() { again, err = reencode(raw) })
	fuzzcheck.CheckError(t, err)
	if err == nil && !bytes.Equal(again, raw) {
		t.Errorf("%x has a second encoding %x", raw, again)
	}
}

func FuzzBlockMeta(f *testing.F) {
	sample := BlockMeta{Hash: types.Hash{1}, Round: 2, Time: 3, Records: 4, TotalRecords: 5}
	f.Add(sample.Encode())
	f.Add(sample.Encode()[:50])
	f.Fuzz(func(t *testing.T, raw []byte) {
		checkEncoding(t, raw, func(raw []byte) ([]byte, error) {
			m, err := DecodeBlockMeta(raw)
			return m.Encode(), err
		})
	})
}

func FuzzParticipants(f *testing.F) {
	sample := EncodeParticipants([]lottery.Participant{{ID: types.PublicKey{1}, Weight: 2, Host: types.PublicKey{1}}, {ID: types.PublicKey{3}, Host: types.PublicKey{1}}})
	f.Add(sample)
	f.Add(sample[:100])
	f.Add(bytes.Repeat([]byte{0xff}, 64))
	f.Fuzz(func(t *testing.T, raw []byte) {
		checkEncoding(t, raw, func(raw []byte) ([]byte, error) {
			list, err := DecodeParticipants(raw)
			return EncodeParticipants(list), err
		})
	})
}
