package peers

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/types"
)

func key(i byte) types.PublicKey { return types.PublicKey{i} }

func TestConnectedPeers(t *testing.T) {
	tracker := NewTracker(clock.System{})
	for _, i := range []byte{3, 1, 2} {
		tracker.Connect(key(i))
	}
	tracker.Report(key(2), &Status{Height: 7, Earliest: 3, Snapshot: 5})
	tracker.Report(key(4), &Status{Height: 9}) // a message may arrive before the connection is reported
	tracker.Disconnect(key(3))
	list := tracker.Connected()
	if len(list) != 2 || list[0].Key != key(1) || list[1].Key != key(2) {
		t.Fatalf("the connected peers are %+v", list)
	}
	if p := list[1]; !p.Reported || p.Height != 7 || p.Earliest != 3 || p.Snapshot != 5 || list[0].Reported {
		t.Errorf("the connected peers are %+v", list)
	}
	tracker.Disconnect(key(2))
	if p := tracker.Get(key(2)); p.Connected || !p.Reported || p.Height+p.Earliest+p.Snapshot != 0 {
		t.Errorf("after the connection was lost: %+v", p)
	}
}

func TestRaiseHeight(t *testing.T) {
	tracker := NewTracker(clock.System{})
	for _, c := range []struct {
		height uint64
		raised bool
	}{{5, true}, {5, false}, {4, false}, {6, true}} {
		if raised := tracker.RaiseHeight(key(1), c.height); raised != c.raised {
			t.Errorf("height %d: %v", c.height, raised)
		}
	}
	if p := tracker.Get(key(1)); p.Height != 6 || p.Reported {
		t.Errorf("the peer is %+v", p)
	}
}

func TestHeights(t *testing.T) {
	validators, err := types.NewValidatorSet([]types.Validator{
		{Name: "a", Key: key(1), VRFKey: key(11), Stake: 30}, {Name: "b", Key: key(2), VRFKey: key(12), Stake: 30},
		{Name: "c", Key: key(3), VRFKey: key(13), Stake: 40},
	})
	if err != nil {
		t.Fatal(err)
	}
	const head = 10
	for name, c := range map[string]struct {
		heights map[byte]uint64 // of the peers; peer 4 is no validator
		failed  byte
		want    Heights
	}{
		"no peers":           {want: Heights{head, head}},
		"behind":             {heights: map[byte]uint64{1: 3, 3: 9}, want: Heights{head, head}},
		"less than a third":  {heights: map[byte]uint64{1: 20}, want: Heights{20, head}},
		"no stake":           {heights: map[byte]uint64{4: 20}, want: Heights{20, head}},
		"more than a third":  {heights: map[byte]uint64{3: 20}, want: Heights{20, 20}},
		"two peers":          {heights: map[byte]uint64{1: 30, 2: 20, 3: 15}, want: Heights{30, 20}},
		"failed to deliver":  {heights: map[byte]uint64{1: 30, 3: 15}, failed: 1, want: Heights{15, 15}},
		"confirmed, however": {heights: map[byte]uint64{3: 20}, failed: 3, want: Heights{20, 20}},
	} {
		t.Run(name, func(t *testing.T) {
			tracker := NewTracker(clock.System{})
			for i, height := range c.heights {
				tracker.Connect(key(i))
				tracker.Report(key(i), &Status{Height: height})
			}
			if c.failed != 0 {
				tracker.BlocksFailed(key(c.failed))
			}
			tracker.Report(key(5), &Status{Height: 99}) // not connected
			if got := tracker.Heights(head, validators); got != c.want {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
		})
	}
}

func TestBlockFailures(t *testing.T) {
	tracker := NewTracker(clock.System{})
	failed := func() bool { return !tracker.Get(key(1)).BlocksFailedAt.IsZero() }
	tracker.BlocksFailed(key(1))
	if tracker.ClearBlockFailures(5); !failed() {
		t.Error("a failure is forgotten although the peer has not reported its height")
	}
	tracker.Report(key(1), &Status{Height: 6})
	if tracker.ClearBlockFailures(5); !failed() {
		t.Error("a failure is forgotten although the peer still announces more blocks")
	}
	if tracker.ClearBlockFailures(6); failed() {
		t.Error("a failure is not forgotten although the peer announces no more blocks")
	}
	tracker.BlocksFailed(key(1))
	if tracker.BlocksDelivered(key(1)); failed() {
		t.Error("a failure is not forgotten although the peer delivered blocks")
	}
}

func TestSnapshotBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := NewTracker(clock.System{})
		check := func(delay time.Duration) {
			t.Helper()
			if got := time.Until(tracker.Get(key(1)).SnapshotRetryAt); got != delay {
				t.Errorf("the delay is %v, want %v", got, delay)
			}
		}
		for _, delay := range []time.Duration{time.Minute, 2 * time.Minute, 4 * time.Minute} {
			tracker.SnapshotFailed(key(1))
			check(delay)
			tracker.NoSnapshot(key(1)) // not a failure
			check(noSnapshotDelay)
		}
		for range 5 {
			tracker.SnapshotFailed(key(1))
		}
		check(maxSnapshotBackoff)
		tracker.ResetSnapshotBackoff()
		tracker.SnapshotFailed(key(1))
		check(minSnapshotBackoff)
	})
}

func TestIgnoreGossip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := NewTracker(clock.System{})
		if tracker.IsGossipIgnored(key(1)) {
			t.Error("gossip is ignored without a reason")
		}
		tracker.IgnoreGossip(key(1))
		tracker.Disconnect(key(1))
		if !tracker.IsGossipIgnored(key(1)) {
			t.Error("the peer can avoid it with a new connection")
		}
		time.Sleep(gossipIgnoreDuration)
		if tracker.IsGossipIgnored(key(1)) {
			t.Errorf("gossip is ignored after %v", gossipIgnoreDuration)
		}
	})
}

func TestGossipIsIgnoredForEachPeerSeparately(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := NewTracker(clock.System{})
		check := func(moment string, want [2]bool) {
			t.Helper()
			if got := [2]bool{tracker.IsGossipIgnored(key(1)), tracker.IsGossipIgnored(key(2))}; got != want {
				t.Errorf("%s: got %v, want %v", moment, got, want)
			}
		}

		tracker.IgnoreGossip(key(1))
		time.Sleep(gossipIgnoreDuration / 2)
		check("in the first period", [2]bool{true, false})

		tracker.IgnoreGossip(key(2))
		check("in both periods", [2]bool{true, true})

		time.Sleep(gossipIgnoreDuration / 2)
		check("in the second period", [2]bool{false, true})
	})
}
