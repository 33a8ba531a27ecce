package store

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestStoredValueIsACopy(t *testing.T) {
	for _, size := range []int{0, 1, chunkBytes - 1, chunkBytes, chunkBytes + 1, 3 * chunkBytes, 3*chunkBytes + 7} {
		want := make([]byte, size)
		rand.NewChaCha8([32]byte{}).Read(want)

		written := bytes.Clone(want)
		stored := newStoredValue(written)
		clear(written)
		clear(stored.bytes())

		if got := stored.bytes(); got == nil || !bytes.Equal(got, want) {
			t.Errorf("a value of %d bytes has changed", size)
		}
	}
}
