package statesync

import (
	"testing"
	"testing/synctest"
	"time"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

func (c *testClient) expectMissing(from, to uint64, when string) {
	c.network.t.Helper()
	if gotFrom, gotTo := c.MissingBlocks(); gotTo != to || (to > 0 && gotFrom != from) {
		c.network.t.Errorf("%s: it lacks blocks %d to %d, want %d to %d", when, gotFrom, gotTo, from, to)
	}
}

func TestArchiveThatBeganAtASnapshotKeepsItsBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNetwork(t, 0, 0)
		p, c := n.addPeer(), n.clients[0]
		n.wait(int(blocksTimeout/time.Second) + 2)
		c.expectHeight(snapshotHeight)
		n.extend(c.chain, snapshotHeight+1)

		p.requests = nil
		c.Peers.Report(p.key, &peers.Status{Height: 100, Earliest: 90, Snapshot: 90})
		n.wait(int(archiveBlocksTimeout/time.Second) + 2)

		if len(p.requests) > 0 {
			t.Errorf("it has requested %v", p.requests)
		}
		c.expectMissing(snapshotHeight+2, 89, "after its peer has pruned")
	})
}

func TestMissingBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNetwork(t, 0, 0)
		p, c := n.addPeer(), n.clients[0]
		c.Configured = []types.PublicKey{p.key, {9}}
		n.extend(c.chain, 8)

		n.wait(int(blocksTimeout/time.Second) + 1)
		c.expectMissing(0, 0, "while a configured peer may be starting")
		n.wait(1)
		c.expectMissing(9, snapshotHeight-1, "after that")

		n.extend(c.chain, 9)
		c.expectMissing(0, 0, "after it got a block")

		c.Configured = c.Configured[:1]
		n.wait(1)
		c.expectMissing(10, snapshotHeight-1, "once all configured peers have pruned")
	})
}
