package ledger

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

// iterateEntries yields entries like a store.
func iterateEntries(entries []Change) func(func(key, value []byte) error) error {
	return func(yield func(key, value []byte) error) error {
		for _, e := range entries {
			if err := yield(e.Key, e.Value); err != nil {
				return err
			}
		}
		return nil
	}
}

// genEntries generates entries that result in one or several chunks.
func genEntries(t *rapid.T) []Change {
	sizes := []int{1, 16, 3000, targetChunkBytes / 3}
	var out []Change
	for i := range rapid.IntRange(1, 40).Draw(t, "entries") {
		size := rapid.SampledFrom(sizes).Draw(t, "size")
		out = append(out, Change{Key: fmt.Appendf(nil, "key %d", i), Value: bytes.Repeat([]byte{byte(i + 1)}, size)})
	}
	return out
}

// groupByChunk groups entries by chunk.
func groupByChunk(c *ChunkIndex, entries []Change) [][]Change {
	out := make([][]Change, c.Chunks())
	for _, e := range entries {
		chunk := c.ChunkOf(e.Key)
		out[chunk] = append(out[chunk], e)
	}
	return out
}

// The root of the manifest is the digest of the state. Each chunk contains the right entries
// and respects the size limit.
func TestChunkIndex(t *testing.T) {
	suitetest.Long(t)

	rapid.Check(t, func(t *rapid.T) {
		entries := genEntries(t)
		index, err := NewChunkIndex(iterateEntries(entries))
		if err != nil {
			t.Fatal(err)
		}
		again, _ := NewChunkIndex(iterateEntries(rapid.Permutation(entries).Draw(t, "order")))
		if !bytes.Equal(index.Manifest, again.Manifest) {
			t.Fatal("the manifest depends on the order of entries")
		}
		manifest, err := DecodeSnapshotManifest(index.Manifest)
		if err != nil {
			t.Fatal(err)
		}
		if want := referenceRoot(entriesByKey(entries)); manifest.Root() != want || manifest.Chunks() != index.Chunks() {
			t.Fatalf("root %s with %d chunks, want %s with %d", manifest.Root(), manifest.Chunks(), want, index.Chunks())
		}
		size := 0
		for i, chunk := range groupByChunk(index, entries) {
			bytes := 0
			for _, e := range chunk {
				bytes += 8 + len(e.Key) + len(e.Value)
			}
			if size += bytes; bytes > MaxChunkBytes || bytes == 0 {
				t.Errorf("chunk %d has %d bytes", i, bytes)
			}
			if err := manifest.CheckChunk(i, chunk); err != nil {
				t.Error(err)
			}
			if index.Chunks() > 1 && manifest.CheckChunk((i+1)%index.Chunks(), chunk) == nil {
				t.Errorf("chunk %d is accepted as another one", i)
			}
		}
		if size != index.TotalBytes {
			t.Errorf("%d bytes in all, want %d", index.TotalBytes, size)
		}
	})
}

// Any modification of a chunk is detected.
func TestModifiedChunksAreRejected(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		entries := genEntries(t)
		index, err := NewChunkIndex(iterateEntries(entries))
		if err != nil {
			t.Fatal(err)
		}
		manifest, err := DecodeSnapshotManifest(index.Manifest)
		if err != nil {
			t.Fatal(err)
		}
		chunks := groupByChunk(index, entries)
		at := rapid.IntRange(0, len(chunks)-1).Draw(t, "chunk")
		chunk := slices.Clone(chunks[at])
		i := rapid.IntRange(0, len(chunk)-1).Draw(t, "entry")
		switch rapid.IntRange(0, 5).Draw(t, "modification") {
		case 0:
			chunk[i].Value = append([]byte{0}, chunk[i].Value...)
		case 1:
			chunk[i].Key = append([]byte{0}, chunk[i].Key...)
		case 2:
			chunk = slices.Delete(chunk, i, i+1)
		case 3:
			chunk = append(chunk, chunk[i])
		case 4:
			chunk = append(chunk, Change{Key: []byte("new"), Value: []byte{1}})
		case 5:
			chunk[i] = Change{Key: chunk[i].Value, Value: chunk[i].Key}
		}
		if manifest.CheckChunk(at, chunk) == nil {
			t.Error("the modified chunk is accepted")
		}
	})
}

// Each manifest has exactly one encoding.
func TestInvalidSnapshotManifests(t *testing.T) {
	chunk := append([]byte{manifestChunk}, make([]byte, 32)...)
	inner := func(bit byte, sides ...[]byte) []byte {
		return append([]byte{manifestInner, bit}, slices.Concat(sides...)...)
	}
	deep := chunk
	for bit := 255; bit >= 0; bit-- {
		deep = inner(byte(bit), deep, chunk)
	}
	for name, c := range map[string]struct {
		raw  []byte
		want string
	}{
		"one chunk":     {chunk, ""},
		"maximum depth": {deep, ""},
		"empty":         {nil, "unexpected end"},
		"truncated":     {deep[:len(deep)-1], "unexpected end"},
		"too long":      {append(slices.Clone(chunk), 0), "trailing"},
		"unknown kind":  {[]byte{2}, "kind 2"},
		"same bit":      {inner(7, inner(7, chunk, chunk), chunk), "splits at bit 7 below bit 7"},
		"lower bit":     {inner(7, chunk, inner(3, chunk, chunk)), "splits at bit 3 below bit 7"},
	} {
		_, err := DecodeSnapshotManifest(c.raw)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
	wide := chunk
	for bit := byte(14); ; bit-- {
		if wide = inner(bit, wide, wide); bit == 0 {
			break
		}
	}
	if _, err := DecodeSnapshotManifest(wide); err == nil || !strings.Contains(err.Error(), "more than 16384 chunks") {
		t.Errorf("a manifest of %d chunks: %v", 1<<15, err)
	}
}

func TestChunkIndexOfEmptyState(t *testing.T) {
	if _, err := NewChunkIndex(iterateEntries(nil)); err == nil {
		t.Error("an empty state is accepted")
	}
	m, err := DecodeSnapshotManifest(append([]byte{manifestChunk}, make([]byte, 32)...))
	if err != nil {
		t.Fatal(err)
	}
	if err := m.CheckChunk(0, nil); err != nil || m.Root() != (types.Hash{}) {
		t.Errorf("an empty chunk: %v", err)
	}
}

// An entry takes 8 bytes for its lengths, in addition to its key and its value.
func TestChunkIsSplitOnlyAboveItsLimit(t *testing.T) {
	const half = MaxChunkBytes / 2

	for name, c := range map[string]struct {
		sizes  []int
		chunks int
	}{
		"at the limit":     {[]int{half, half}, 1},
		"one byte more":    {[]int{half, half + 1}, 2},
		"one larger entry": {[]int{MaxChunkBytes + 1}, 1},
	} {
		var entries []Change
		total := 0
		for i, size := range c.sizes {
			entries = append(entries, Change{Key: []byte{byte(i)}, Value: make([]byte, size-8-1)})
			total += size
		}

		index, err := NewChunkIndex(iterateEntries(entries))
		if err != nil || index.Chunks() != c.chunks || index.TotalBytes != total {
			t.Fatalf("%s: got %+v, %v, want %d bytes in %d chunks", name, index, err, total, c.chunks)
		}
		manifest, err := DecodeSnapshotManifest(index.Manifest)
		if err != nil {
			t.Fatal(err)
		}

		for i, chunk := range groupByChunk(index, entries) {
			wantError(t, manifest.CheckChunk(i, chunk), "")
			wantError(t, manifest.CheckChunk(i, append(chunk, chunk[0])), fmt.Sprintf("chunk %d of the state has a duplicate entry", i))
		}
	}
}

func TestManifestCanHaveExactlyMaxChunks(t *testing.T) {
	chunk := append([]byte{manifestChunk}, make([]byte, 32)...)
	full := chunk
	for bit := byte(14); bit > 0; bit-- {
		full = slices.Concat([]byte{manifestInner, bit}, full, full)
	}

	if m, err := DecodeSnapshotManifest(full); err != nil || m.Chunks() != MaxChunks {
		t.Errorf("a manifest of %d chunks: %v", MaxChunks, err)
	}
	_, err := DecodeSnapshotManifest(slices.Concat([]byte{manifestInner, 0}, full, chunk))
	wantError(t, err, "the snapshot manifest has more than 16384 chunks")
}

// BenchmarkChunkIndex indexes a state of a million accounts.
func BenchmarkChunkIndex(b *testing.B) {
	entries := make([]Change, 1_000_000)
	for i := range entries {
		key := types.SumHash(fmt.Append(nil, i))
		entries[i] = Change{Key: append([]byte{accountKey, byte(types.Keyed)}, key[:]...), Value: make([]byte, 16)}
	}
	b.ReportAllocs()
	for b.Loop() {
		if _, err := NewChunkIndex(iterateEntries(entries)); err != nil {
			b.Fatal(err)
		}
	}
}
