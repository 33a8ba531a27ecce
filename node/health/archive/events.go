package archive

// LostEvents returns the blocks that outlast a deletion, but without their events. It looks at those within keepBlocks, and
// at all blocks of an archive. Backfill restores no events, so no such gap is awaited.
//
// For example, at height 6000 with keepBlocks 1000, let the node have executed all its blocks, and its peers those from 5501
// on. They have backfilled the older ones. The gap is 5001 to 5500.
//
// Blocks that no peer stores or fetches are left to PlanDeletion. So a gap needs a peer that reports backfill, and it does
// not matter that nodes prune or commit at different times.
func LostEvents(d Deletion) (gaps Verdict) {
	d = d.observed()

	var stored, executed []Range
	for _, peer := range d.Peers {
		stored = append(stored, peer.afterBackfill(d))
		executed = append(executed, peer.mayHaveExecuted(d.Head))
	}

	for _, node := range d.Nodes {
		// A node that does not respond may have executed all its blocks, unless its last report says otherwise.
		protected := node.mayHaveExecuted(d.Head)
		protected.First = max(protected.First, d.firstKeptBy(node))

		for _, lastCopy := range protected.without(executed) {
			withoutPeer := lastCopy.without(stored)
			for _, blocks := range lastCopy.without(withoutPeer) {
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
