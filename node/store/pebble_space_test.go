package store

import (
	"errors"
	"maps"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// tightFS always reports little free space, so that each start deletes obsolete files.
type tightFS struct{ vfs.FS }

func (tightFS) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{TotalBytes: 64 << 20, AvailBytes: 16 << 20}, nil
}

func TestReclaimWithSnapshotAndPowerFailure(t *testing.T) {
	const head, earliest = 40, 31
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	disk := vfs.NewCrashableMem()
	data := openInMemory(t, tightFS{disk})
	c := data.Store.(*chainStore)
	for height := uint64(1); height <= head; height++ {
		commit := testCommit(height)
		commit.Block = make([]byte, 100<<10)
		must(c.Commit(commit))
	}

	snapshot, err := c.StateSnapshot()
	must(err)
	for height := uint64(1); height < earliest; height++ {
		must(c.Prune(PrunedBlock{Height: height, Records: testCommit(height).Records}))
	}
	must(c.Reclaim())

	if usage, err := c.Usage(); err != nil || usage.Pruned > 0 || usage.Total < 1000<<10 {
		t.Errorf("the usage is %+v (%v)", usage, err)
	}
	entries := 0
	must(snapshot.State(func(_, _ []byte) error { entries++; return nil }))
	if want := len(stateOf(t, c)); entries != want {
		t.Errorf("the snapshot has %d entries, want %d", entries, want)
	}

	must(c.Commit(testCommit(head + 1))) // only in the log
	state := stateOf(t, c)
	crashed := openInMemory(t, tightFS{disk.CrashClone(vfs.CrashCloneCfg{})})
	if s := crashed.Store; s.EarliestHeight() != earliest || s.Head() != head+1 || !maps.Equal(stateOf(t, s), state) {
		t.Errorf("after the power failure, the store has blocks %d to %d, or another state", s.EarliestHeight(), s.Head())
	}
	must(errors.Join(snapshot.Close(), data.Close(), crashed.Close()))
}
