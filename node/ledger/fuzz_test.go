package ledger

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/types"
)

// FuzzLoad changes one entry of a stored state. Load must reject it, or return a state with
// exactly these entries.
func FuzzLoad(f *testing.F) {
	g, s := newPopulatedState(f)
	entries := s.Entries()
	for i, e := range entries {
		f.Add(uint16(i), e.Key, e.Value)
		f.Add(uint16(i), e.Key[:1], e.Value[:len(e.Value)/2])
	}
	f.Fuzz(func(t *testing.T, at uint16, key, value []byte) {
		changed := slices.Clone(entries)
		changed[int(at)%len(changed)] = Change{Key: key, Value: value}
		slices.SortFunc(changed, func(a, b Change) int { return slices.Compare(a.Key, b.Key) })
		changed = slices.CompactFunc(changed, func(a, b Change) bool { return slices.Equal(a.Key, b.Key) })
		size := 0
		for _, e := range changed {
			size += len(e.Key) + len(e.Value)
		}
		var loaded *State
		var err error
		fuzzcheck.CheckMemory(t, size, func() { loaded, err = Load(g, iterateSeq(slices.All(changed))) })
		fuzzcheck.CheckError(t, err)
		if err != nil {
			return
		}
		if got := loaded.Entries(); !slices.EqualFunc(got, changed, equalChange) {
			t.Errorf("entry %d as %x = %x is accepted, but the state has different entries", at, key, value)
		}
		if loaded.Digest() == s.Digest() && !slices.EqualFunc(changed, entries, equalChange) {
			t.Errorf("entry %d as %x = %x does not change the digest", at, key, value)
		}
	})
}

// FuzzSnapshotManifest decodes arbitrary bytes as a manifest. An accepted manifest has at least
// one chunk, and its root depends on every byte.
func FuzzSnapshotManifest(f *testing.F) {
	chunk := append([]byte{manifestChunk}, make([]byte, 32)...)
	f.Add(chunk)
	f.Add(slices.Concat([]byte{manifestInner, 3}, chunk, []byte{manifestInner, 9}, chunk, chunk))
	f.Add(slices.Concat([]byte{manifestInner, 3, manifestInner, 3}, chunk, chunk, chunk))
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, raw []byte) {
		var m *SnapshotManifest
		var err error
		fuzzcheck.CheckMemory(t, len(raw), func() { m, err = DecodeSnapshotManifest(raw) })
		fuzzcheck.CheckError(t, err)
		if err != nil {
			return
		}
		if m.Chunks() < 1 || m.Chunks() > len(raw)/33 {
			t.Errorf("%x has %d chunks", raw, m.Chunks())
		}
		for i := range raw {
			other := slices.Clone(raw)
			other[i]++
			if changed, err := DecodeSnapshotManifest(other); err == nil && changed.Root() == m.Root() {
				t.Fatalf("%x and %x have the same root", raw, other)
			}
		}
	})
}

// FuzzRecords applies arbitrary records to a state. Errors must be readable, and the balances
// must add up to the supply afterwards.
func FuzzRecords(f *testing.F) {
	g, s := newPopulatedState(f)
	for _, r := range []types.VerifiedRecord{
		pay(keyed(carol), keyed(dave), 5, 1), pay(keyed(carol), keyed(carol), 5, 1), mint(open(dave), 7, 9), reading(keyed(carol), 60, 1),
		stake(carol, "carol", 9, 1), stake(alice, "alice", 0, 1), entry(frank, bob, 10, 81, 1), leave(frank, 1),
	} {
		f.Add(r.Record().Raw())
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		r, err := types.DecodeRecord(raw)
		if err != nil {
			return
		}
		exec := s.NewExecution(s.Height()+1, 5, key(alice), key(alice))
		err = exec.Apply(types.AssumeRecordVerified(r))
		fuzzcheck.CheckError(t, err)
		delta, finalizeErr := exec.Finalize(output(exec.height))
		if finalizeErr != nil {
			t.Fatalf("after %+v, %v, Finalize fails: %v", r, err, finalizeErr)
		}
		if err != nil {
			return
		}
		loaded := reloadState(t, g, s.Entries()) // checks that the balances add up
		loaded.Commit(executeRecordOn(t, loaded, r, delta))
		reloadState(t, g, loaded.Entries())
	})
}

// executeRecordOn executes the record of a delta on another state with the same content.
func executeRecordOn(t *testing.T, s *State, r *types.Record, want *StateDelta) *StateDelta {
	t.Helper()
	exec := s.NewExecution(s.Height()+1, 5, key(alice), key(alice))
	if err := exec.Apply(types.AssumeRecordVerified(r)); err != nil {
		t.Fatalf("the loaded state rejects the record: %v", err)
	}
	delta, err := exec.Finalize(output(exec.height))
	if err != nil || delta.seed != want.seed || delta.execution.minted != want.execution.minted {
		t.Fatalf("the loaded state results in another delta: %v", err)
	}
	return delta
}
