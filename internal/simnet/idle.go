package simnet

import (
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

// The polls are most of the work in a simulation of an idle network. So once nothing has happened for idleTime, they
// are idlePollInterval apart. The next block ends that at once, so it is observed as promptly as any other.
const idleTime, idlePollInterval = time.Second, time.Second

// idleness tracks since when a test has had nothing to observe.
type idleness struct {
	height uint64
	steps  int

	lastActivity, lastPoll time.Duration // in virtual time
}

// skipsPoll must be called whenever a poll is due.
func (i *idleness) skipsPoll(n *network, status *v1alpha1.PosTestStatus) bool {
	now := n.Now()

	hasChanged := n.Height() != i.height || len(status.Steps) != i.steps
	isWaiting := len(status.Steps) == 0 || n.progress != ""
	if hasChanged || isWaiting || n.isDisturbed() {
		i.height = n.Height()
		i.steps = len(status.Steps)
		i.lastActivity = now
	}

	if now-i.lastActivity > idleTime && now-i.lastPoll < idlePollInterval {
		return true
	}

	i.lastPoll = now
	return false
}

// isDisturbed reports whether the test applies a load or a fault. A late poll would prolong either.
func (n *network) isDisturbed() bool {
	for _, faults := range n.orders.Faults {
		if !faults.IsEmpty() {
			return true
		}
	}

	return n.orders.Load || len(n.orders.Stop) > 0
}
