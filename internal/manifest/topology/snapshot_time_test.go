package topology_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

func TestSnapshotFromTheFuture(t *testing.T) {
	const now = types.Time(1000 * time.Hour)

	for _, ahead := range []time.Duration{-time.Hour, 0, time.Second, time.Minute, time.Hour} {
		// The time of the snapshot is rounded up, and that of the host is not.
		in := topology.Input{Time: now - 1, Snapshot: &genesis.Snapshot{Origin: genesis.Origin{Time: now.Add(ahead)}}}

		got, err := topology.SnapshotLead(in), topology.CheckSnapshotTime(in)
		if got != max(0, ahead) || (err != nil) != (ahead > time.Minute) {
			t.Errorf("a snapshot that is %v ahead has the lead %v: %v", ahead, got, err)
		}
	}
}
