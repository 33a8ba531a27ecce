package store_test

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

func TestMemoryDisk(t *testing.T) { runSuite(t, newMemoryDisk) }

func TestPebble(t *testing.T) { runSuite(t, newPebbleDisk) }

func newMemoryDisk(testing.TB) testDisk {
	disk := store.NewMemoryDisk()
	return testDisk{Open: disk.Open, Crash: disk.Crash}
}

// pebbleDisk is a data directory on a file system in memory that can lose power.
type pebbleDisk struct {
	t    testing.TB
	disk *vfs.MemFS
	open []*store.Data // the last one is in use, the others crashed
}

func newPebbleDisk(t testing.TB) testDisk {
	d := &pebbleDisk{t: t, disk: vfs.NewCrashableMem()}
	t.Cleanup(func() {
		for _, data := range d.open {
			data.Close()
		}
	})
	return testDisk{Open: d.reopen, Crash: d.crash}
}

func (d *pebbleDisk) reopen() *store.Data {
	if n := len(d.open); n > 0 {
		if err := d.open[n-1].Close(); err != nil {
			d.t.Fatal(err)
		}
	}
	id := store.Identity{Network: types.Hash{1}, Validator: types.PublicKey{2}, Name: "alice"}
	data, err := store.OpenFS(d.disk, "/data", id, slog.New(slog.DiscardHandler))
	if err != nil {
		d.t.Fatal(err)
	}
	d.open = append(d.open, data)
	return data
}

func (d *pebbleDisk) crash(keepUnsynced bool) {
	config := vfs.CrashCloneCfg{RNG: rand.New(rand.NewPCG(1, 2))}
	if keepUnsynced {
		config.UnsyncedDataPercent = 100
	}
	d.disk = d.disk.CrashClone(config)
}

// TestMemoryAndPebbleAgree does the same random operations on both.
func TestMemoryAndPebbleAgree(t *testing.T) {
	suitetest.Long(t)

	key := rapid.SliceOfN(rapid.ByteRange(0, 3), 0, 3)
	change := rapid.Custom(func(t *rapid.T) store.Change {
		c := store.Change{Key: key.Draw(t, "key")}
		if rapid.Bool().Draw(t, "set") {
			c.Value = rapid.SliceOfN(rapid.Byte(), 0, 4).Draw(t, "value")
		}
		return c
	})
	changes := rapid.SliceOfN(change, 1, 5) // Pebble does not sync an empty write
	rapid.Check(t, func(rt *rapid.T) {
		memoryDisk, pebbleDisk := newMemoryDisk(t), newPebbleDisk(t)
		memory, pebble := memoryDisk.Open().Store, pebbleDisk.Open().Store
		both := func(do func(store.Store) error) {
			if a, b := do(memory), do(pebble); (a == nil) != (b == nil) {
				rt.Fatalf("the errors are %v in memory and %v in Pebble", a, b)
			}
		}
		rt.Repeat(map[string]func(*rapid.T){
			"commit": func(rt *rapid.T) {
				var group []store.Commit
				for n := range rapid.Uint64Range(0, 3).Draw(rt, "heights") {
					c := newCommit(memory.Head() + rapid.Uint64Range(1, 1+n).Draw(rt, "step"))
					c.State, c.Meta = changes.Draw(rt, "state"), changes.Draw(rt, "meta")
					group = append(group, c)
				}
				both(func(s store.Store) error { return s.Commit(group...) })
			},
			"genesis": func(rt *rapid.T) {
				c := store.Commit{State: changes.Draw(rt, "state"), Meta: changes.Draw(rt, "meta")}
				both(func(s store.Store) error { return s.Commit(c) })
			},
			"put": func(rt *rapid.T) {
				meta := changes.Draw(rt, "meta")
				both(func(s store.Store) error { return s.PutMeta(meta...) })
			},
			"prune": func(*rapid.T) {
				c := newCommit(memory.EarliestHeight())
				both(func(s store.Store) error { return s.Prune(store.PrunedBlock{Height: c.Height, Records: c.Records}) })
			},
			"stage": func(rt *rapid.T) {
				state := changes.Draw(rt, "state")
				both(func(s store.Store) error { return s.StageSnapshot(state...) })
			},
			"discard": func(*rapid.T) { both(store.Store.DiscardStaged) },
			"install": func(rt *rapid.T) {
				i := store.InstalledSnapshot{Height: memory.Head() + 2, Meta: changes.Draw(rt, "meta"), DropPrefixes: [][]byte{key.Draw(rt, "prefix")}}
				both(func(s store.Store) error { return s.InstallSnapshot(i) })
			},
			"reopen": func(*rapid.T) { memory, pebble = memoryDisk.Open().Store, pebbleDisk.Open().Store },
			"crash": func(*rapid.T) {
				memoryDisk.Crash(false)
				pebbleDisk.Crash(false)
				memory, pebble = memoryDisk.Open().Store, pebbleDisk.Open().Store
			},
			"": func(rt *rapid.T) {
				if a, b := dump(rt, memory), dump(rt, pebble); a != b {
					rt.Fatalf("in memory are\n%s\nand in Pebble\n%s", a, b)
				}
			},
		})
	})
}

// dump returns all that a store holds, as text.
func dump(t *rapid.T, s store.Store) string {
	out := fmt.Sprintln("heights", s.EarliestHeight(), s.Head())
	errs := []error{s.Blocks(0, func(height uint64, block, certificate []byte) bool {
		out += fmt.Sprintf("%d %s %s\n", height, block, certificate)
		for _, id := range newCommit(height).Records {
			at, index, ok, err := s.RecordLocation(id)
			out += fmt.Sprintln(id.Short(), at, index, ok, err)
		}
		return true
	})}
	errs = append(errs, s.State(func(key, value []byte) error { out += fmt.Sprintf("%x=%x\n", key, value); return nil }))
	meta, err := s.MetaRange(nil, nil, 1000)
	for _, err := range append(errs, err) {
		if err != nil {
			t.Fatal(err)
		}
	}
	return out + fmt.Sprint(meta)
}
