package recordfetch

import (
	"bytes"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/types"
)

// checkEncoding checks that a decoder accepts only one encoding of a message, and uses no more
// memory than the message justifies.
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

func addSamples(f *testing.F, sample []byte) {
	f.Add(sample)
	f.Add(sample[:50])
	f.Add(bytes.Repeat([]byte{0xff}, 64))
}

func FuzzRequest(f *testing.F) {
	addSamples(f, (&request{types.Hash{1}, make([]types.Hash, 3)}).encode())
	f.Fuzz(func(t *testing.T, raw []byte) {
		checkEncoding(t, raw, func(raw []byte) ([]byte, error) {
			r, err := decodeRequest(raw)
			if err != nil {
				return nil, err
			}
			return r.encode(), nil
		})
	})
}

func FuzzResponse(f *testing.F) {
	addSamples(f, encodeResponse(types.Hash{1}, []*types.Record{record("a"), record("b")}))
	f.Fuzz(func(t *testing.T, raw []byte) {
		checkEncoding(t, raw, func(raw []byte) ([]byte, error) {
			block, list, err := splitResponse(raw)
			if err != nil {
				return nil, err
			}
			records, err := types.DecodeRecords(list)
			return encodeResponse(block, records), err
		})
	})
}
