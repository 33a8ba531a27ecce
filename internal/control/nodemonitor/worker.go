package nodemonitor

import (
	"context"
	"math/rand/v2"
	"time"

	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/control/stakesync"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/node/types"
)

const (
	// pollInterval between two polls of a network. Two hundred networks of four nodes cause
	// about 200 requests per second.
	pollInterval = 5 * time.Second
	// fastPollInterval applies while stakes change or a test runs, and for fastPollDuration after a node
	// went offline or was added: most of them catch up soon.
	fastPollInterval, fastPollDuration = time.Second, time.Minute
	// minPollInterval applies to polls after a change or a lost connection.
	minPollInterval = 100 * time.Millisecond
	// firstSnapshotTimeout is how long the first snapshot of a network may be delayed by nodes that time out.
	// When an operator starts on a busy host, connecting to all nodes takes seconds, and healthy ones would
	// be reported as offline.
	firstSnapshotTimeout = 15 * time.Second
)

// worker polls one network.
type worker struct {
	monitor  *Monitor
	clock    clock.Clock
	name     apitypes.NamespacedName
	network  Network   // guarded by monitor.mu
	snapshot *Snapshot // guarded by monitor.mu
	cancel   context.CancelFunc
	wake     chan struct{} // requests a poll

	// Used by poll only.
	poller        *Poller
	isPublished   bool
	firstDeadline time.Time // of the first snapshot

	heard       int       // the result of countHeard at the last poll
	changedAt   time.Time // when that number last changed, or the network was updated
	submitter   *stakesync.Submitter
	authority   types.PublicKey // of submitter
	submissions stakeplan.Submissions
	syncError   string

	predecessor stakesync.Predecessor
}

func (w *worker) pollSoon() {
	select {
	case w.wake <- struct{}{}:
	default: // a poll is requested already
	}
}

func (w *worker) newPoller() *Poller {
	p := NewPoller(Options{OnDisconnect: w.pollSoon, Timing: w.monitor.timing})
	p.hasBackoff = true
	return p
}

// start polls the network in the background until ctx ends.
func (w *worker) start(ctx context.Context) {
	w.poller = w.newPoller()
	w.changedAt = w.clock.Now()
	w.firstDeadline = w.changedAt.Add(firstSnapshotTimeout)

	if simulator := w.monitor.timing.Simulator; simulator != nil {
		simulator.Schedule(ctx, w.wake, func(isWoken bool) time.Duration { return w.poll(ctx, isWoken) })
		return
	}

	w.monitor.wg.Go(func() {
		defer w.poller.Close()

		for isWoken := false; ctx.Err() == nil; {
			isWoken = w.wait(ctx, w.poll(ctx, isWoken))
		}
	})
}

// poll publishes a snapshot, and returns the interval until the next one.
func (w *worker) poll(ctx context.Context, isWoken bool) time.Duration {
	if isWoken {
		w.changedAt = w.clock.Now()
	}

	n := w.monitor.desiredNetwork(w)
	select {
	case <-ctx.Done():
		return pollInterval
	case w.monitor.slots <- struct{}{}:
	}

	s := w.poller.Poll(ctx, n)
	s.Ledger = w.poller.PollLedger(ctx, n.Ledger)
	mayLackEarlier := w.checkPredecessor(ctx, n)
	w.syncStakes(ctx, n)
	<-w.monitor.slots

	awaitsFirstResponses := !w.isPublished && !w.poller.isComplete && w.clock.Now().Before(w.firstDeadline)
	if ctx.Err() != nil || awaitsFirstResponses {
		return fastPollInterval
	}

	w.isPublished = true
	w.poller.fetchLoad(ctx, n.Load, s)
	s.StakeSync, s.StakeSyncError = w.submissions, w.syncError
	s.StakeSync.MayLackEarlier = mayLackEarlier
	w.monitor.publish(w, s)

	return w.interval(n, s, w.poller.nodesInBackoff())
}

// checkPredecessor returns what was known before the poll, whose validators may lack a record that is committed by now.
func (w *worker) checkPredecessor(ctx context.Context, n Network) (mayHaveRecords bool) {
	if !w.predecessor.MayHaveRecords() || n.AuthorityKey.IsZero() {
		return false
	}

	if voter := w.poller.state.Voter(); voter != nil && voter.Standing.CountsForQuorum {
		w.poller.withClient(ctx, voter, func(ctx context.Context, c poll.Connection) { w.predecessor.Check(ctx, c, n.AuthorityKey) })
	}
	return true
}

// syncStakes submits stake changes, and follows them until they are committed or rejected.
func (w *worker) syncStakes(ctx context.Context, n Network) {
	if len(n.StakeChanges) == 0 && len(w.submissions.Pending) == 0 {
		w.submissions, w.syncError = stakeplan.Submissions{}, "" // earlier errors are obsolete
		return
	}
	if w.submitter == nil || w.authority != n.Authority.Public() {
		w.submitter, w.authority = stakesync.NewSubmitter(n.Authority, n.ID), n.Authority.Public()
	}

	current := func(chain stakeplan.Chain) []topology.StakeChange { return chain.Current(n.StakeChanges) }
	w.syncError = ""
	w.poller.withClient(ctx, w.poller.state.Voter(), func(ctx context.Context, c poll.Connection) {
		result, err := w.submitter.Step(ctx, c, w.clock.Now(), current)
		if err != nil {
			w.syncError = w.poller.rootCause(err)
		}

		w.submissions = result
	})
}

func (w *worker) interval(n Network, s *Snapshot, inBackoff []string) time.Duration {
	if heard := s.countHeard(inBackoff); heard != w.heard {
		w.heard, w.changedAt = heard, w.clock.Now()
	}

	changesStake := len(n.StakeChanges) > 0 || len(w.submissions.Pending) > 0
	awaitsNode := w.heard < len(s.Nodes)-len(inBackoff) && w.clock.Since(w.changedAt) < fastPollDuration
	if n.IsTested || changesStake || awaitsNode {
		return fastPollInterval
	}
	return pollInterval - pollInterval/10 + rand.N(pollInterval/5) // spreads networks over time
}

// wait returns when the next poll is due, and reports whether that was requested.
func (w *worker) wait(ctx context.Context, interval time.Duration) (isWoken bool) {
	select {
	case <-ctx.Done():
		return false
	case <-w.clock.After(minPollInterval):
	}

	select {
	case <-ctx.Done():
	case <-w.wake:
		return true
	case <-w.clock.After(interval - minPollInterval):
	}
	return false
}

// fetchLoad requests the state of a test's load generator, and adds it to a snapshot.
func (p *Poller) fetchLoad(ctx context.Context, t LoadTarget, s *Snapshot) {
	if t.Address == "" {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, p.timeout())
	defer cancel()

	s.LoadPod = t.Pod
	load, err := loadgen.Fetch(ctx, t.Address, t.Stop)
	if s.Load = load; err != nil {
		s.LoadError = p.rootCause(err)
	}
}
