package sim

import (
	"math/rand/v2"
	"time"

	"github.com/posnet/posnet/node/types"
)

func randomAdversary(rng *rand.Rand) Adversary {
	all := []Adversary{
		Equivocator{}, Silent{}, FalseAnnouncer{}, AlwaysYes{}, Withholder{From: rng.IntN(3)},
		LateVoter{Late: Range{0, Range{0, 5 * time.Second}.pick(rng)}}, InvalidProposer{}, FalsePOLProposer{},
		FalseHeightReporter{}, Flooder{Burst: 1 + rng.IntN(30)}, Twin{}, fieldForger{},
		SplitBrain{Sides: Sides(rng.Uint64())}, Amnesiac{Sides: Sides(rng.Uint64())},
	}
	return all[rng.IntN(len(all))]
}

// Sides assigns each node to one of two sides, with a bit for each node.
type Sides uint64

func (s Sides) has(node int) bool { return s>>node&1 == 1 }

// AlwaysYes votes for a random block instead of nil, and ignores its lock.
type AlwaysYes struct{ honest }

func (AlwaysYes) handleSend(n *node, to int, message any) bool {
	v := n.ownVote(to, message)
	if v == nil || !v.Block.IsZero() {
		return false
	}
	n.transmit(everyone, n.voteFor(v, n.w.randomBlockHash(v.Height)))
	return true
}

// Twin is one of two nodes with the same key. Both are honest and ignore each other
// (Bano et al.: Twins: BFT systems made robust, arXiv:2004.10617).
type Twin struct{ honest }

// handleMessage drops the messages of the other twin.
func (Twin) handleMessage(n *node, _ int, m any) bool { return signerOf(m) == n.key }

// Silent receives everything and sends nothing.
type Silent struct{ honest }

func (Silent) handleSend(*node, int, any) bool { return true }

// FalseAnnouncer announces a candidate at every height, and never proposes or passes.
type FalseAnnouncer struct{ honest }

func (FalseAnnouncer) beginHeight(n *node) {
	n.after(0, func() { n.transmit(everyone, n.sign(&types.Candidate{Height: n.height()})) })
}

func (FalseAnnouncer) handleSend(_ *node, _ int, message any) bool {
	switch message.(type) {
	case *types.Proposal, *types.Pass:
		return true
	}
	return false
}

// LateVoter votes correctly, but so late that the round or the height may have ended.
type LateVoter struct {
	honest
	Late Range
}

func (a LateVoter) handleSend(n *node, to int, message any) bool {
	v, ok := message.(*types.Vote)
	if !ok || v.Validator != n.key {
		return false
	}
	if to == everyone { // the process also gossips the vote: that is dropped
		n.after(a.Late.pick(n.w.rng), func() { n.transmit(everyone, v) })
	}
	return true
}
