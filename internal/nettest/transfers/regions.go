package transfers

// In a network with regions, a transfer has a second latency: that of a client who waits at the node to which it first sent
// the transfer. It ends when that node has committed the transfer, which can be long after the first node has.
//
// If the node goes down first, its client gets no result, and the transfer counts for no region. Otherwise a node that has
// left the network would raise the latency of its region forever.

import (
	"slices"
	"time"

	"github.com/posnet/posnet/internal/nettest"
)

// maxEarlyHeights limits the heights that a node can report before the generator has their blocks. It takes seconds of the
// fastest network to reach it. A further height replaces the newest one.
const maxEarlyHeights = 4096

// regionalNode is what the generator knows about a node. Its zero value is a node that is down.
type regionalNode struct {
	region string // empty if the node is down or has none
	height uint64

	open  []openTransfer // at most maxInFlight; further transfers are not measured
	early []nodeCommit   // heights whose blocks the generator has yet to see
}

// openTransfer is a transfer that its first node has not committed.
type openTransfer struct {
	*transfer
	region string // of the node at that time
}

type nodeCommit struct {
	height uint64
	time   time.Time
}

func (g *Generator) regionalNode(index int) *regionalNode {
	if missing := index + 1 - len(g.regionalNodes); missing > 0 {
		g.regionalNodes = append(g.regionalNodes, make([]regionalNode, missing)...)
	}

	return &g.regionalNodes[index]
}

// OnNodeRegion records that a node runs, and in which region. The driver must then report its heights, and when it is down.
func (g *Generator) OnNodeRegion(node int, region string) {
	if _, isKnown := g.regionLatency[region]; !isKnown {
		if region != "" && len(g.regionLatency) < nettest.MaxLoadRegions {
			g.regionLatency[region] = nil
		} else {
			region = ""
		}
	}

	g.regionalNode(node).region = region
}

// OnNodeDown records that a node does not run or respond.
func (g *Generator) OnNodeDown(node int) { *g.regionalNode(node) = regionalNode{} }

// OnNodeHeight records that a node has committed all blocks up to a height. It may precede OnBlock for these blocks.
func (g *Generator) OnNodeHeight(node int, height uint64, now time.Time) {
	n := g.regionalNode(node)
	n.height = height

	n.early = append(n.early[:min(len(n.early), maxEarlyHeights-1)], nodeCommit{height, now})
	g.closeTransfers(n)
}

// openAt starts the second measurement of a new transfer.
func (g *Generator) openAt(node int, t *transfer) {
	if n := g.regionalNode(node); n.region != "" && len(n.open) < maxInFlight {
		n.open = append(n.open, openTransfer{t, n.region})
	}
}

// closeTransfers ends the measurements of the transfers that a node is known to have committed.
func (g *Generator) closeTransfers(n *regionalNode) {
	if len(n.early) == 0 {
		return
	}

	n.open = slices.DeleteFunc(n.open, func(t openTransfer) bool {
		if !t.isCommitted {
			return false
		}

		i := slices.IndexFunc(n.early, func(c nodeCommit) bool { return c.height >= t.height })
		if i >= 0 {
			latency := g.regionLatency[t.region]
			latency.Add(n.early[i].time.Sub(t.due), 1)
			g.regionLatency[t.region] = latency
		}
		return i >= 0
	})
	n.early = slices.DeleteFunc(n.early, func(c nodeCommit) bool { return c.height <= g.height })
}

// observeRegions returns the totals of the regions. Each sender counts an equal share of the transfers that are due and not sent.
func (g *Generator) observeRegions(now time.Time) map[string]nettest.RegionTotals {
	if len(g.regionLatency) == 0 {
		return nil
	}

	regions := map[string]nettest.RegionTotals{}
	for name, latency := range g.regionLatency {
		regions[name] = nettest.RegionTotals{Latency: slices.Clone(latency)}
	}
	addWaiting := func(region string, due time.Time, count int64) {
		if totals, exists := regions[region]; exists && count > 0 {
			totals.Waiting.Add(now.Sub(due), count)
			regions[region] = totals
		}
	}

	for _, n := range g.regionalNodes {
		for _, t := range n.open {
			addWaiting(t.region, t.due, 1)
		}
	}

	for first, count := range g.stats.unsentGroups(now) {
		for _, s := range g.senders {
			shareBelow := func(number int64) int64 { return (number + int64(s.index)) / int64(len(g.senders)) }
			addWaiting(g.regionalNode(s.node).region, g.stats.dueTime(first), shareBelow(first+count)-shareBelow(first))
		}
	}

	return regions
}
