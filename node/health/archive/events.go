package archive

// LostEvents returns the blocks whose events a deletion would destroy, although peers keep the blocks themselves.
//
// A node has the events of a block only if it has executed that block. Backfill fetches old blocks without executing them.
// So a block is in a gap if all of this holds:
//
//   - A deleted node has executed it, and should keep it: it is within keepBlocks, or the node is an archive.
//   - No peer has executed it.
//   - A peer stores it, or is fetching it. Otherwise the block itself would be lost, which PlanDeletion reports.
//
// For example, at height 6000 with keepBlocks 1000, let the node have executed all its blocks, and its peers those from 5501
// on. They have backfilled the older ones. The gap is 5001 to 5500.
//
// The last two conditions require a peer that reports backfill. So it does not matter that nodes prune or commit at different times.
//
// Waiting cannot close such a gap, because no node fetches events. Its state is therefore Absent, for which IsAwaited is false.
func LostEvents(d Deletion) (gaps Verdict) {
	d = d.observed()

	var storedByPeers, executedByPeers []Range
	for _, peer := range d.Peers {
		storedByPeers = append(storedByPeers, peer.afterBackfill(d))
		executedByPeers = append(executedByPeers, peer.mayHaveExecuted(d.Head))
	}

	for _, node := range d.Nodes {
		// A node that does not respond may have executed all its blocks, unless its last report says otherwise.
		protected := node.mayHaveExecuted(d.Head)
		protected.First = max(protected.First, d.firstKeptBy(node))

		for _, executedOnlyHere := range protected.without(executedByPeers) {
			// The second subtraction leaves the intersection of executedOnlyHere and storedByPeers.
			storedOnlyHere := executedOnlyHere.without(storedByPeers)
			keptWithoutEvents := executedOnlyHere.without(storedOnlyHere)

			for _, blocks := range keptWithoutEvents {
				gaps = append(gaps, Gap{Node: node.Name, Blocks: blocks, IsOfEvents: true, Backfill: Backfill{State: Absent}})
			}
		}
	}
	return gaps
}

// afterBackfill returns the blocks that a peer stores, or is fetching.
func (h Holder) afterBackfill(d Deletion) Range {
	blocks := h.stored(d.Head)
	if h.Backfill.State == Active {
		blocks.First = min(blocks.First, d.firstKeptBy(h))
	}
	return blocks
}

// firstKeptBy returns the oldest block that a node should keep.
func (d Deletion) firstKeptBy(h Holder) uint64 {
	if h.KeepsAllBlocks() {
		return 1
	}
	return floor(d.Head, d.KeepBlocks)
}

// mayHaveExecuted returns the stored blocks, except those that the node has reported as backfilled.
func (h Holder) mayHaveExecuted(head uint64) Range {
	blocks := h.stored(head)
	blocks.First = max(blocks.First, h.ExecutedFrom)

	return blocks
}
