package sim

import (
	"time"

	"github.com/posnet/posnet/node/types"
)

// SplitBrain is a member of a coalition that shows each side a consistent chain of its own.
// A proposer sends each side another block, and all members vote on each side for the
// block that it got. With more than a third of the stake this forks the chain.
type SplitBrain struct {
	honest
	Sides Sides
}

func (s SplitBrain) handleSend(n *node, to int, message any) bool {
	if p := n.ownProposal(to, message); p != nil {
		if other := n.variant(p, true); other != nil {
			n.w.splitBlocks[p.Block()] = other.Block()
			s.sendToSides(n, p, other)
			return true
		}
	}
	if v := n.ownVote(to, message); v != nil {
		if other, ok := n.w.splitBlocks[v.Block]; ok {
			s.sendToSides(n, v, n.voteFor(v, other))
			return true
		}
	}
	return false
}

// sendToSides sends a to one side and b to the other. The coalition gets a.
func (s SplitBrain) sendToSides(n *node, a, b any) {
	for to := range n.w.nodes {
		if s.Sides.has(to) && !n.w.byzantine(to) {
			n.transmit(to, b)
		} else {
			n.transmit(to, a)
		}
	}
}

// Amnesiac communicates with one side until it has precommitted a block. Then it loses its
// lock and its double-sign state, and starts the height again with the other side.
type Amnesiac struct{ Sides Sides }

func (a Amnesiac) beginHeight(n *node) { a.isolateSide(n, false) }

func (a Amnesiac) handleSend(n *node, to int, message any) bool {
	v := n.ownVote(to, message)
	if v == nil || v.Kind != types.Precommit || v.Block.IsZero() || n.switchedSides {
		return false
	}
	n.transmit(everyone, v)
	n.after(n.w.Sync.To+time.Microsecond, func() {
		if n.height() == v.Height {
			n.forget()
			a.isolateSide(n, true)
		}
	})
	return true
}

// forget restarts the process with an empty double-sign state that claims to be complete.
func (n *node) forget() {
	n.syncsUntilFailure = 0 // only a process can survive a power failure
	n.clearSignState(n.disk.Open().SignState)
	n.run()
}

// handleMessage drops votes from before it forgot them.
func (Amnesiac) handleMessage(n *node, _ int, m any) bool { return signerOf(m) == n.key }

// isolateSide drops all messages from and to the honest nodes of the other side.
func (a Amnesiac) isolateSide(n *node, side bool) {
	n.isolated = make([]bool, len(n.w.nodes))
	for to := range n.isolated {
		n.isolated[to] = !n.w.byzantine(to) && a.Sides.has(to) != side
	}
	n.switchedSides = side
}
