package transfers

// A sender stays at its node until that fails. So a region can be without a sender: its nodes are new or have moved there,
// or they have recovered from a fault. Such a region gets a sender from one that has several, or a new one.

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
	if len(g.regionLatency) == 0 || now.Sub(g.lastPlacement) < placementInterval {
		return
	}

	requiredHeight := g.placementHeight
	g.lastPlacement = now
	g.placementHeight = g.height

	for _, node := range g.ring {
		n := *g.regionalNode(node)
		if n.region != "" && n.height >= requiredHeight && g.sendersIn(n.region) == 0 {
			g.placeSender(node, now)
		}
	}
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

		if hasBacklog := len(s.pending) > 0 && s.pending[0].firstSent.Before(s.nodeSince); !hasBacklog {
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
	g.senders = append(g.senders, &sender{index: len(g.senders), node: node})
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
