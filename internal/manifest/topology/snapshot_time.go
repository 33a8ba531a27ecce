package topology

import (
	"fmt"
	"time"
)

// toleratedLead is how far the clock of a snapshot's host may be ahead. The time of the new chain stands still for so long.
const toleratedLead = time.Minute

// SnapshotLead returns how far the snapshot of a new network is in the future, as after posnet mine --advance.
// It is 0 if different clocks explain that.
func SnapshotLead(in Input) time.Duration {
	if in.Snapshot == nil {
		return 0
	}
	if lead := in.Snapshot.Origin.Time.Sub(in.Time); lead > toleratedLead {
		return lead
	}
	return 0
}

// CheckSnapshotTime is for nodes that cannot advance their time. It returns an error if their chain would begin in the future.
func CheckSnapshotTime(in Input) error {
	if SnapshotLead(in) == 0 {
		return nil
	}

	return fmt.Errorf("the snapshot is from %s, which is in the future, and only posnet up can advance the time of a chain: "+
		"use a snapshot from before posnet mine --advance", in.Snapshot.Origin.Time.Std().UTC().Format(time.RFC3339))
}
