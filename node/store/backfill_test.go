package store

import (
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

const backfillBlockBytes = 100 << 10

// backfillFixture is a store that began at the snapshot of height 20, has executed two blocks, and has backfilled 5 to 20.
type backfillFixture struct {
	*chainStore
	t    *testing.T
	disk *vfs.MemFS
}

func newBackfillFixture(t *testing.T) *backfillFixture {
	f := &backfillFixture{t: t, disk: vfs.NewCrashableMem()}
	f.failPower()
	f.must(f.InstallSnapshot(InstalledSnapshot{Height: 20}))
	f.must(f.Commit(testCommit(21), testCommit(22)))

	for height := uint64(20); height >= 5; height-- {
		block := testCommit(height)
		block.Block = make([]byte, backfillBlockBytes)
		block.Meta = []Change{{Key: []byte{BackfillMetaPrefix, byte(height)}, Value: []byte{1}}}
		f.must(f.Prepend(block))
	}
	return f
}

func (f *backfillFixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// failPower opens what is synced.
func (f *backfillFixture) failPower() {
	f.disk = f.disk.CrashClone(vfs.CrashCloneCfg{})
	data := openInMemory(f.t, tightFS{f.disk})
	f.t.Cleanup(func() { data.Close() })
	f.chainStore = data.Store.(*chainStore)
}

func (f *backfillFixture) pruneBelow(earliest uint64) {
	for height := f.EarliestHeight(); height < earliest; height++ {
		f.must(f.Prune(PrunedBlock{Height: height, Records: testCommit(height).Records}))
	}
}

func (f *backfillFixture) expect(earliest, firstExecuted uint64) {
	f.t.Helper()
	if f.EarliestHeight() != earliest || f.FirstExecutedHeight() != firstExecuted {
		f.t.Fatalf("the blocks begin at %d, and the executed ones at %d", f.EarliestHeight(), f.FirstExecutedHeight())
	}

	var listed []uint64
	f.must(f.Blocks(0, func(height uint64, _, _ []byte) bool {
		listed = append(listed, height)
		return true
	}))

	for height := uint64(1); height <= f.Head(); height++ {
		isKept := height >= earliest
		if _, _, err := f.Block(height); (err == nil) != isKept || slices.Contains(listed, height) != isKept || !slices.IsSorted(listed) {
			f.t.Errorf("block %d: %v, and the list is %v", height, err, listed)
		}
		for _, id := range testCommit(height).Records {
			if _, _, isFound, err := f.RecordLocation(id); isFound != isKept {
				f.t.Errorf("a record of block %d: found %v, %v", height, isFound, err)
			}
		}
	}
}

func (f *backfillFixture) expectNoRemains() {
	f.t.Helper()
	for _, prefix := range [][]byte{{backfilledBlockPrefix}, {backfilledRecordPrefix}, {metaPrefix, BackfillMetaPrefix}} {
		f.must(f.db.scan(prefix, nil, func(key, _ []byte) bool {
			f.t.Errorf("the key %q remains", key)
			return false
		}))
	}
}

func TestBackfilledBlocksAreSyncedAndPruned(t *testing.T) {
	f := newBackfillFixture(t)
	f.expect(5, 21)
	f.failPower()
	f.expect(5, 21)

	f.pruneBelow(11)
	f.must(f.Reclaim())

	// Until a compaction, the estimate can count a kept block in both halves of a table that Reclaim has cut.
	if u, err := f.Usage(); err != nil || u.Pruned >= 2*backfillBlockBytes || u.Total < 10*backfillBlockBytes {
		t.Errorf("the usage is %+v (%v)", u, err)
	}
	f.failPower()
	f.expect(11, 21)

	f.pruneBelow(22)
	f.expect(22, 22)
}

func TestPrependLeavesNoGap(t *testing.T) {
	f := newBackfillFixture(t)
	for _, blocks := range [][]Commit{{testCommit(5)}, {testCommit(3)}, {testCommit(4), testCommit(2)}} {
		if err := f.Prepend(blocks...); !errors.Is(err, ErrNotAdjacent) {
			t.Errorf("%d blocks from %d down: %v", len(blocks), blocks[0].Height, err)
		}
	}
	f.expect(5, 21)

	f.must(f.InstallSnapshot(InstalledSnapshot{Height: 30}))
	if err := f.Prepend(testCommit(30)); !errors.Is(err, ErrNotAdjacent) {
		t.Errorf("without an executed block: %v", err)
	}
	f.expect(31, 31)
	f.expectNoRemains()
}

func TestOlderReleaseDetachesBackfilledBlocks(t *testing.T) {
	f := newBackfillFixture(t)
	f.must(f.write(true, func(batch *pebble.Batch) error { // it prunes the first block that it sees
		for _, id := range testCommit(21).Records {
			f.must(batch.Delete(recordKey(nil, recordPrefix, id), nil))
		}
		return batch.Delete(blockKey(21), nil)
	}))

	f.must(f.loadHead()) // as for reading
	f.expect(22, 22)

	f.failPower()
	f.expect(22, 22)
	f.expectNoRemains()
}
