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

	for ahead, want := range map[time.Duration]time.Duration{-time.Hour: 0, time.Minute: 0, time.Hour: time.Hour} {
		in := topology.Input{Time: now, Snapshot: &genesis.Snapshot{Origin: genesis.Origin{Time: now.Add(ahead)}}}

		if got, err := topology.SnapshotLead(in), topology.CheckSnapshotTime(in); got != want || (err == nil) != (want == 0) {
			t.Errorf("a snapshot that is %v ahead has the lead %v: %v", ahead, got, err)
		}
	}
}
