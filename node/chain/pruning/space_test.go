package pruning

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/store/diskspace"
)

const testUnit = 128 << 10

// sharedVolume has the free space that another program leaves.
type sharedVolume struct {
	vfs.FS
	free atomic.Uint64
}

func (v *sharedVolume) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{TotalBytes: 4 << 30, AvailBytes: v.free.Load()}, nil
}

// newSpaceFixture returns a chain in Pebble whose blocks have a size, all of them in tables.
func newSpaceFixture(t *testing.T, keepBlocks uint64, size int) (*fixture, *sharedVolume) {
	return newSpaceFixtureIn(t, vfs.NewMem(), "/data", keepBlocks, size)
}

func newSpaceFixtureIn(t *testing.T, disk vfs.FS, dir string, keepBlocks uint64, size int) (*fixture, *sharedVolume) {
	volume := &sharedVolume{FS: disk}
	volume.free.Store(100 * testUnit)

	f := &fixture{t: t, source: testchain.New(sizeGenesis())}
	g := f.source.Genesis
	data, err := store.OpenFS(volume, dir, store.Identity{Network: g.Network()}, nil)
	f.must(err)
	t.Cleanup(func() { data.Close() })

	f.db = data.Store
	f.pruner = New(Config{Genesis: g, Store: f.db, Storage: config.Storage{KeepBlocks: keepBlocks}, Logger: slog.New(slog.DiscardHandler)})

	f.addTables(size)
	return f, volume
}

// addTables adds blocks of a size in all.
func (f *fixture) addTables(size int) {
	padding := make([]byte, testUnit/16)
	for range size / len(padding) {
		block := f.source.Add()
		f.must(f.db.Commit(store.Commit{Height: block.Header.Height, Block: block.Encode(), Certificate: padding}))
	}
	f.must(f.db.Reclaim())
}

func TestShortagePrunesDownToKeepBlocks(t *testing.T) {
	const head, oldestSnapshot = 96, 5
	const ample, short = 100 * testUnit, 3 * testUnit

	for name, c := range map[string]struct{ keepBlocks, free, needed, earliest uint64 }{
		"with space, the snapshot keeps its blocks": {40, ample, head, oldestSnapshot},
		"without, only keepBlocks stay":             {40, short, head, head - 39},
		"and the blocks that the node needs":        {40, short, 10, 10},
		"the chain is shorter than keepBlocks":      {1000, short, head, 1},
		"the node keeps all blocks":                 {0, short, head, 1},
	} {
		t.Run(name, func(t *testing.T) {
			f, volume := newSpaceFixture(t, c.keepBlocks, head*testUnit/16)
			volume.free.Store(c.free)

			for busy := true; busy; {
				var err error
				busy, err = f.pruner.Step(c.needed, oldestSnapshot)
				f.must(err)
			}

			if earliest := f.db.EarliestHeight(); earliest != c.earliest {
				t.Errorf("it has blocks %d to %d, want those from %d on", earliest, f.db.Head(), c.earliest)
			}
		})
	}
}

func TestShortageReclaimsPrunedBlocks(t *testing.T) {
	f, volume := newSpaceFixture(t, 16, 8*testUnit)
	volume.free.Store(3 * testUnit) // too little for a compaction

	// Files count as free space until Pebble has deleted them in the background.
	await.NoError(t, "the node asks for space", func() error {
		if f.prune(); f.pruner.Space.Warning() == "" {
			return errors.New("there is no warning")
		}
		return nil
	})

	if usage, err := f.db.Usage(); err != nil || usage.Pruned >= 2*testUnit {
		t.Errorf("the usage is %+v (%v)", usage, err)
	}
}

// linkTables gives each table of a data directory a second name, as a checkpoint does.
func (f *fixture) linkTables(dir string) {
	checkpoint := f.t.TempDir()
	tables, err := filepath.Glob(filepath.Join(dir, "*", "*.sst"))
	f.must(err)

	for _, table := range tables {
		if err := os.Link(table, filepath.Join(checkpoint, filepath.Base(table))); !errors.Is(err, os.ErrNotExist) {
			f.must(err)
		}
	}
}

func TestShortageNamesCheckpoints(t *testing.T) {
	dir := t.TempDir()
	f, volume := newSpaceFixtureIn(t, vfs.Default, dir, 0, 6*testUnit)
	volume.free.Store(3 * testUnit) // too little for a compaction, which could replace the tables
	f.linkTables(dir)

	for free, isHalted := range map[uint64]bool{3 * testUnit: false, 2 * testUnit: true} {
		volume.free.Store(free)
		await.NoError(t, "the shortage is reported", func() error {
			f.prune()
			if warning := f.pruner.Space.Warning(); !strings.Contains(warning, "checkpoint") || (f.pruner.Space.CheckBlocks() != nil) != isHalted {
				return fmt.Errorf("the warning is %q", warning)
			}
			return nil
		})
	}
}

func TestBlockLimitFollowsVolume(t *testing.T) {
	f, volume := newSpaceFixture(t, 1000, 0)

	for _, free := range []uint64{2 << 30, 64 << 20, testUnit} {
		volume.free.Store(free)
		f.prune()

		if got, want := f.pruner.Space.MaxBlockBytes(), int(diskspace.BlockUnits*diskspace.Unit(free)); got != want {
			t.Errorf("with %d bytes free, the limit is %d, want %d", free, got, want)
		}
	}
}

func TestWaitingWriteCausesShortage(t *testing.T) {
	f, _ := newSpaceFixture(t, 0, 0)
	space := f.pruner.Space

	for _, c := range []struct {
		size int
		want error
	}{{50 * testUnit, errFull}, {testUnit, nil}} {
		fits := space.Request(c.size)
		f.prune()

		if fits != (c.want == nil) || space.CheckBlocks() != c.want || space.CheckRecords() != c.want {
			t.Errorf("%d bytes fit: %v; blocks: %v; records: %v", c.size, fits, space.CheckBlocks(), space.CheckRecords())
		}
	}
}

// The store flushes in the background. So the second write can arrive while the first is only in the log, and both logs
// can last until both tables are written.
func TestAdmittedWritesFitWhileFlushesLag(t *testing.T) {
	f, volume := newSpaceFixture(t, 1000, 0)
	space := f.pruner.Space
	space.reserve.Store(32 * testUnit) // as on the smallest volume, where the largest block has 16 units

	for free := 0; free <= 100*testUnit; free += testUnit {
		for first := testUnit; first <= 16*testUnit; first += testUnit {
			volume.free.Store(uint64(free))
			if !space.Request(first) {
				continue
			}

			volume.free.Store(uint64(free - first))
			for second := testUnit; second <= 16*testUnit; second += testUnit {
				if space.Request(second) && 2*(first+second) > free {
					t.Fatalf("with %d bytes free, writes of %d and %d bytes are admitted", free, first, second)
				}
			}
		}
	}
}
