package conditions

import "time"

// propagationTimeout is how long other nodes may take to get a block that one node reports. A node
// that is behind for longer reports that it is not ready.
const propagationTimeout = 15 * time.Second

// NodeHistory remembers previous states of one node. The zero value is ready for use.
type NodeHistory struct {
	workingSince   time.Time
	advancedAt     time.Time
	height         uint64 // last reported
	claimedHeight  uint64 // reported at claimedAt
	claimedAt      time.Time
	previousHeight uint64 // reported at least propagationTimeout before claimedAt
}

// Record adds a state, and sets its fields WorkingSince, ClaimedHeight and AdvancedAt.
func (h *NodeHistory) Record(n *Node, now time.Time) {
	if n.Status != nil && !n.Status.Ready && n.Status.Height > h.height {
		h.advancedAt = now
	}
	n.AdvancedAt = h.advancedAt

	if n.Status == nil {
		h.workingSince = time.Time{}
		n.WorkingSince, n.ClaimedHeight = time.Time{}, 0
		return
	}
	height := n.Status.Height
	switch {
	case !isWorkingOnBlock(n.Status.Step):
		h.workingSince = time.Time{}
	case h.workingSince.IsZero() || height != h.height:
		h.workingSince = now
	}
	switch {
	case height < h.height: // the node lost its disk, or reported a false height before
		h.previousHeight, h.claimedHeight, h.claimedAt = 0, height, now
	case now.Sub(h.claimedAt) >= propagationTimeout:
		h.previousHeight, h.claimedHeight, h.claimedAt = h.claimedHeight, height, now
	}
	h.height = height
	n.WorkingSince, n.ClaimedHeight = h.workingSince, h.previousHeight
}

// isWorkingOnBlock reports whether a block is in progress: the node waits neither for the next
// block time nor for its builder rule.
func isWorkingOnBlock(step string) bool { return step != "" && step != "wait" && step != "idle" }
