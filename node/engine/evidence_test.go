package engine

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// prevote signs a prevote with the key of a script.
func (s *scriptedPeer) prevote(height uint64, round uint32, block string) []byte {
	v := types.Vote{Kind: types.Prevote, Height: height, Round: round, Block: types.SumHash([]byte(block)), Validator: s.node.key()}
	v.Signature = s.node.keys.Sign.Sign(v.SignBytes(s.node.cluster.genesis.Network()))
	return v.Encode()
}

// A validator that votes for two blocks is recorded as evidence on all nodes, once, although only
// one of them has received both votes.
func TestEvidence(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.expectEvidence = true
		w.stop(3)
		s := &scriptedPeer{}
		w.runScript(3, s)
		for _, n := range w.nodes[:3] {
			s.send(n.key(), p2p.KindVote, s.prevote(1, 0, "a"))
		}
		advanceTime(10 * latency)
		s.send(w.nodes[1].key(), p2p.KindVote, s.prevote(1, 0, "b"))
		check := func(when string, want int) {
			t.Helper()
			advanceTime(time.Second)
			for i, n := range w.nodes[:3] {
				list, err := n.Evidence(t.Context(), 100)
				if err != nil || len(list) != want || w.status(i).Evidence != want {
					t.Fatalf("%s: node %d has %d pieces of evidence, status has %d, want %d (%v)", when, i, len(list), w.status(i).Evidence, want, err)
				}
				for _, v := range list {
					if v.Name != "v3" || v.Validator != s.node.key() || v.First.Block == v.Second.Block {
						t.Errorf("%s: node %d: %+v", when, i, v)
					}
				}
			}
		}
		check("at once", 1)
		if n := w.nodes[0].log.count("validator equivocated"); n != 1 {
			t.Errorf("it was logged %d times", n)
		}
		w.stop(1)
		w.start(1)
		for _, block := range []string{"b", "a", "c"} { // the same again, the other way round, and more
			s.node.links.Broadcast(p2p.KindVote, s.prevote(1, 0, block))
			advanceTime(10 * latency)
		}
		check("after a restart", 1)
		for round := range uint32(15) {
			s.node.links.Broadcast(p2p.KindVote, s.prevote(1, round+1, "a"))
			s.node.links.Broadcast(p2p.KindVote, s.prevote(1, round+1, "b"))
		}
		check("of many", 10)
		w.stop(2)
		w.start(2)
		check("of many, after a restart", 10)
		w.commitBlocks(2, 0, 1, 2) // and the chain continues
	})
}

// propose signs a proposal of an empty block with the key of a script.
func (s *scriptedPeer) propose(h types.Header, round uint32, validRound int64) []byte {
	p := types.Proposal{Height: h.Height, Round: round, ValidRound: validRound, Header: h, Validator: s.node.key()}
	p.Signature = s.node.keys.Sign.Sign(p.SignBytes(h.Network))
	return p.Encode()
}

// newClusterWithEquivocator returns four validators, of which the last is a script.
func newClusterWithEquivocator(t *testing.T) (*testCluster, *scriptedPeer) {
	w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
	w.expectEvidence = true
	w.stop(3)

	s := &scriptedPeer{}
	w.runScript(3, s)
	return w, s
}

func TestEvidenceAfterDecision(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w, s := newClusterWithEquivocator(t)
		s.send(w.nodes[0].key(), p2p.KindVote, s.prevote(1, 0, "a"))
		w.commitBlocks(5, 0, 1, 2)

		s.send(w.nodes[0].key(), p2p.KindVote, s.prevote(1, 0, "b"))
		advanceTime(time.Second)

		for i := range 3 {
			if got := w.status(i).Evidence; got != 1 {
				t.Errorf("node %d has %d pieces of evidence", i, got)
			}
		}
	})
}

func TestEvidenceOfProposals(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w, s := newClusterWithEquivocator(t)
		header := testchain.New(w.genesis).Add().Header

		equivocate := func(round uint32) {
			header.Round = round
			s.node.links.Broadcast(p2p.KindProposal, s.propose(header, round, types.NoRound))
			header.Time++
			s.send(w.nodes[0].key(), p2p.KindProposal, s.propose(header, round, types.NoRound))
			advanceTime(10 * latency)
		}
		expect := func(want int) {
			t.Helper()
			for i, n := range w.nodes[:3] {
				list := n.ProposalEvidence(100)
				if len(list) != want || w.status(i).Evidence != want {
					t.Fatalf("node %d has %d pieces, its status %d, want %d", i, len(list), w.status(i).Evidence, want)
				}
				if e := list[0]; e.Name != "v3" || !e.Valid(header.Network) || e.Valid(types.Hash{}) {
					t.Errorf("node %d: %+v", i, e)
				}
			}
		}

		equivocate(0)
		expect(1)

		w.stop(0)
		w.start(0)
		expect(1)
		equivocate(0)
		expect(1)

		for round := range uint32(15) {
			equivocate(round)
		}
		expect(10)
	})
}
