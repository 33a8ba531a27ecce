package topology

import (
	"fmt"
	"time"
)

// ToleratedLead is how far a snapshot may be ahead of nodes that cannot advance their time, because clocks differ.
// The time of the new chain stands still for so long.
const ToleratedLead = time.Minute

// SnapshotLead returns how far the snapshot of a new network is in the future, as after posnet mine --advance.
// The times of snapshots are rounded up, which alone is no lead.
func SnapshotLead(in Input) time.Duration {
	if in.Snapshot == nil {
		return 0
	}
	return max(0, in.Snapshot.Origin.Time.Sub(in.Time.RoundUp()))
}

// CheckSnapshotTime is for nodes that cannot advance their time. It returns an error if their chain would begin in the future.
func CheckSnapshotTime(in Input) error {
	if SnapshotLead(in) <= ToleratedLead {
		return nil
	}

	return fmt.Errorf("the snapshot is from %s, which is in the future, and only posnet up can advance the time of a chain: "+
		"use a snapshot from before posnet mine --advance", in.Snapshot.Origin.Time.Std().UTC().Format(time.RFC3339))
}
