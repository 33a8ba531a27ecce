package pruning

import (
	"math"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain/eventlog"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

const testLimit = 40_000 // bytes

func sizeGenesis() *genesis.Genesis { return testchain.Genesis(map[string]uint64{"a": 1}) }

// grow commits blocks of 1 to 20 records, and prunes after each.
func (f *fixture) grow(blocks int) {
	for i := range blocks {
		var records []*types.Record
		for n := range 1 + i%20 {
			records = append(records, f.source.Mint(testchain.OpenAccount("a"), 1, n))
		}
		f.commit(records...)
		f.prune()
	}
}

// expectLimit checks that the blocks fill most of a limit.
func (f *fixture) expectLimit(limit int) {
	f.t.Helper()

	size := 0
	for _, b := range f.source.Blocks[f.db.EarliestHeight()-1:] {
		size += len(b.Encode()) + len(b.Certificate.Encode()) + overheadPerBlock + len(b.Records)*overheadPerRecord
	}

	if size > limit || size < limit*3/4 {
		f.t.Errorf("the blocks have %d bytes, and the limit is %d", size, limit)
	}
	f.checkKeptBlocks()
}

func TestMaxBytes(t *testing.T) {
	f := newFixture(t, sizeGenesis(), config.Storage{KeepBlocks: 1000, MaxBytes: testLimit})
	f.grow(40)
	f.expectLimit(testLimit)

	f.storage.MaxBytes /= 2
	f.restart()
	f.prune()
	f.expectLimit(testLimit / 2)

	// A snapshot directly below the earliest block can still be offered.
	below := f.db.EarliestHeight() - 1
	if header, err := f.chain.Header(below); err != nil || header.Hash() != f.source.Blocks[below-1].Header.Hash() {
		t.Errorf("the header of block %d: %v", below, err)
	}
}

func TestSizeOverridesOnlyWantedBlocks(t *testing.T) {
	f := newFixture(t, sizeGenesis(), config.Storage{KeepBlocks: 1000, MaxBytes: 1})
	for range 10 {
		f.commit()
	}

	for _, test := range []struct{ needed, earliest uint64 }{{5, 5}, {math.MaxUint64, 10}} {
		for busy := true; busy; {
			var err error
			busy, err = f.pruner.Step(test.needed, 2)
			f.must(err)
		}

		if got := f.db.EarliestHeight(); got != test.earliest {
			t.Errorf("the earliest block is %d, want %d", got, test.earliest)
		}
	}
}

func TestEventsCountForMaxBytes(t *testing.T) {
	f := newFixture(t, sizeGenesis(), config.Storage{KeepBlocks: 1000, MaxBytes: testLimit})
	for stake := range uint64(50) {
		f.commit(f.source.Stake("a", 2+stake))
		f.prune()
	}

	var events uint64
	for height := f.db.EarliestHeight(); height <= f.db.Head(); height++ {
		size, err := eventlog.StoredSize(f.db, height)
		f.must(err)
		events += size
	}

	if events < testLimit/4 {
		t.Errorf("the events have only %d bytes", events)
	}
	f.expectLimit(testLimit - int(events))
}
