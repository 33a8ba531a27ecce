package engine

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/rpc/errdefs"
)

func TestWaitBlock(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1}, nil)
		n := w.nodes[0]
		if err := n.WaitBlock(t.Context(), 0); err != nil {
			t.Error(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := n.WaitBlock(ctx, 1); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("after a minute: %v", err)
		}
		w.commitBlocks(1, 0)
		if err := n.WaitBlock(t.Context(), 1); err != nil {
			t.Error(err)
		}
		go func() { time.Sleep(time.Minute); w.stop(0) }()
		if err := n.WaitBlock(t.Context(), 2); !errors.Is(err, errdefs.ErrStopping) {
			t.Errorf("of a node that stops: %v", err)
		}
		time.Sleep(time.Minute)
	})
}

// The draws that a node reports match the winners of its blocks.
func TestDrawsAndWinners(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{40, 30, 20, 10}, nil)
		w.commitBlocks(20, 0, 1, 2, 3)
		n := w.nodes[2]
		for height := uint64(1); height <= 20; height++ {
			d, err := n.Draw(t.Context(), height, 10)
			if err != nil {
				t.Fatal(err)
			}
			b, _, err := n.Block(t.Context(), height)
			if err != nil || d.Winner == nil || d.Winner.Key != b.Header.Winner || d.Order[b.Header.Round].Key != b.Header.Winner || string(d.Proof) != string(b.Header.Proof[:]) {
				t.Errorf("height %d: %+v, %v", height, d, err)
			}
		}
		if d, err := n.Draw(t.Context(), 0, 2); err != nil || d.Height != 21 || d.Winner != nil || len(d.Order) != 2 || d.TotalWeight != 100 {
			t.Errorf("the draw under way: %+v, %v", d, err)
		}
		if _, err := n.Draw(t.Context(), 22, 2); err == nil {
			t.Error("the future is known")
		}
		for _, c := range []struct {
			height, first uint64
			limit, want   int
		}{{0, 20, 5, 5}, {20, 20, 1, 1}, {7, 7, 5, 5}, {3, 3, 5, 3}, {1, 1, 1, 1}} {
			winners, err := n.Winners(t.Context(), c.height, c.limit)
			if err != nil || len(winners) != c.want || winners[0].Height != c.first {
				t.Errorf("%d winners up to height %d: %+v, %v", c.limit, c.height, winners, err)
				continue
			}
			if b, _, err := n.Block(t.Context(), c.first); err != nil || winners[0].Hash != b.Header.Hash() {
				t.Errorf("the winner of height %d: %+v, %v", c.first, winners[0], err)
			}
		}
		w.waitFor("all heights are audited", func() bool {
			f, err := n.Fairness(t.Context())
			return err == nil && f.Draws == 20
		})
		v, err := n.Validators(t.Context(), 0)
		won := 0
		for _, row := range v.Validators {
			won += int(row.Won)
		}
		if err != nil || won != 20 || v.TotalStake != 100 {
			t.Errorf("validators: %+v, %v", v, err)
		}
		if old, err := n.Validators(t.Context(), 5); err != nil || old.Height != 5 || old.TotalStake != 100 {
			t.Errorf("the validators of an old height: %+v, %v", old, err)
		}
	})
}

// An audit that cannot continue logs this once.
func TestAuditFailureIsLoggedOnce(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareTestCluster(t, []uint64{1}, nil)
		n := w.nodes[0]
		n.data.Store = &overlayStore{Store: n.data.Store, key: blockmeta.BlockMetaKey(2), value: []byte("damaged")}
		w.start(0)
		advanceTime(time.Second)
		w.commitBlocks(5, 0)
		advanceTime(time.Second)
		if lines := n.log.count("fairness audit failed"); lines != 1 {
			t.Errorf("it was logged %d times", lines)
		}
		if r, _ := n.auditor.Report(); r.Draws != 1 {
			t.Errorf("%d draws were audited", r.Draws)
		}
	})
}
