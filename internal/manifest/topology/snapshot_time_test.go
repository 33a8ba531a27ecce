package topology_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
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

// The ledger rejects only the unsigned records that are older than the genesis.
func TestChainBeginsAfterAllMintsOfAFutureSnapshot(t *testing.T) {
	in := input(spec(func(*v1alpha1.PosNetworkSpec) {}))
	saved := in.Time.RoundUp().Add(time.Hour)
	in.Snapshot = &genesis.Snapshot{Origin: genesis.Origin{Name: "original", Time: saved}}

	topo, err := topology.New(in)
	if err != nil {
		t.Fatal(err)
	}

	g := topo.Genesis
	if latestMint := saved.Add(ledger.UnsignedMaxLead); g.Time <= latestMint {
		t.Errorf("the chain begins at %s, but the snapshot can contain a mint of %s", g.Time, latestMint)
	}
	if lead := topology.GenesisLead(in); in.Time.RoundUp().Add(lead) != g.Time {
		t.Errorf("at %s, a genesis of %s has the lead %v", in.Time, g.Time, lead)
	}

	// Earlier releases began such a chain at the time of its snapshot.
	g.Time = saved
	in.Existing, in.Time = g, saved
	if topo, err = topology.New(in); err != nil || topo.Genesis.Time != saved {
		t.Errorf("an existing genesis of %s has changed: %v", saved, err)
	}
}
