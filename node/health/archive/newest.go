package archive

import "time"

// HeadWatch lets a deletion wait until a peer has the newest block that its nodes had at first. The zero value is ready
// for use. A caller without memory can set the fields.
//
// PlanDeletion allows the peers a lag, because a quorum that has signed a block commits it in any case. But if the stakes
// have just changed, the peers are a quorum only of the later blocks, and the nodes may have decided the earlier ones alone.
type HeadWatch struct {
	Since  time.Time // of the first update; zero before it
	Height uint64    // that a peer must reach
}

// Update returns the blocks up to that height which no peer has. They are awaited for StallTimeout, which outlasts each
// delay of a fault. After that, their node is probably on a fork, whose blocks no peer accepts.
func (w *HeadWatch) Update(d Deletion, now time.Time) (gaps Verdict) {
	var height uint64
	for _, node := range d.Nodes {
		height = max(height, node.stored(d.Head).Last)
	}

	if w.Since.IsZero() {
		*w = HeadWatch{Since: now, Height: height}
	}
	w.Height = min(w.Height, height) // the chain can begin afresh

	if len(responding(d.Peers)) == 0 { // PlanDeletion then finds all blocks
		return nil
	}

	for _, node := range d.Nodes {
		blocks := Range{greatestHeight(d.Peers) + 1, min(w.Height, node.stored(d.Head).Last)}
		if blocks.size() > 0 {
			isStalled := now.Sub(w.Since) >= StallTimeout
			gaps = append(gaps, Gap{Node: node.Name, Blocks: blocks, IsNewest: true, Backfill: Backfill{State: Idle}, IsStalled: isStalled})
		}
	}
	return gaps
}

func greatestHeight(holders []Holder) (height uint64) {
	for _, h := range responding(holders) {
		height = max(height, h.Status.Height)
	}
	return height
}
