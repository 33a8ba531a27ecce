package nodemonitor_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/types"
)

func TestNewBlocks(t *testing.T) {
	t.Parallel()
	n := startNetwork(t, "pool.size >= 1")
	r := newTestMonitor(t)
	r.Track(alpha, monitoredNetwork(n))
	r.awaitSnapshot("all nodes are online", hasCaughtUp(4))
	if s := r.awaitSnapshot("there are lists", hasLists); len(s.Validators.Validators) != 4 {
		t.Errorf("validators: %+v", s.Validators)
	}
	submitMint(t, n)
	r.awaitSnapshot("all nodes have the block", hasHeight(1))
}

// An idle network is polled, but no change is reported. Its snapshot shows that it is recent.
func TestIdleNetwork(t *testing.T) {
	t.Parallel()
	n := startNetwork(t, "pool.size >= 1")
	r := newTestMonitor(t)
	r.Track(alpha, monitoredNetwork(n))
	r.awaitSnapshot("all nodes are online", hasCaughtUp(4))
	r.awaitSnapshot("there are lists", hasLists)
	for len(r.changes) > 0 {
		<-r.changes
	}
	before := r.Snapshot(alpha)
	r.Track(alpha, monitoredNetwork(n)) // the same network again
	for range 3 {
		r.clock.Step(time.Minute)
		if interval := r.clock.AwaitPoll(t); interval < 4500*time.Millisecond || interval > 5500*time.Millisecond {
			t.Errorf("the poll interval is %v, want about 5s", interval)
		}
	}
	if len(r.changes) != 0 || !r.Snapshot(alpha).Time.After(before.Time) {
		t.Errorf("%d changes; before %+v, now %+v", len(r.changes), before, r.Snapshot(alpha))
	}
	submitMint(t, n)
	if changed := <-r.changes; changed != alpha {
		t.Errorf("%v changed, want %v", changed, alpha)
	}
}

// An idle chain has no block whose report would carry the news.
func TestLackOfSpaceIsAChange(t *testing.T) {
	t.Parallel()

	n := startNetwork(t, "pool.size >= 1")
	r := newTestMonitor(t)
	r.Track(alpha, monitoredNetwork(n))
	r.awaitSnapshot("all nodes are online", hasCaughtUp(4))
	r.awaitSnapshot("there are lists", hasLists)
	for len(r.changes) > 0 {
		<-r.changes
	}

	inprocess.LimitStorage(inprocess.SizeWithoutRecords, n.Nodes[0])
	r.clock.Step(time.Minute)
	r.clock.AwaitPoll(t)

	if status := r.Snapshot(alpha).Nodes[0].Status; len(r.changes) == 0 || !status.RejectsRecords {
		t.Errorf("%d changes, and the status %+v", len(r.changes), status)
	}
}

func TestStakeSync(t *testing.T) {
	t.Parallel()
	n := startNetwork(t, "pool.size >= 1")
	r := newTestMonitor(t)
	w := monitoredNetwork(n)
	r.Track(alpha, w)
	r.awaitSnapshot("all nodes are online", hasCaughtUp(4))
	bob := n.Design.Keys["bob"]
	change := func(old, stake uint64) []topology.StakeChange {
		return []topology.StakeChange{{Name: "bob", Key: bob.Sign.Public(), VRFKey: bob.VRF.Public(), OldStake: old, Stake: stake}}
	}
	w.StakeChanges = change(27, 26)
	r.Track(alpha, w)
	if s := r.awaitSnapshot("the stake of bob changes", hasStake("bob", 26)); len(s.StakeSync.Rejected) > 0 || s.StakeSyncError != "" {
		t.Errorf("%+v, %s", s.StakeSync, s.StakeSyncError)
	}
	w.StakeChanges, w.Authority = change(26, 20), types.GenerateKey()
	r.Track(alpha, w)
	r.awaitSnapshot("the wrong key is reported", func(s *nodemonitor.Snapshot) error {
		if !strings.HasPrefix(s.StakeSyncError, "pool[0].") {
			return errors.New(s.StakeSyncError)
		}
		return nil
	})
	w.StakeChanges, w.Authority = change(27, 10), n.Design.Authority
	r.Track(alpha, w)
	r.awaitSnapshot("there is no error", hasNoStakeSync)
	if err := hasStake("bob", 26)(r.Snapshot(alpha)); err != nil {
		t.Errorf("an obsolete change was submitted: %v", err)
	}
	w.StakeChanges = change(26, 20)
	r.Track(alpha, w)
	r.awaitSnapshot("the stake of bob changes again", hasStake("bob", 20))
	w.StakeChanges = nil
	r.Track(alpha, w)
	r.awaitSnapshot("no change is pending", hasNoStakeSync)
}

func hasNoStakeSync(s *nodemonitor.Snapshot) error {
	if s.StakeSyncError != "" || len(s.StakeSync.Pending) > 0 {
		return fmt.Errorf("%+v, %s", s.StakeSync, s.StakeSyncError)
	}
	return nil
}

func hasStake(name string, want uint64) func(*nodemonitor.Snapshot) error {
	return func(s *nodemonitor.Snapshot) error {
		if err := hasLists(s); err != nil {
			return err
		}
		for _, v := range s.Validators.Validators {
			if v.Name == name && v.Stake == want {
				return nil
			}
		}
		return fmt.Errorf("%+v (%+v, %s)", s.Validators.Validators, s.StakeSync, s.StakeSyncError)
	}
}

// A stopped monitor ignores calls, so that a reconcile can finish during the shutdown.
func TestTrackAfterStop(t *testing.T) {
	t.Parallel()
	m := nodemonitor.NewMonitor(nodemonitor.Timing{})
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	if err := m.Start(ctx); err != nil {
		t.Fatal(err)
	}
	m.Track(alpha, nodemonitor.Network{})
	m.Forget(alpha)
	if s := m.Snapshot(alpha); s != nil {
		t.Errorf("there is a snapshot: %+v", s)
	}
}
