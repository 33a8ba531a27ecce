package archive

import (
	"fmt"
	"time"
)

// HeadWatch lets a deletion wait until a peer has the newest block that its nodes had at first. The zero value is ready
// for use. A caller without memory can set the fields.
//
// PlanDeletion allows the peers a lag, because a quorum that has signed a block commits it in any case. But if the stakes
// have just changed, the peers are a quorum only of the later blocks, and the nodes may have decided the earlier ones alone.
type HeadWatch struct {
	Since  time.Time // of the first update; zero before it
	Height uint64    // that a peer must reach
}

// Update returns what the deletion waits for; empty: nothing. The wait ends after StallTimeout, which outlasts each delay
// of a fault: the nodes are then taken to be on a fork, whose blocks no peer accepts.
func (w *HeadWatch) Update(d Deletion, now time.Time) (waiting string) {
	var height uint64
	for _, node := range d.Nodes {
		height = max(height, node.stored(d.Head).Last)
	}

	if w.Since.IsZero() {
		*w = HeadWatch{Since: now, Height: height}
	}
	w.Height = min(w.Height, height) // the chain can begin afresh

	peersLag := len(responding(d.Peers)) > 0 && greatestHeight(d.Peers) < w.Height
	if peersLag && now.Sub(w.Since) < StallTimeout {
		return fmt.Sprintf("waiting until another node has block %d", w.Height)
	}
	return ""
}

func greatestHeight(holders []Holder) (height uint64) {
	for _, h := range responding(holders) {
		height = max(height, h.Status.Height)
	}
	return height
}
