package pruning

import (
	"testing"

	"github.com/posnet/posnet/node/store/diskspace"
)

func TestPlanSpace(t *testing.T) {
	// Before its changes, a row lacks one byte of its reserve, and has twice as many blocks as it must keep. With a reserve
	// of 800, the node rejects records below 400 free bytes and halts below 200.
	type facts struct {
		measurement
		blockRange
	}
	type change func(*facts)

	var (
		keepsAll    change = func(f *facts) { f.keepBlocks = 0 }
		hasPruned   change = func(f *facts) { f.earliest = f.reclaimed + 1 }
		linked      change = func(f *facts) { f.Linked = 1 }
		cannotFlush change = func(f *facts) { f.volume.Free = diskspace.FlushUnits*f.unit - 1 }
	)
	free := func(n uint64) change { return func(f *facts) { f.free = n } }
	awaited := func(n uint64) change { return func(f *facts) { f.awaited = n } }
	stored := func(n uint64) change { return func(f *facts) { f.head = f.earliest + n - 1 } }
	prunedBytes := func(n uint64) change { return func(f *facts) { f.Pruned = n } }

	short := func(shortage error) spacePlan { return spacePlan{ignoreSnapshots: true, shortage: shortage} }
	reclaims := func(shortage error) spacePlan {
		return spacePlan{reclaimFiles: true, ignoreSnapshots: true, shortage: shortage}
	}

	for name, c := range map[string]struct {
		changes []change
		want    spacePlan
	}{
		"below the reserve":             {nil, short(nil)},
		"the reserve is free":           {[]change{free(800)}, spacePlan{}},
		"but not after a write":         {[]change{free(800), awaited(1)}, short(nil)},
		"records wait for the pruning":  {[]change{free(399)}, short(errPruning)},
		"there is no space for a flush": {[]change{free(19), cannotFlush}, spacePlan{shortage: errFull}},

		"just enough blocks to prune": {[]change{free(399), stored(1701)}, short(errPruning)},
		"too few to matter":           {[]change{free(399), stored(1700)}, short(errAlmostFull)},
		"keepBlocks do not fit":       {[]change{free(199), stored(1600)}, short(errFull)},

		"a node keeps all blocks":      {[]change{keepsAll, free(400)}, short(nil)},
		"it rejects records":           {[]change{keepsAll, free(399)}, short(errAlmostFull)},
		"it still stores blocks":       {[]change{keepsAll, free(200)}, short(errAlmostFull)},
		"it halts":                     {[]change{keepsAll, free(199)}, short(errFull)},
		"it reclaims what is obsolete": {[]change{keepsAll, free(199), hasPruned, prunedBytes(10)}, reclaims(errPruning)},

		"reclaiming frees a unit": {[]change{hasPruned, prunedBytes(10)}, reclaims(nil)},
		"it frees less":           {[]change{hasPruned, prunedBytes(9)}, short(nil)},
		"it has been tried":       {[]change{prunedBytes(10)}, short(nil)},
		"it is not necessary":     {[]change{free(800), hasPruned, prunedBytes(10)}, spacePlan{}},

		"the rejection names checkpoints": {[]change{keepsAll, linked, free(399)}, short(errAlmostFullWithCheckpoints)},
		"so does the halt":                {[]change{keepsAll, linked, free(199)}, short(errFullWithCheckpoints)},
	} {
		f := facts{
			measurement{volume: diskspace.Volume{Size: 10_000, Free: diskspace.FlushUnits * 10}, unit: 10, free: 799, reserve: 800},
			blockRange{earliest: 5, head: 3204, keepBlocks: 1600, reclaimed: 5},
		}
		for _, change := range c.changes {
			change(&f)
		}

		if got := planSpace(f.measurement, f.blockRange); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestSpaceForWrites(t *testing.T) {
	const unit, reserve, size = 10, 800, 30

	for name, c := range map[string]struct {
		volume        diskspace.Volume
		flushes, fits bool
	}{
		"an unknown volume":      {diskspace.Volume{}, true, true},
		"the write just fits":    {diskspace.Volume{Size: 1000, Free: 230}, true, true},
		"it lacks a byte":        {diskspace.Volume{Size: 1000, Free: 229}, true, false},
		"a flush just fits":      {diskspace.Volume{Size: 1000, Free: 20}, true, false},
		"the flush lacks a byte": {diskspace.Volume{Size: 1000, Free: 19}, false, false},
	} {
		if flushes, fits := canFlush(c.volume, unit), fitsWrite(c.volume, reserve, size); flushes != c.flushes || fits != c.fits {
			t.Errorf("%s: it can flush: %v, the write fits: %v", name, flushes, fits)
		}
	}
}
