package engine

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
)

// newPausedCluster returns a network at the start of a block interval of one second.
func newPausedCluster(t *testing.T, rule string) *testCluster {
	w := newTestCluster(t, []uint64{25, 25, 25, 25}, func(g *genesis.Genesis, configs []*config.Config) {
		g.Params.MaxUnsignedPerSecond = 1000
		for _, c := range configs {
			c.Builder.When = rule
			c.Consensus.MinBlockInterval = config.Duration(time.Second)
		}
	})

	for _, n := range w.nodes {
		n.engine.Mine(message.Mining{Height: 1, Duration: time.Minute})
	}
	w.waitHeight(1, 0, 1, 2, 3)

	return w
}

func TestCombinedGossipMissesNoBlock(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newPausedCluster(t, "pool.size > 0")

		sent := 0
		for height := uint64(2); height <= 4; height++ {
			for ; w.nodes[0].Head() < height; sent++ {
				w.mint(0, openAccount(t, 1), 1)
				advanceTime(2 * time.Millisecond)
			}

			// Gossip, proposal and both votes take a millisecond each, in which further records arrive.
			if left := w.nodes[0].PoolSize().Records; left > 3 {
				t.Errorf("%d records have missed block %d", left, height)
			}
		}

		if messages := w.nodes[0].links.count(p2p.KindRecords) / 3; messages > sent/4 {
			t.Errorf("%d messages to each peer for %d records", messages, sent)
		}
	})
}

// A test may mine right after its last record.
func TestGossipDoesNotWaitWithoutCandidate(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		const records = 200

		w := newPausedCluster(t, neverRule)
		for range records {
			w.mint(0, openAccount(t, 1), 1)
		}
		advanceTime(2 * time.Millisecond)

		if got := w.nodes[1].PoolSize().Records; got != records {
			t.Errorf("a peer has %d of %d records", got, records)
		}
	})
}
