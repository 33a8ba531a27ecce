package transfers

// A sender stays at its node until that fails. So a region can be without a sender: its nodes are new or have moved there,
// or they have recovered from a fault. Such a region gets a sender from one that has several, or a new one.
//
// With bandwidths, it matters which node sends the records to its peers: a load that avoids a slow node would hide that node.
// So each sender then returns to its own node as soon as that follows the chain again.

import (
	"cmp"
	"slices"
	"time"
)

// placementInterval is the time between two searches for regions without a sender. A node must not be further behind
// than that to get one.
const placementInterval = time.Second

// placeSenders gives a sender to each region that has none, if one of its nodes follows the chain.
func (g *Generator) placeSenders(now time.Time) {
	if nodesMatter := len(g.regionLatency) > 0 || g.hasBandwidths; !nodesMatter || now.Sub(g.lastPlacement) < placementInterval {
		return
	}

	requiredHeight := g.placementHeight
	g.lastPlacement = now
	g.placementHeight = g.height

	if g.hasBandwidths {
		g.returnSenders(requiredHeight, now)
	}

	for _, node := range g.ring {
		n := *g.regionalNode(node)
		if n.region != "" && n.height >= requiredHeight && g.sendersIn(n.region) == 0 {
			g.placeSender(node, now)
		}
	}
}

// OnBandwidths records that a node of the network has a bandwidth. The driver must then report the heights of all nodes,
// and when one is down.
func (g *Generator) OnBandwidths() { g.hasBandwidths = true }

func (g *Generator) returnSenders(requiredHeight uint64, now time.Time) {
	for _, s := range g.senders {
		height := g.regionalNode(s.home).height // 0 if the node is down
		followsChain := height > 0 && height >= requiredHeight

		if s.node != s.home && followsChain && !s.hasBacklog() {
			s.moveTo(s.home, now)
		}
	}
}

// hasBacklog reports whether transfers still wait that the sender has brought from another node.
func (s *sender) hasBacklog() bool {
	return len(s.pending) > 0 && s.pending[0].firstSent.Before(s.nodeSince)
}

func (g *Generator) sendersIn(region string) (count int) {
	for _, s := range g.senders {
		if g.regionalNode(s.node).region == region {
			count++
		}
	}

	return count
}

// placeSender does nothing while all spare senders have a backlog. Moving those could keep their transfers from all working nodes.
func (g *Generator) placeSender(node int, now time.Time) {
	hasSpare := false
	for _, s := range g.senders {
		if region := g.regionalNode(s.node).region; region != "" && g.sendersIn(region) == 1 {
			continue
		}
		hasSpare = true

		if !s.hasBacklog() {
			s.home = node
			s.moveTo(node, now)
			return
		}
	}

	if !hasSpare && len(g.senders) < MaxSenders {
		g.addSender(node, now)
	}
}

// addSender spreads the accounts over one more sender. All senders repeat their transfers, some of which are new to them.
func (g *Generator) addSender(node int, now time.Time) {
	g.senders = append(g.senders, &sender{index: len(g.senders), home: node, node: node})
	g.pacers = append(g.pacers, pacer{})

	for _, s := range g.senders {
		s.accounts = nil
		s.pending = nil
		for i := s.index; i < len(g.accounts); i += len(g.senders) {
			a := g.accounts[i]
			a.sender = s
			s.accounts = append(s.accounts, a)
			s.pending = append(s.pending, a.pending...)
		}

		slices.SortFunc(s.pending, func(a, b *transfer) int { return cmp.Compare(a.number, b.number) })
		s.moveTo(s.node, now)
		g.pacers[s.index].turn = 0
	}
}
