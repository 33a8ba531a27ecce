package engine

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
)

// A peer has two links, so its status can arrive before it counts as connected. At no step in between may a node that has
// just started give up the blocks that it lacks, because a client would then get a final error.
func TestStartedNodeExpectsOlderBlocks(t *testing.T) {
	const head = 20

	for name, steps := range map[string][]string{
		"the link is first":   {"up", "status"},
		"the status is first": {"status", "up"},
		"the link flaps":      {"up", "status", "down", "up", "status"},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareTestCluster(t, []uint64{1, 1}, nil)
				n, peer := w.nodes[0], w.nodes[1].key()

				forged := testchain.New(w.genesis)
				for range head {
					forged.Add()
				}
				w.writeBlocks(0, forged)
				if _, err := chain.NewHistory(n.data.Store).Prune(1); err != nil {
					t.Fatal(err)
				}

				w.start(0)
				if n.EarliestHeight() == 1 {
					t.Fatal("the node lacks no block")
				}

				events := map[string]func(){
					"up":     func() { n.LinkUp(peer) },
					"down":   func() { n.LinkDown(peer) },
					"status": func() { n.Message(peer, p2p.KindStatus, (&peers.Status{Height: head, Earliest: 1}).Encode()) },
				}
				for i, step := range steps {
					events[step]()
					if !n.WillHave(1, false) {
						t.Errorf("after %v, the node has given up block 1", steps[:i+1])
					}
				}

				n.LinkDown(peer)
				advanceTime(connectingTime)
				if n.WillHave(1, false) {
					t.Error("the node still expects block 1 from a peer that is gone")
				}
			})
		})
	}
}
