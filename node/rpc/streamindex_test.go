package rpc_test

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"

	"github.com/posnet/posnet/node/chain/index"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// fillIndex runs an index until it has all blocks. The fake backend must not change meanwhile.
func fillIndex(t *testing.T, x *index.Index) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { x.Run(ctx, slog.New(slog.DiscardHandler)) })

	if err := x.Wait(ctx); err != nil {
		t.Error(err)
	}

	cancel()
	running.Wait()
}

func TestStreamReadsOnlyBlocksOfItsAccount(t *testing.T) {
	const indexed, unindexed = 1200, 5 // the index has a stored segment, and is behind

	account := types.KeyedAccount(seededKey(9).Public())
	payment := (&types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: account, Amount: 1}).Finalize()
	want := []uint64{1, 100, 101, 102, 700, 1024, 1025, indexed, indexed + 1}

	f := &observedBackend{fakeBackend: newFakeBackend()}
	x, err := index.Open(types.Hash{}, f.fakeBackend, store.NewMemory().Store)
	if err != nil {
		t.Fatal(err)
	}

	for height := uint64(1); height <= indexed+unindexed; height++ {
		if slices.Contains(want, height) {
			f.pool = []*types.Record{payment}
		}
		f.commit()

		if height == indexed {
			fillIndex(t, x)
		}
	}

	address := serve(t, f, rpc.Options{Index: x})
	for account, want := range map[types.Account][]uint64{account: want, types.KeyedAccount(seededKey(8).Public()): nil} {
		s := connect(t, address)
		before := f.reads.Load()
		s.subscribe(`"topics":["records"],"from":1,"account":%q`, account)

		var got []uint64
		for height := uint64(0); height < f.Head(); {
			e := s.event().Records
			if e.Height > height+100 {
				t.Errorf("no position between the blocks %d and %d", height, e.Height)
			}
			if height = e.Height; len(e.Records) > 0 {
				got = append(got, height)
			}
		}

		if !slices.Equal(got, want) {
			t.Errorf("got records at %v, want %v", got, want)
		}
		if reads := f.reads.Load() - before; reads > int64(len(want)+unindexed) {
			t.Errorf("the node read %d blocks for %d records", reads, len(want))
		}
	}
}

func (f *fakeBackend) WaitBlockOrOlder(ctx context.Context, height, _ uint64) error {
	return f.WaitBlock(ctx, height)
}
