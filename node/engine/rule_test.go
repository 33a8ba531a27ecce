package engine

import (
	"context"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// withRule sets the rule of all validators.
func withRule(rule string) func(*genesis.Genesis, []*config.Config) {
	return func(_ *genesis.Genesis, configs []*config.Config) {
		for _, c := range configs {
			c.Builder.When = rule
		}
	}
}

// neverRule is a rule that never holds.
const neverRule = "pool.size >= 1000000"

// Three records cause a block although one of them cannot be paid for. The other two do not wait
// for a third.
func TestRuleHoldsAfterDroppedRecord(t *testing.T) {
	for name, place := range map[string]int{"first": 0, "between": 1, "last": 2} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newTestCluster(t, []uint64{25, 25, 25, 25}, withRule("pool.size >= 3"))
				for i := range 3 {
					r := &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: openAccount(t, 1), Amount: 7}
					if i == place {
						r.Sender = openAccount(t, 2)
					}
					if err := w.nodes[0].Merge(t.Context(), []*types.Record{r}); err != nil {
						t.Fatal(err)
					}
				}
				w.waitHeight(1, 0, 1, 2, 3)
				b, _, err := w.nodes[0].Block(t.Context(), 1)
				if err != nil || len(b.Records) != 2 {
					t.Errorf("the block has %d records (%v): 2 can be paid for", len(b.Records), err)
				}
			})
		})
	}
}

// An idle chain commits no blocks, and its validators sign nothing.
func TestIdleChainSignsNothing(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(3, 0, 1, 2, 3)
		advanceTime(time.Second)
		messages := func() (n int) {
			for _, node := range w.nodes {
				for _, kind := range []p2p.Kind{p2p.KindVote, p2p.KindProposal, p2p.KindCandidate, p2p.KindPass} {
					n += node.links.count(kind)
				}
			}
			return n
		}
		before := messages()
		advanceTime(10 * time.Minute)
		if head := w.nodes[0].Head(); head != 3 || messages() != before {
			t.Errorf("ten idle minutes caused %d consensus messages and height %d", messages()-before, head)
		}
		for i := range w.nodes {
			if s := w.status(i); !s.Ready {
				t.Errorf("node %d is not ready: %s", i, s.NotReady)
			}
		}
		w.commitBlocks(1, 2, 0, 1, 3)
	})
}

func TestIdleRuleMakesEmptyBlocks(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, withRule("idle >= duration('10s')"))
		began := time.Now()
		w.waitHeight(6, 0, 1, 2, 3)
		if took := time.Since(began); took < 50*time.Second || took > 65*time.Second {
			t.Errorf("six blocks took %v: one comes each ten seconds", took)
		}
	})
}

// The first block of a network does not wait for the minimum interval.
func TestFirstBlockWithoutInterval(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1}, func(_ *genesis.Genesis, configs []*config.Config) {
			configs[0].Consensus.MinBlockInterval = config.Duration(2 * testTimeout)
		})
		w.commitBlocks(1, 0)
	})
}

// The minimum interval between blocks also applies after a restart of the whole network.
func TestMinBlockInterval(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		const interval = 10 * time.Second
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, func(_ *genesis.Genesis, configs []*config.Config) {
			for _, c := range configs {
				c.Consensus.MinBlockInterval = config.Duration(interval)
			}
		})
		w.commitBlocks(1, 0, 1, 2, 3)
		last := time.Now()
		for restart := range 2 {
			if restart == 1 {
				for i := range w.nodes {
					w.stop(i)
				}
				for i := range w.nodes {
					w.start(i)
				}
				advanceTime(time.Second)
			}
			w.commitBlocks(1, 0, 1, 2, 3)
			if passed := time.Since(last); passed < interval || passed > interval+2*time.Second {
				t.Errorf("%v passed between two blocks (restart %d): the interval is %v", passed, restart, interval)
			}
			last = time.Now()
		}
	})
}

// Records with a nonce gap do not count in rules, neither their number nor their age.
func TestNonceGapsDoNotTriggerBlocks(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, withRule("pool.size >= 3 || pool.bytes > 0 || pool.span > duration('1s') || pool.age > duration('1s')"))
		for nonce := range uint64(5) {
			if err := w.nodes[0].Merge(t.Context(), []*types.Record{w.transfer("alice", openAccount(t, 1), 1, nonce+1)}); err != nil {
				t.Fatal(err)
			}
			advanceTime(time.Second)
		}
		for i, n := range w.nodes {
			if n.Head() != 0 || n.pool.Stats().Queued != 5 {
				t.Errorf("node %d is at height %d, its pool has %+v", i, n.Head(), n.pool.Stats())
			}
		}
	})
}

// A rule that fails at every evaluation is logged once.
func TestFailingRuleIsLoggedOnce(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1}, withRule("10 / pool.size > 2"))
		n := w.nodes[0]
		w.commitBlocks(5, 0)
		advanceTime(10 * time.Second)
		if lines := n.log.count("builder rule failed and counts as false"); lines != 1 {
			t.Errorf("%d lines are logged, want 1", lines)
		}
	})
}

// A validator that is a quorum by itself, and whose rule is always true, still responds to requests
// and stops.
func TestSoleValidatorStaysResponsive(t *testing.T) {
	w := prepareTestCluster(t, []uint64{1}, withRule("true"))
	w.start(0)
	n := w.nodes[0]
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	if err := n.WaitBlock(ctx, 20); err != nil {
		t.Fatalf("it is at height %d: %v", n.Head(), err)
	}
	if err := n.callAndWait(ctx, func() {}); err != nil {
		t.Errorf("the main loop does not come round: %v", err)
	}
	closed := make(chan struct{})
	go func() { w.stop(0); close(closed) }()
	select {
	case <-closed:
	case <-ctx.Done():
		t.Error("it does not stop")
	}
}
