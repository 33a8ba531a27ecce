package pruning

import (
	"testing"

	"github.com/posnet/posnet/internal/basics/diskspace"
)

func TestPlan(t *testing.T) {
	// Before its changes, a row is a growing chain that lacks one byte of its reserve. With a reserve of 800, the node
	// rejects records below 400 free bytes and halts below 200. Blocks are worth pruning above 100 bytes.
	type facts struct {
		planner
		measurement
		blockRange
	}
	type change func(*facts)

	var (
		archive     change = func(f *facts) { f.keepBlocks = 0 }
		idle        change = func(f *facts) { f.roundHead = f.head }
		hasPruned   change = func(f *facts) { f.earliest = f.reclaimed + 1 }
		linked      change = func(f *facts) { f.Linked = 1 }
		cannotFlush change = func(f *facts) { f.volume.Free = diskspace.FlushUnits*f.unit - 1 }
		futile      change = func(f *facts) { f.futileRounds, f.roundStart = maxFutileRounds, f.measurement }
	)
	free := func(n uint64) change { return func(f *facts) { f.free = n } }
	awaited := func(n uint64) change { return func(f *facts) { f.awaited = n } }
	blocks := func(n uint64) change { return func(f *facts) { f.Blocks = n } }
	prunedBytes := func(n uint64) change { return func(f *facts) { f.Pruned = n } }
	shrinksAt := func(height uint64) change { return func(f *facts) { f.ShrinksAt = height } }

	for name, c := range map[string]struct {
		changes  []change
		action   spaceAction
		shortage error
	}{
		"below the reserve":             {nil, startRound, nil},
		"the reserve is free":           {[]change{free(800)}, noAction, nil},
		"but not after a write":         {[]change{free(800), awaited(1)}, startRound, nil},
		"records are rejected":          {[]change{free(399)}, startRound, errPruning},
		"there is no space for a flush": {[]change{free(19), cannotFlush}, noAction, errFull},

		"an archive never prunes":      {[]change{archive, free(400)}, noAction, nil},
		"it rejects records":           {[]change{archive, free(399)}, noAction, errAlmostFull},
		"it still stores blocks":       {[]change{archive, free(200)}, noAction, errAlmostFull},
		"it rather halts than prunes":  {[]change{archive, free(199)}, noAction, errFull},
		"it reclaims what is obsolete": {[]change{archive, free(199), hasPruned, prunedBytes(10)}, reclaimFiles, errPruning},

		"reclaiming comes first":    {[]change{hasPruned, prunedBytes(10)}, reclaimFiles, nil},
		"it frees less than a unit": {[]change{hasPruned, prunedBytes(9)}, startRound, nil},
		"it has been tried":         {[]change{prunedBytes(10)}, startRound, nil},
		"it is not necessary":       {[]change{free(800), hasPruned, prunedBytes(10)}, noAction, nil},

		"pruning cannot shrink the store": {[]change{free(399), shrinksAt(0)}, noAction, errAlmostFull},
		"it shrinks at the needed block":  {[]change{free(399), shrinksAt(90)}, startRound, errPruning},
		"it shrinks only above":           {[]change{free(399), shrinksAt(91)}, noAction, errPruning},

		"a checkpoint has all blocks": {[]change{linked, shrinksAt(0)}, noAction, nil},
		"the rejection names it":      {[]change{linked, free(399), shrinksAt(0)}, noAction, errAlmostFullWithCheckpoints},
		"so does the halt":            {[]change{linked, free(199), shrinksAt(0)}, noAction, errFullWithCheckpoints},
		"it lacks the later blocks":   {[]change{linked, free(399)}, startRound, errPruning},

		"an idle chain needs no reserve": {[]change{idle, free(400)}, noAction, nil},
		"it needs space for records":     {[]change{idle, free(399)}, startRound, errPruning},

		"rounds free nothing":        {[]change{idle, free(399), futile}, noAction, errAlmostFull},
		"one more round may":         {[]change{idle, free(399), futile, func(f *facts) { f.futileRounds-- }}, startRound, errPruning},
		"new blocks hide the effect": {[]change{free(399), futile}, startRound, errPruning},
		"more space is free":         {[]change{idle, free(398), futile, free(399)}, startRound, errPruning},
		"the store is smaller":       {[]change{idle, free(399), futile, func(f *facts) { f.Total-- }}, startRound, errPruning},
		"more files are obsolete":    {[]change{idle, free(399), futile, func(f *facts) { f.Obsolete++ }}, startRound, errPruning},

		"the blocks are just worth it":     {[]change{blocks(101)}, startRound, nil},
		"they are too small":               {[]change{blocks(100)}, noAction, nil},
		"small ones make room for records": {[]change{free(350), blocks(50)}, startRound, errPruning},
		"they make too little room":        {[]change{free(350), blocks(49)}, noAction, errAlmostFull},
		"small ones end a halt":            {[]change{free(190), blocks(10)}, startRound, errPruning},
		"large ones do not end it":         {[]change{free(50), blocks(149)}, noAction, errFull},
	} {
		f := facts{
			planner{keepBlocks: 1000, roundHead: 99, reclaimed: 5},
			measurement{
				Usage:  diskspace.Usage{Total: 5000, Blocks: 4000, Obsolete: 7, ShrinksAt: 20},
				volume: diskspace.Volume{Size: 10_000, Free: diskspace.FlushUnits * 10},
				unit:   10, free: 799, reserve: 800,
			},
			blockRange{earliest: 5, needed: 90, head: 100},
		}
		for _, change := range c.changes {
			change(&f)
		}

		if action, shortage := f.plan(f.measurement, f.blockRange); action != c.action || shortage != c.shortage {
			t.Errorf("%s: got action %d and %v, want %d and %v", name, action, shortage, c.action, c.shortage)
		}
	}
}

func TestBeginRound(t *testing.T) {
	for name, c := range map[string]struct{ blocks, want uint64 }{
		"a part of the blocks":           {400, 50},
		"at most that of the reserve":    {4000, 100},
		"at least the size of any block": {7, 1},
	} {
		var p planner
		m := measurement{Usage: diskspace.Usage{Blocks: c.blocks}, reserve: 800}
		p.beginRound(m, 9)

		if want := (planner{roundBytes: c.want, roundHead: 9, roundStart: m, futileRounds: 1}); p != want {
			t.Errorf("%s: got %+v, want %+v", name, p, want)
		}
	}
}

func TestCountBlock(t *testing.T) {
	for name, c := range map[string]struct{ height, size, left uint64 }{
		"a small block":                {19, 30, 20},
		"a large one ends the round":   {19, 51, 0},
		"not before the store shrinks": {18, 51, 1},
	} {
		p := planner{roundBytes: 50, roundStart: measurement{Usage: diskspace.Usage{ShrinksAt: 20}}}
		if p.countBlock(c.height, c.size); p.roundBytes != c.left {
			t.Errorf("%s: %d bytes are left, want %d", name, p.roundBytes, c.left)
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
