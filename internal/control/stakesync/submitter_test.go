package stakesync

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// testSyncer is a syncer for a network with the validator alice.
type testSyncer struct {
	*Submitter
	t       *testing.T
	network *inprocess.Network
	client  *client.Client
	keys    map[string]config.Keys
}

func newTestSyncer(t *testing.T, rule string) *testSyncer {
	t.Helper()
	d, err := topologytest.Sample("quickstart")
	if err != nil {
		t.Fatal(err)
	}
	d.Spec.Validators = d.Spec.Validators[:1]
	d.Spec.Builder.When = rule
	d.Spec.Builder.Interval.Duration = 20 * time.Millisecond
	d.Spec.Consensus.MinBlockInterval.Duration = 0
	n := inprocess.Start(t, d, 0)
	s := NewSubmitter(d.Authority, n.Genesis.Network())
	s.retryDelay = 0
	return &testSyncer{Submitter: s, t: t, network: n, client: n.Nodes[0].Dial(), keys: map[string]config.Keys{"alice": d.Keys["alice"]}}
}

// stakeChange creates keys for a new validator.
func (r *testSyncer) stakeChange(name string, old, stake uint64) topology.StakeChange {
	k, ok := r.keys[name]
	if !ok {
		k = topologytest.NewKeys()
		r.keys[name] = k
	}
	return topology.StakeChange{Name: name, Key: k.Sign.Public(), VRFKey: k.VRF.Public(), OldStake: old, Stake: stake}
}

func (r *testSyncer) step(changes ...topology.StakeChange) (stakeplan.Submissions, error) {
	current := func(chain stakeplan.Chain) []topology.StakeChange { return chain.Current(changes) }
	return r.Step(r.t.Context(), r.client, time.Now(), current)
}

// awaitProgress repeats steps until check accepts their progress.
func (r *testSyncer) awaitProgress(what string, check func(stakeplan.Submissions) bool, changes ...topology.StakeChange) {
	r.t.Helper()
	await.NoError(r.t, what, func() error {
		p, err := r.step(changes...)
		if err != nil {
			return err
		}
		if !check(p) {
			return fmt.Errorf("progress: %+v", p)
		}
		return nil
	})
}

func (r *testSyncer) chainStakes() string {
	r.t.Helper()
	v, err := r.client.Validators(context.Background(), 0)
	if err != nil {
		r.t.Fatal(err)
	}
	stakes := map[string]uint64{}
	for _, one := range v.Validators {
		if one.Stake > 0 {
			stakes[one.Name] = one.Stake
		}
	}
	return fmt.Sprint(stakes)
}

func allCommitted(n int) func(stakeplan.Submissions) bool {
	return func(p stakeplan.Submissions) bool {
		return len(p.Committed) == n && len(p.Pending)+len(p.Rejected) == 0
	}
}

func pendingCount(n int) func(stakeplan.Submissions) bool {
	return func(p stakeplan.Submissions) bool { return len(p.Pending) == n }
}

// Nothing is submitted until the previous batch is committed.
func TestOneBatchAtATime(t *testing.T) {
	r := newTestSyncer(t, "pool.size >= 2")
	first := r.stakeChange("alice", 30, 31)
	r.awaitProgress("the first is sent", pendingCount(1), first)
	id := r.batch[0].record.ID()
	r.awaitProgress("the first waits for a block", pendingCount(1), r.stakeChange("alice", 30, 40))
	if r.batch[0].record.ID() != id {
		t.Error("another record was submitted while the first one was pending")
	}
	filler := client.Mint(types.KeyedAccount(r.keys["alice"].Sign.Public()), 1)
	if err := r.client.Merge(t.Context(), filler); err != nil {
		t.Fatal(err)
	}
	r.awaitProgress("the first is in a block", allCommitted(1))
	r.awaitProgress("two more", allCommitted(2), r.stakeChange("alice", 31, 40), r.stakeChange("bob", 0, 5))
	if got := r.chainStakes(); got != "map[alice:40 bob:5]" {
		t.Errorf("the stakes are %s", got)
	}
}

func TestRejectedChange(t *testing.T) {
	r := newTestSyncer(t, "pool.size >= 1")
	r.retryDelay = time.Hour
	duplicate := r.stakeChange("bob", 0, 5)
	duplicate.Name = "alice"
	r.awaitProgress("a duplicate name is rejected", func(p stakeplan.Submissions) bool { return len(p.Rejected) == 1 }, duplicate)
	p, err := r.step(duplicate)
	want := `the chain rejected the stake change of alice: name is "alice": `
	if err != nil || len(p.Rejected) != 1 || !strings.HasPrefix(p.Rejected[0].Error(), want) {
		t.Errorf("%+v, %v", p, err)
	}
	if s, err := r.client.Status(t.Context()); err != nil || s.PoolSize != 0 {
		t.Errorf("the change was submitted again at once: %d records are in the pool (%v)", s.PoolSize, err)
	}
}

// A duplicate of a removal would be rejected, and leave the records after it in the pool.
func TestRecordsOfAnEarlierProcess(t *testing.T) {
	r := newTestSyncer(t, "pool.size >= 2")
	r.awaitProgress("alice and bob", allCommitted(2), r.stakeChange("alice", 30, 40), r.stakeChange("bob", 0, 5))
	leave := r.stakeChange("bob", 5, 0)
	r.awaitProgress("sent", pendingCount(1), leave)

	r.Submitter = NewSubmitter(r.network.Design.Authority, r.network.Genesis.Network())
	if p, err := r.step(leave, r.stakeChange("alice", 40, 41)); err != nil || len(p.Pending) > 0 {
		t.Fatalf("%+v, %v", p, err)
	}

	if err := r.client.Merge(t.Context(), client.Mint(types.KeyedAccount(leave.Key), 1)); err != nil {
		t.Fatal(err)
	}
	r.awaitProgress("only the raise is sent", pendingCount(1), leave, r.stakeChange("alice", 40, 41))
	if got := r.chainStakes(); got != "map[alice:40]" {
		t.Errorf("the stakes are %s", got)
	}
}

func TestRevertedChangeIsNotResubmitted(t *testing.T) {
	r := newTestSyncer(t, "pool.size >= 2")
	r.awaitProgress("sent", pendingCount(1), r.stakeChange("alice", 30, 31))

	alice := r.network.Nodes[0]
	alice.Stop()
	alice.Start()
	r.client = alice.Dial()

	r.awaitProgress("the change is forgotten", pendingCount(0))
	if s, err := r.client.Status(t.Context()); err != nil || s.PoolSize != 0 {
		t.Errorf("%d records are in the pool (%v)", s.PoolSize, err)
	}
}

// Records that wait for the nonce of a dropped one are committed eventually.
func TestNonceGapAfterRejection(t *testing.T) {
	r := newTestSyncer(t, "pool.size >= 1")
	duplicate := r.stakeChange("bob", 0, 5)
	duplicate.Name = "alice"
	carol := r.stakeChange("carol", 0, 7)
	r.retryDelay = time.Hour
	hasGap := func(p stakeplan.Submissions) bool { return len(p.Rejected) == 1 && len(p.Pending) == 1 }
	r.awaitProgress("carol waits behind bob", hasGap, duplicate, carol)
	r.retryDelay, r.retryAt = 0, time.Time{}
	await.NoError(t, "carol has joined", func() error {
		_, err := r.step(carol)
		if got := r.chainStakes(); err != nil || got != "map[alice:30 carol:7]" {
			return fmt.Errorf("the stakes are %s (%w)", got, err)
		}
		return nil
	})
	r.awaitProgress("another change is committed", allCommitted(1), r.stakeChange("alice", 30, 40))
}

func TestResubmitAfterPoolLoss(t *testing.T) {
	r := newTestSyncer(t, "pool.size >= 3")
	alice := r.network.Nodes[0]
	changes := []topology.StakeChange{r.stakeChange("alice", 30, 31), r.stakeChange("bob", 0, 5)}
	r.awaitProgress("sent", pendingCount(2), changes...)
	id := r.batch[0].record.ID()
	alice.Stop()
	if _, err := r.step(changes...); err == nil || !strings.Contains(err.Error(), "connection") {
		t.Errorf("without a node: %v", err)
	}
	alice.Config.Builder.When = "pool.size >= 2"
	alice.Start()
	r.client = alice.Dial()
	r.awaitProgress("both are in a block", allCommitted(2), changes...)
	if status, err := r.client.Record(t.Context(), id); err != nil || status.State != message.Committed {
		t.Errorf("the first record is %+v (%v)", status, err)
	}
}

func TestWrongAuthorityKey(t *testing.T) {
	r := newTestSyncer(t, "pool.size >= 1")
	r.Submitter = NewSubmitter(types.GenerateKey(), r.network.Genesis.Network())
	p, err := r.step(r.stakeChange("bob", 0, 5))
	var refused *client.Error
	if !errors.As(err, &refused) || refused.Status != message.StatusBadRequest ||
		!strings.HasPrefix(err.Error(), "submit stake changes: pool[0].signature") {
		t.Errorf("%+v, %v", p, err)
	}
	if len(p.Pending) != 0 {
		t.Errorf("a refused change is pending: %+v", p)
	}
}
