package archive

import (
	"fmt"
	"time"
)

// HeadWatch lets a deletion wait until a peer has the newest block that its nodes had at first. The zero value is ready.
//
// PlanDeletion allows the peers a lag, because a quorum that has signed a block commits it in any case. But if the stakes
// have just changed, the peers are a quorum only of the later blocks, and the nodes may have decided the earlier ones alone.
type HeadWatch struct {
	hasBegun bool
	since    time.Time
	height   uint64
}

// Update returns what the deletion waits for; empty: nothing. The wait ends after StallTimeout, which outlasts each delay
// of a fault: the nodes are then on a chain that their peers do not accept.
func (w *HeadWatch) Update(d Deletion, now time.Time) (waiting string) {
	height := greatestHeight(d.Nodes)
	if !w.hasBegun {
		*w = HeadWatch{hasBegun: true, since: now, height: height}
	}
	w.height = min(w.height, height) // the chain can begin afresh

	peersLag := len(responding(d.Peers)) > 0 && greatestHeight(d.Peers) < w.height
	if peersLag && now.Sub(w.since) < StallTimeout {
		return fmt.Sprintf("waiting until another node has block %d", w.height)
	}
	return ""
}

func greatestHeight(holders []Holder) (height uint64) {
	for _, h := range responding(holders) {
		height = max(height, h.Status.Height)
	}
	return height
}
