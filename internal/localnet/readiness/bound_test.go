package readiness

import (
	"testing"

	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
)

// The other nodes are a quorum, so the wait must not end before they vote.
func TestBoundExcusesOnlyItsOwnHalt(t *testing.T) {
	n := newNetwork()
	n.targets[bob].StorageSize = 100
	n.status(bob).Disk, n.status(bob).VolumeFull, n.status(bob).Ready = message.Disk{Bound: 100, Bounded: true}, true, false
	n.Nodes[bob].Standing = liveness.Standing{State: liveness.Behind}
	n.Nodes[carol].Standing = liveness.Standing{State: liveness.Behind}

	if got, _ := NewWait("").Check(n.targets, n.Snapshot, start); got != Pending {
		t.Errorf("got the state %d", got)
	}
}

func TestWaitsAndStorageSize(t *testing.T) {
	for name, c := range map[string]struct {
		full []int
		disk message.Disk
		want State
	}{
		"one node is at its bound":       {[]int{bob}, message.Disk{Bound: 100, Bounded: true}, Ready},
		"a quorum is at its bound":       {[]int{alice, bob, carol}, message.Disk{Bound: 100, Bounded: true}, Ready},
		"a node still has its old bound": {[]int{bob}, message.Disk{Bound: 50, Bounded: true}, Pending},
		"the disk is full":               {[]int{bob}, message.Disk{Bound: 100}, Ready},
	} {
		n := newNetwork()
		for _, i := range c.full {
			n.targets[i].StorageSize = 100
			n.status(i).Disk, n.status(i).VolumeFull, n.status(i).Ready = c.disk, true, false
			n.Nodes[i].Standing = liveness.Standing{State: liveness.Behind}
		}

		for _, w := range []*Wait{NewWait(""), NewWait("bob"), NewEditWait(), NewCheckpointWait()} {
			if got, reason := w.Check(n.targets, n.Snapshot, start); got != c.want {
				t.Errorf("%s: the wait %+v has the state %d (%v), want %d", name, w, got, reason, c.want)
			}
		}
	}
}
