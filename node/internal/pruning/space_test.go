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

	"github.com/posnet/posnet/internal/basics/diskspace"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/test/await"
	"github.com/posnet/posnet/test/testchain"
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
	f.must(f.pruner.Space.disk.Reclaim())
}

func TestPruningForSpace(t *testing.T) {
	for _, test := range []struct {
		keepBlocks uint64
		size       int
		prunes     bool
	}{
		{1000, testUnit * 3 / 2, false}, // the flush would take more space
		{1000, 6 * testUnit, true},
		{0, 6 * testUnit, false},
	} {
		t.Run(fmt.Sprint(test), func(t *testing.T) {
			f, volume := newSpaceFixture(t, test.keepBlocks, test.size)
			volume.free.Store(3 * testUnit)

			// Files count as free space until Pebble has deleted them in the background.
			await.NoError(t, "the volume is reported as short", func() error {
				if f.prune(); f.pruner.Space.Warning() == "" {
					return errors.New("there is no warning")
				}
				return nil
			})

			if earliest := f.db.EarliestHeight(); (earliest > 1) != test.prunes {
				t.Errorf("it has blocks %d to %d, and the warning %q", earliest, f.db.Head(), f.pruner.Space.Warning())
			}
		})
	}
}

// pinnedStore does not shrink, as if a reader kept its files open.
type pinnedStore struct{ diskspace.Store }

func (s pinnedStore) Usage() (diskspace.Usage, error) {
	u, err := s.Store.Usage()
	u.Total, u.Obsolete = 16*testUnit, 0
	return u, err
}

func TestPruningStopsIfItFreesNothing(t *testing.T) {
	f, volume := newSpaceFixture(t, 1000, 16*testUnit)
	f.pruner.Space.disk = pinnedStore{f.pruner.Space.disk}
	volume.free.Store(3 * testUnit)
	f.prune()
	f.prune()

	earliest := f.db.EarliestHeight()
	if earliest > f.db.Head()/2 || f.pruner.Space.Warning() == "" {
		t.Fatalf("it has blocks %d to %d, and the warning %q", earliest, f.db.Head(), f.pruner.Space.Warning())
	}

	volume.free.Add(testUnit / 2)
	if f.prune(); f.db.EarliestHeight() == earliest {
		t.Error("pruning does not resume after it has had an effect")
	}
}

// linkTables gives each table of a data directory a second name in the returned directory, as a checkpoint does.
func (f *fixture) linkTables(dir string) string {
	checkpoint := f.t.TempDir()
	tables, err := filepath.Glob(filepath.Join(dir, "*", "*.sst"))
	f.must(err)

	for _, table := range tables {
		if err := os.Link(table, filepath.Join(checkpoint, filepath.Base(table))); !errors.Is(err, os.ErrNotExist) {
			f.must(err)
		}
	}
	return checkpoint
}

func TestPruningSparesBlocksOfCheckpoint(t *testing.T) {
	for name, makeUseful := range map[string]func(f *fixture, checkpoint string){
		"the checkpoint is deleted": func(f *fixture, checkpoint string) { f.must(os.RemoveAll(checkpoint)) },
		"the chain outgrows it":     func(f *fixture, _ string) { f.addTables(6 * testUnit) },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			f, volume := newSpaceFixtureIn(t, vfs.Default, dir, 1000, 6*testUnit)
			volume.free.Store(3 * testUnit) // too little for a compaction, which could replace the tables
			checkpoint := f.linkTables(dir)

			for free, isHalted := range map[uint64]bool{3 * testUnit: false, 2 * testUnit: true} {
				volume.free.Store(free)
				await.NoError(t, "the shortage is reported", func() error {
					if f.prune(); f.pruner.Space.Warning() == "" || (f.pruner.Space.CheckBlocks() != nil) != isHalted {
						return fmt.Errorf("the warning is %q", f.pruner.Space.Warning())
					}
					return nil
				})

				if warning := f.pruner.Space.Warning(); f.db.EarliestHeight() > 1 || !strings.Contains(warning, "checkpoint") {
					t.Fatalf("it has blocks %d to %d, and the warning %q", f.db.EarliestHeight(), f.db.Head(), warning)
				}
			}

			volume.free.Store(3 * testUnit)
			makeUseful(f, checkpoint)
			if f.prune(); f.db.EarliestHeight() == 1 {
				t.Error("pruning does not resume")
			}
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

func TestPruningForSpaceKeepsNeededBlocks(t *testing.T) {
	f, volume := newSpaceFixture(t, 1000, 16*testUnit)
	volume.free.Store(3 * testUnit)
	f.pruner.Space.planner.roundBytes = 16 * testUnit

	const needed = 10
	for busy := true; busy; {
		var err error
		busy, err = f.pruner.Step(needed, 1)
		f.must(err)
	}

	if earliest := f.db.EarliestHeight(); earliest != needed {
		t.Errorf("the earliest block is %d, and %d is needed", earliest, needed)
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
