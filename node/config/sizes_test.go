package config

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

func TestBound(t *testing.T) {
	sizes := Sizes{Size: map[string]uint64{"alice": 1 << 30, "tiny": 0, "huge": 1 << 63}}

	for _, c := range []struct {
		node       string
		keepBlocks uint64
		want       uint64
		exists     bool
	}{
		{"alice", 0, 1 << 30, true},
		{"alice", MinKeepBlocks, 0, false},
		{"tiny", 0, MinSize, true},
		{"huge", 0, MaxSize, true},
		{"unlisted", 0, 0, false},
	} {
		got, exists := sizes.Bound(&Config{Name: c.node, Storage: Storage{KeepBlocks: c.keepBlocks}})
		if got != c.want || exists != c.exists {
			t.Errorf("%+v: got %d, %t", c, got, exists)
		}
	}
}

// FuzzSizes parses arbitrary text as a SizesFile. No content gives a bound with which a node cannot work.
func FuzzSizes(f *testing.F) {
	f.Add(Sizes{Size: map[string]uint64{"alice": 1}}.Encode())
	f.Add([]byte(`{"size": {"alice": -1}}`))
	f.Add([]byte(`{"size": null}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		var sizes Sizes
		var err error
		fuzzcheck.CheckMemory(t, len(data), func() { err = decode(data, SizesFile, "storage sizes", &sizes) })
		fuzzcheck.CheckError(t, err)

		if size, exists := sizes.Bound(&Config{Name: "alice"}); exists && (size < MinSize || size > MaxSize) {
			t.Errorf("%s gives the bound %d", data, size)
		}
	})
}
