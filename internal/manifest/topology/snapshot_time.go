package topology

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/node/types"
)

// ToleratedLead is how far a snapshot may be ahead of nodes that cannot advance their time, because clocks differ.
// The time of the new chain stands still until their clocks reach its genesis.
const ToleratedLead = time.Minute

// replayMargin is the shortest time after a block that none of its unsigned records can have. It exceeds
// ledger.UnsignedMaxLead by one step of a record's time. The operator must not link that package, so a test compares the two.
const replayMargin = 10*time.Second + time.Microsecond

// SnapshotLead returns how far the snapshot of a new network is in the future, as after posnet mine --advance.
// The times of snapshots are rounded up, which alone is no lead.
func SnapshotLead(in Input) time.Duration {
	if in.Snapshot == nil {
		return 0
	}
	return max(0, in.Snapshot.Origin.Time.Sub(in.Time.RoundUp()))
}

// GenesisLead returns how far the genesis of a new network is in the future.
func GenesisLead(in Input) time.Duration { return genesisTime(in).Sub(in.Time.RoundUp()) }

// genesisTime returns the time before which a chain rejects unsigned records. They do not name their network, so only
// this time keeps those of a snapshot from paying again.
//
// A mint can be ten seconds ahead of its block. The host's clock soon passes those of an ordinary snapshot. But a snapshot
// from the future stays ahead of it, so its chain begins after the latest time that such a mint can have.
func genesisTime(in Input) types.Time {
	switch {
	case in.Existing != nil:
		return in.Time
	case SnapshotLead(in) > 0:
		return in.Snapshot.Origin.Time.RoundUp().Add(replayMargin)
	default:
		return in.Time.RoundUp()
	}
}

// CheckSnapshotTime is for nodes that cannot advance their time. It returns an error if their chain would begin in the future.
func CheckSnapshotTime(in Input) error {
	if SnapshotLead(in) <= ToleratedLead {
		return nil
	}

	return fmt.Errorf("the snapshot is from %s, which is in the future, and only posnet up can advance the time of a chain: "+
		"use a snapshot from before posnet mine --advance", in.Snapshot.Origin.Time.Std().UTC().Format(time.RFC3339))
}
