package transfers

// The order of the nodes in a manifest must not change a result. So the seed decides which nodes get a sender, in which order
// the senders take turns, and which node follows one that has failed.
//
// A plain shuffle would be fair only on average. So the regions also alternate, in proportion to their nodes. With four nodes in
// Europe and two in Japan, one of any three consecutive transfers goes to Japan.

import (
	"cmp"
	"encoding/binary"
	"slices"
)

// orderNodes returns the indexes of all nodes. Each of the first ones gets a sender, and they take turns in this order.
func orderNodes(o Options) (ring []int, senders int) {
	seed := binary.BigEndian.Uint64(o.Seed[8:])
	draw := func(number int) float64 { return fraction(seed, int64(1+number)) }

	running := slices.DeleteFunc(indexes(o.Nodes), func(node int) bool { return slices.Contains(o.Absent, node) })
	slices.SortStableFunc(running, func(a, b int) int { return cmp.Compare(draw(a), draw(b)) })

	senders = min(len(running), MaxSenders)
	interleave(running, o.Regions, eachRegionFirst)
	interleave(running[:senders], o.Regions, evenly)

	// The largest region would otherwise always begin.
	first := int(draw(o.Nodes) * float64(senders))

	return slices.Concat(running[first:senders], running[:first], running[senders:], o.Absent), max(1, senders)
}

// interleave sorts nodes by a position, which follows from a node's rank in its region and the size of that region.
func interleave(nodes []int, regions map[int]string, position func(rank, size int) float64) {
	ranks, sizes := map[int]int{}, map[string]int{}
	for _, node := range nodes {
		ranks[node] = sizes[regions[node]]
		sizes[regions[node]]++
	}

	slices.SortStableFunc(nodes, func(a, b int) int {
		return cmp.Compare(position(ranks[a], sizes[regions[a]]), position(ranks[b], sizes[regions[b]]))
	})
}

// evenly spreads the nodes of each region from 0 to 1.
func evenly(rank, size int) float64 { return (float64(rank) + 0.5) / float64(size) }

// eachRegionFirst is like evenly, but one node of each region precedes all others. So even a small region gets a sender.
func eachRegionFirst(rank, size int) float64 {
	if rank == 0 {
		return 0
	}
	return evenly(rank, size)
}

// indexes returns the numbers from 0 to below count.
func indexes(count int) []int {
	all := make([]int, count)
	for i := range all {
		all[i] = i
	}

	return all
}
