package pruning

import (
	"fmt"
	"log/slog"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/store/diskspace"
)

func TestSmallerOfDiskAndBoundCounts(t *testing.T) {
	for name, c := range map[string]struct {
		disk diskspace.Volume
		used uint64
		want diskspace.Volume
	}{
		"the bound":       {diskspace.Volume{Size: 900, Free: 71}, 30, diskspace.Volume{Size: 100, Free: 70, IsBounded: true}},
		"the disk":        {diskspace.Volume{Size: 900, Free: 69}, 30, diskspace.Volume{Size: 900, Free: 69}},
		"above the bound": {diskspace.Volume{Size: 900, Free: 69}, 130, diskspace.Volume{Size: 100, IsBounded: true}},
		"an unknown disk": {diskspace.Volume{}, 30, diskspace.Volume{Size: 100, Free: 70, IsBounded: true}},
	} {
		c.want.Bound, c.want.FileSystemSize = 100, c.disk.Size
		if got := c.disk.Within(100, c.used); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestStoreAboveItsBoundWaitsFromItsStart(t *testing.T) {
	const bound = 32 * testUnit

	f := &fixture{t: t, source: testchain.New(sizeGenesis())}
	data, err := store.OpenWith(t.TempDir(), store.Identity{}, store.Options{IsDisposable: true, Bound: bound})
	f.must(err)
	t.Cleanup(func() { data.Close() })
	f.db = data.Store

	newSpaceOfStore := func() *Space { return newSpace(Config{Store: f.db, Logger: slog.New(slog.DiscardHandler)}) }
	f.must(newSpaceOfStore().CheckRecords()) // the reserve suits the bound, not the disk

	f.addTables(bound)
	await.NoError(t, "the store is measured again", func() error {
		if v := f.db.Volume(); v.Free > 0 {
			return fmt.Errorf("the volume is %+v", v)
		}
		return nil
	})
	space := newSpaceOfStore()
	if space.CheckBlocks() == nil || space.Request(1) {
		t.Fatalf("blocks fit into %+v", space.Volume())
	}

	data.SetBound(4 * bound)
	isAccepted := space.Request(1)
	_, err = space.step()
	f.must(err)
	if err := space.CheckRecords(); err != nil || !isAccepted {
		t.Errorf("blocks do not fit into %+v: %v", space.Volume(), err)
	}
}
