package engine

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

func TestNetworkCommits(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{40, 30, 20, 10}, nil)
		alice := types.KeyedAccount(testKey("alice").Public())
		for i := range uint64(20) {
			w.mint(int(i%4), alice, 5)
			w.waitHeight(i+1, 0, 1, 2, 3)
		}
		for _, n := range w.nodes {
			b, err := n.Balance(t.Context(), alice)
			if err != nil || b.Balance != 100 {
				t.Errorf("%s: balance %d, %v: 100 were minted", n.config.Name, b.Balance, err)
			}
		}
	})
}

// A call ends with its context, even if the main loop is busy and the queue of calls is full.
func TestCanceledCallWithFullQueue(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		e := &runner{ctx: t.Context(), calls: make(chan func())}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := e.callAndWait(ctx, func() {}); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v", err)
		}
	})
}
