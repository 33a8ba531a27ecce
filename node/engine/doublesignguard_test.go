package engine

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/engine/peering"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

// loseDisk deletes all data of a stopped node.
func (w *testCluster) loseDisk(i int) { w.nodes[i].resetDisk() }

// A validator that lost its disk does not vote before the chain is above all heights at which it may
// have voted.
func TestVotingSuspendedAfterDiskLoss(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(5, 0, 1, 2, 3)
		w.stop(3)
		w.loseDisk(3)
		w.start(3)
		w.waitHeight(5, 3)
		advanceTime(2 * votingDelay)
		for height := uint64(5); height < 5+2; height++ {
			advanceTime(20 * time.Millisecond)
			if w.status(3).Voting {
				t.Fatalf("it votes at height %d", height+1)
			}
			w.commitBlocks(1, 0, 3)
		}
		w.waitFor("it votes", func() bool { return w.status(3).Voting })
		w.stop(2) // no quorum without node 3
		w.commitBlocks(3, 0, 1, 3)
	})
}

// Validators that lost their disks vote after a while, because the chain needs them.
func TestTwoOfFourLoseTheirDisks(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(5, 0, 1, 2, 3)
		for _, i := range []int{2, 3} {
			w.stop(i)
			w.loseDisk(i)
		}
		for _, i := range []int{2, 3} {
			w.start(i)
		}
		start := time.Now()
		w.mint(0, openAccount(t, 1), 1)
		w.waitHeight(6, 0, 1, 2, 3)
		if took := time.Since(start); took < 10*300*time.Millisecond {
			t.Errorf("they already voted after %v", took)
		}
	})
}

func TestNewNetworkVotesImmediately(t *testing.T) {
	for name, stakes := range map[string][]uint64{"one": {5}, "four": {25, 25, 25, 25}, "a quorum by itself": {70, 30}} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				start := time.Now()
				w := newTestCluster(t, stakes, nil)
				w.commitBlocks(1, 0)
				if took := time.Since(start); took > time.Second {
					t.Errorf("the first block took %v", took)
				}
			})
		})
	}
}

// If all nodes lose their disks, the network starts again at genesis.
func TestAllNodesLoseDisks(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(3, 0, 1, 2, 3)
		for i := range w.nodes {
			w.stop(i)
			w.loseDisk(i)
		}
		for i := range w.nodes {
			w.start(i)
		}
		w.commitBlocks(1, 0, 1, 2, 3)
	})
}

// A validator that lost its disk does not vote before a quorum has reported.
func TestDoubleSignGuardNeedsQuorum(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(3, 0, 1, 2, 3)
		for i := range w.nodes {
			w.stop(i)
		}
		w.loseDisk(3)
		w.start(0)
		w.start(3)
		w.waitHeight(3, 3)
		advanceTime(10 * time.Minute)
		if w.status(3).Voting {
			t.Error("it votes after the report of one peer of three")
		}
		w.start(1)
		w.commitBlocks(1, 0, 1, 3)
	})
}

// A faulty peer cannot prevent a validator from voting forever.
func TestDoubleSignGuardWithFaultyPeer(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(3, 0, 1, 2, 3)
		w.stop(2)
		w.stop(3)
		w.loseDisk(3)
		w.runScript(2, &scriptedPeer{onLinkUp: announce(peers.Status{Height: types.MaxHeight})})
		w.start(3)
		start := time.Now()
		w.waitFor("it votes", func() bool { return w.status(3).Voting })
		if took := time.Since(start); took > 15*time.Second {
			t.Errorf("it voted only after %v", took)
		}
		w.commitBlocks(2, 0, 1, 3)
	})
}

// The timeout does not apply to a validator that is still catching up: it would vote at heights at
// which it has voted before.
func TestDoubleSignGuardDuringBlockSync(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(20, 0, 1, 2, 3)
		w.stop(3)
		w.loseDisk(3)
		for _, n := range w.nodes[:3] { // they announce blocks, but the responses get lost
			n.links.setDropMessage(func(to *testNode, kind p2p.Kind, _ []byte) bool {
				return to.index == 3 && kind == p2p.KindBlocksResponse
			})
		}
		w.start(3)
		advanceTime(time.Minute)
		if s := w.status(3); s.Voting || s.Ready || s.Height != 0 {
			t.Errorf("height %d, voting %v, ready %v", s.Height, s.Voting, s.Ready)
		}
		for _, n := range w.nodes[:3] {
			n.links.setDropMessage(nil)
		}
		w.waitHeight(20, 3)
	})
}

// Before the first block, peers send a validator the votes that it has lost.
func TestOwnVotesBeforeDiskLossAreRespected(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		for _, n := range w.nodes[:3] { // only the votes of node 3 arrive
			n.links.setDropMessage(dropKinds([]p2p.Kind{p2p.KindVote}))
		}
		w.mint(0, openAccount(t, 1), 1)
		advanceTime(100 * time.Millisecond)
		if votes := w.nodes[3].links.count(p2p.KindVote); votes == 0 {
			t.Fatal("node 3 has not voted")
		}
		w.stop(3)
		w.loseDisk(3)
		for _, n := range w.nodes[:3] { // node 3 gets votes, but no block is decided
			n.links.setDropMessage(dropKinds([]p2p.Kind{p2p.KindVote}, 0, 1, 2))
		}
		w.start(3)
		for start := time.Now(); time.Since(start) < time.Second; advanceTime(latency) {
			if s := w.status(3); s.Voting && s.Height == 0 {
				t.Fatal("it votes at a height at which it voted before")
			}
		}
		for _, n := range w.nodes[:3] {
			n.links.setDropMessage(nil)
		}
		w.waitHeight(1, 0, 1, 2, 3)
	})
}

// A validator that is a quorum by itself, and lost its disk, does not start a second chain.
func TestQuorumValidatorLosesDisk(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{70, 20, 10}, nil)
		w.commitBlocks(5, 0, 1, 2)
		w.stop(0)
		w.loseDisk(0)
		w.setPartitioned([]int{0}, []int{1, 2}, true)
		w.start(0)
		if err := w.nodes[0].Merge(t.Context(), []*types.Record{openTransfer(types.Genesis, openAccount(t, 1), 1)}); err != nil {
			t.Fatal(err)
		}
		advanceTime(time.Minute) // longer than all timeouts
		if head := w.nodes[0].Head(); head != 0 {
			t.Fatalf("it started a second chain, which has height %d", head)
		}
		w.setPartitioned([]int{0}, []int{1, 2}, false)
		w.waitHeight(6, 0, 1, 2)
	})
}

// The only validator of genesis loses its disk after others have joined. It knows only itself as a
// validator, but does not start a second chain.
func TestSoleGenesisValidatorLosesDisk(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareTestCluster(t, []uint64{10}, nil)
		for range 3 {
			n := w.addNode()
			for _, other := range w.nodes[:n.index] {
				n.addPeer(other)
				other.addPeer(n)
			}
		}
		for i := range w.nodes {
			w.start(i)
		}
		advanceTime(time.Second)
		for i := 1; i < 4; i++ {
			w.changeStake(0, i, 30)
			w.waitHeight(uint64(i), 0)
		}
		w.commitBlocks(6, 0, 1, 2, 3)
		w.stop(0)
		w.loseDisk(0)
		w.setPartitioned([]int{0}, []int{1, 2, 3}, true)
		w.start(0)
		if err := w.nodes[0].Merge(t.Context(), []*types.Record{openTransfer(types.Genesis, openAccount(t, 1), 1)}); err != nil {
			t.Fatal(err)
		}
		advanceTime(time.Minute) // longer than all timeouts
		if w.status(0).Ready {
			t.Error("it serves an empty chain")
		}
		if head := w.nodes[0].Head(); head != 0 {
			t.Fatalf("it started a second chain, which has height %d", head)
		}
		w.setPartitioned([]int{0}, []int{1, 2, 3}, false)
		w.waitHeight(w.nodes[1].Head(), 0)
		w.waitFor("it votes", func() bool { w.commitBlocks(1, 1, 0); return w.status(0).Voting })
	})
}

// A validator that is a quorum by itself starts without the others only at its first start.
func TestQuorumValidatorAlone(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareTestCluster(t, []uint64{70, 20, 10}, nil)
		n := w.nodes[0]
		w.start(0)
		advanceTime(time.Minute)

		s, err := n.Status(t.Context())
		for _, want := range []string{"v1", "v2", n.key().String(), "first-start.json"} {
			if err != nil || s.Voting || !strings.Contains(s.Warning, want) {
				t.Errorf("voting %v, warning %q (%v), want %q in it", s.Voting, s.Warning, err, want)
			}
		}
		if lines := n.log.count("voting is suspended"); lines != 1 {
			t.Errorf("the reason was logged %d times", lines)
		}

		n.SetFirstStart(true)
		w.waitFor("it votes", func() bool { return w.status(0).Voting })

		w.stop(0) // before it has signed anything
		w.start(0)
		w.commitBlocks(3, 0)
	})
}

// A validator that lost its disk continues the chain of its peers, even if it is declared as new.
func TestStaleFirstStart(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{70, 20, 10}, nil)
		w.commitBlocks(5, 0, 1, 2)
		w.stop(0)
		w.loseDisk(0)
		w.nodes[0].config.FirstStart = true

		w.setPartitioned([]int{0}, []int{1, 2}, true)
		w.start(0)
		w.mint(0, openAccount(t, 1), 1)
		advanceTime(peering.LinkGracePeriod)
		w.setPartitioned([]int{0}, []int{1, 2}, false)

		w.waitHeight(6, 0, 1, 2)
	})
}

// Double-sign protection and state sync do not wait for a peer that was removed from the configuration.
func TestRemovedPeerIsNotAwaited(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareTestCluster(t, []uint64{10}, nil)
		n := w.nodes[0]
		n.addPeer(w.addNode())
		w.start(0)
		advanceTime(time.Minute)
		if w.status(0).Voting {
			t.Fatal("it votes without a report of its peer")
		}

		n.SetPeers(nil)
		w.commitBlocks(1, 0)
		if left := n.stateSync.Configured; len(left) > 0 {
			t.Errorf("state sync still waits for %v", left)
		}
	})
}

// After a long sync, the votes that peers return disprove a first start, and the whole observation follows.
func TestOwnVotesAreAwaitedAfterLongSync(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(5, 0, 1, 2, 3)
		w.stop(1)
		w.stop(2)
		w.mint(0, openAccount(t, 1), 1)
		advanceTime(5 * time.Second) // nodes 0 and 3 prevote

		w.stop(3)
		w.loseDisk(3)
		w.nodes[3].config.FirstStart = true
		w.nodes[0].links.setDropMessage(dropKinds([]p2p.Kind{p2p.KindBlocksResponse}))
		w.runScript(1, &scriptedPeer{onLinkUp: func(s *scriptedPeer, peer types.PublicKey) {
			announce(peers.Status{Height: 5, Voting: peers.VotingAllowed})(s, peer)
			s.send(peer, p2p.KindRoundStatus, (&consensus.RoundStatus{Height: 6, POLRound: types.NoRound}).Encode())
		}})
		w.start(3)
		advanceTime(time.Minute)

		w.nodes[0].links.setDropMessage(nil)
		w.waitHeight(5, 3)
		advanceTime(2 * time.Second)
		if w.status(3).Voting {
			t.Fatal("it votes before ten propose timeouts have passed")
		}

		w.waitFor("it votes", func() bool { return w.status(3).Voting })
	})
}
