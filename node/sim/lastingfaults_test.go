package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/types"
)

// addLastingFault gives an outsider a random fault that never ends. It starts at once, or while the core recovers.
func (m *livenessMode) addLastingFault(n *node) {
	w := m.w
	delay := time.Duration(w.rng.IntN(2)) * Range{0, 2 * time.Second}.pick(w.rng)

	w.after(delay, func() {
		switch w.rng.IntN(12) {
		case 0, 1, 2:
			n.log("is down forever", nil)
			n.keepDown()
		case 3:
			n.log("crashes forever", nil)
			n.crashRepeatedly(false)
		case 4:
			// Validators that forget their locks at the same time as a member of the core could fork the chain.
			n.log("loses its disk forever", nil)
			m.afterRecovery(func() { n.crashRepeatedly(true) })
		case 5:
			n.slowDown(Range{50 * time.Millisecond, 2 * time.Second}.pick(w.rng))
		case 6:
			n.cutOneWay(w.rng.IntN(2) == 0, randomSides(w))
		case 7:
			n.turnByzantine(m.randomAdversary())
		default:
			n.turnByzantine(randomSelective(w))
		}
	})
}

// randomSides returns all nodes, or some of them.
func randomSides(w *Simulation) Sides {
	if w.rng.IntN(2) == 0 {
		return ^Sides(0)
	}

	return Sides(w.rng.Uint64())
}

// randomAdversary returns one of the adversaries that can begin in the middle of a run.
func (m *livenessMode) randomAdversary() Adversary {
	all := []Adversary{FalseAnnouncer{}, Withholder{From: 1}, InvalidProposer{}, FalseHeightReporter{}}
	if !slices.ContainsFunc(m.w.nodes, func(n *node) bool { return n.diskLost }) { // which counts toward the third
		all = append(all, Equivocator{}, AlwaysYes{})
	}

	return all[m.w.rng.IntN(len(all))]
}

func (n *node) keepDown() {
	n.staysDown = true
	n.crash()
}

// crashRepeatedly crashes the node, starts it again, and schedules the next crash.
func (n *node) crashRepeatedly(wipe bool) {
	w := n.w

	n.crash()
	if wipe {
		n.loseDisk()
	}

	w.after(Range{0, 2 * time.Second}.pick(w.rng), func() {
		n.start()
		w.after(Range{100 * time.Millisecond, 20 * time.Second}.pick(w.rng), func() { n.crashRepeatedly(wipe) })
	})
}

// slowDown delays all messages from and to the node.
func (n *node) slowDown(delay time.Duration) {
	n.log("is slower by", delay)

	for other := range n.w.nodes {
		n.w.net.links[n.index][other].delay += delay
		n.w.net.links[other][n.index].delay += delay
	}
}

// cutOneWay loses the messages to some peers, or those from them. Both ends still see a connection.
func (n *node) cutOneWay(outgoing bool, peers Sides) {
	n.log("is cut off in one direction:", fmt.Sprintf("outgoing %v, peers %b", outgoing, uint8(peers)))

	for other := range n.w.nodes {
		l := &n.w.net.links[other][n.index]
		if outgoing {
			l = &n.w.net.links[n.index][other]
		}
		l.losesAll = l.losesAll || peers.has(other)
	}
}

func (n *node) turnByzantine(a Adversary) {
	n.log("turns into", fmt.Sprintf("%T %+[1]v", a))

	n.adversary = a
	n.w.Adversaries[n.index] = a
}

// selective is an adversary that follows the rules, except for some traits that are hard to notice.
type selective struct {
	honest

	withheld   types.VoteKind // 0: it sends all votes
	withheldTo Sides
	late       time.Duration // of its votes
	useless    bool          // its precommits are for another block, although it stays online

	omitted     Sides  // it ignores the precommits of these nodes, so its blocks do not list them
	omittedFrom uint64 // height

	falseRound bool
	round      uint32 // that it reports
}

func randomSelective(w *Simulation) selective {
	var a selective
	rng := w.rng

	if rng.IntN(2) == 0 {
		a.withheld = []types.VoteKind{types.Prevote, types.Precommit, types.Precommit}[rng.IntN(3)]
		a.withheldTo = randomSides(w)
	}
	if rng.IntN(3) == 0 {
		a.late = Range{0, 1500 * time.Millisecond}.pick(rng)
	}
	if rng.IntN(2) == 0 {
		for range 2 {
			a.omitted |= 1 << rng.IntN(len(w.nodes))
		}
		a.omittedFrom = w.reference.height() + rng.Uint64N(8)
	}
	a.useless = rng.IntN(6) == 0
	if a.falseRound = rng.IntN(3) == 0; a.falseRound {
		a.round = rng.Uint32() >> rng.IntN(33)
	}

	return a
}

func (a selective) handleSend(n *node, to int, message any) bool {
	if status, ok := message.(consensus.RoundStatus); ok && a.falseRound {
		status.Round = a.round
		n.transmit(to, status)
		return true
	}

	v, ok := message.(*types.Vote)
	if !ok || v.Validator != n.key {
		return false
	}

	if a.useless && v.Kind == types.Precommit {
		v = n.voteFor(v, types.Hash{1}).(*types.Vote)
	}

	n.after(a.late, func() {
		for peer := range n.w.nodes {
			if (to == everyone || to == peer) && (v.Kind != a.withheld || !a.withheldTo.has(peer)) {
				n.transmit(peer, v)
			}
		}
	})
	return true
}

func (a selective) handleMessage(n *node, _ int, message any) bool {
	v, ok := message.(*types.Vote)
	if !ok || v.Kind != types.Precommit || v.Height < a.omittedFrom {
		return false
	}

	return a.omitted.has(n.w.nodesOf(v.Validator)[0])
}
