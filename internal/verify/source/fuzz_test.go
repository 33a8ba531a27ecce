package source

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/validation"
	"github.com/posnet/posnet/node/validation/replay"
)

// FuzzShown converts arbitrary JSON from a block of the client API. The result is a validation error or a
// block that is consistent with the JSON.
func FuzzShown(f *testing.F) {
	made := testchain.FeatureChain()
	for _, height := range []int{1, 3, 5, 14} {
		b := made.Blocks[height-1]
		text, err := json.Marshal(message.NewBlock(b.Block, b.Certificate, "alice", message.BlockOptions{IDs: height == 3, Certified: true}))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(uint64(height), text)
		f.Add(uint64(height+1), text)
	}
	f.Add(uint64(1), []byte(`{"header":{},"certificate":{},"items":[{}]}`))
	f.Fuzz(func(t *testing.T, height uint64, text []byte) {
		var b *replay.Block
		var err error
		var shown message.Block
		if json.Unmarshal(text, &shown) != nil {
			return
		}
		fuzzcheck.CheckMemory(t, len(text), func() { b, err = fromMessage(height, &shown) })
		checkFault(t, height, err)
		if err == nil && (shown.Hash != b.Block.Header.Hash() || len(shown.Items) != len(b.Block.Records)) {
			t.Errorf("%s was accepted as block %s", text, b.Block.Header.Hash())
		}
	})
}

// FuzzStored decodes arbitrary bytes as a block of a data directory.
func FuzzStored(f *testing.F) {
	made := testchain.FeatureChain()
	for _, b := range made.Blocks[:4] {
		f.Add(b.Header.Height, b.Encode(), b.Certificate.Encode())
	}
	f.Add(uint64(1), []byte{}, []byte{})
	f.Fuzz(func(t *testing.T, height uint64, block, certificate []byte) {
		var err error
		fuzzcheck.CheckMemory(t, len(block)+len(certificate), func() { _, err = decodeStoredBlock(height, block, certificate) })
		checkFault(t, height, err)
	})
}

func checkFault(t *testing.T, height uint64, err error) {
	t.Helper()
	fuzzcheck.CheckError(t, err)
	var fault *validation.ValidationError
	if err != nil && (!errors.As(err, &fault) || fault.Height != height || fault.Field == "" || fault.Reason == "") {
		t.Errorf("the error at height %d is not a complete validation error: %v", height, err)
	}
}
