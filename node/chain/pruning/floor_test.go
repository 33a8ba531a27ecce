package pruning

import (
	"testing"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/store/diskspace"
)

func TestFloorHeight(t *testing.T) {
	for _, c := range []struct{ head, keepBlocks, unfit, want uint64 }{
		{100, 0, 0, 1}, {9, 10, 0, 1}, {10, 10, 0, 1}, {11, 10, 0, 2}, {9, 10, 4, 5}, {100, 10, 89, 91}, {100, 10, 91, 92},
	} {
		if got := floorHeight(c.head, c.keepBlocks, c.unfit); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestFitsBackfill(t *testing.T) {
	for volume, want := range map[diskspace.Volume]bool{{}: true, {Size: 1000, Free: 135}: true, {Size: 1000, Free: 134}: false} {
		if got := fitsBackfill(volume, 100, 10); got != want {
			t.Errorf("%+v: got %v", volume, got)
		}
	}
}

func TestPruningForSizeRaisesTheFloor(t *testing.T) {
	f := newFixture(t, sizeGenesis(), config.Storage{KeepBlocks: 1000, MaxBytes: 1})
	f.grow(3)

	if floor := f.pruner.Floor(); floor == 1 || floor != f.db.EarliestHeight() {
		t.Errorf("the floor is %d, and the earliest block %d", floor, f.db.EarliestHeight())
	}
}

func TestBackfillNeedsSpareSpace(t *testing.T) {
	f, _ := newSpaceFixture(t, 1000, 6*testUnit)

	if ok, err := f.pruner.HasSpareSpace(1 << 40); ok || err != nil {
		t.Errorf("a write that exceeds the volume: %v, %v", ok, err)
	}
	if ok, err := f.pruner.HasSpareSpace(1); !ok {
		t.Errorf("a small write does not fit: %v", err)
	}
}
