package archive

// LostEvents returns the blocks that outlast a deletion, but without their events. It looks at those within keepBlocks, and
// at all blocks of an archive. Backfill restores no events, so no such gap is awaited: the caller names it, and proceeds.
//
// For example, at height 6000 with keepBlocks 1000, let the node have executed all its blocks, and its peers those from 5501
// on. They have backfilled the older ones. The gap is 5001 to 5500.
//
// Blocks that no peer stores are left to PlanDeletion. So a gap needs a peer that reports backfilled blocks, and it does not
// matter that nodes prune or commit at different times.
func LostEvents(d Deletion) (gaps Verdict) {
	d = d.observed()

	var stored, executed []Range
	for _, peer := range d.Peers {
		stored = append(stored, peer.stored(d.Head))
		executed = append(executed, peer.mayHaveExecuted(d.Head))
	}

	for _, node := range d.Nodes {
		// A node that does not respond may have executed all its blocks, unless its last report says otherwise.
		if node.Status != nil && !node.reportsExecution() {
			continue
		}

		protected := node.mayHaveExecuted(d.Head)
		if !node.KeepsAllBlocks() {
			protected.First = max(protected.First, floor(d.Head, d.KeepBlocks))
		}

		for _, lastCopy := range protected.without(executed) {
			withoutPeer := lastCopy.without(stored)
			for _, blocks := range lastCopy.without(withoutPeer) {
				gaps = append(gaps, Gap{Node: node.Name, Blocks: blocks, IsOfEvents: true, Backfill: Backfill{State: Absent}})
			}
		}
	}
	return gaps
}

// reportsExecution reports whether ExecutedFrom is known. Heights begin at 1.
func (h Holder) reportsExecution() bool { return h.ExecutedFrom > 0 }

// mayHaveExecuted returns the stored blocks, except those that the node has reported as backfilled.
func (h Holder) mayHaveExecuted(head uint64) Range {
	blocks := h.stored(head)
	blocks.First = max(blocks.First, h.ExecutedFrom)

	return blocks
}
