package watch

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// PollInterval returns the time between two polls. It is longer for large networks, to save CPU time.
func PollInterval(nodes int) time.Duration {
	if nodes > 20 {
		return time.Second
	}
	return 250 * time.Millisecond
}

// Watcher polls the nodes of a network. It must not be used concurrently.
type Watcher struct {
	since  types.Time // older blocks are not reported as new
	poller *nodemonitor.Poller

	// The fields below are those of one chain.
	history        History // at the last poll
	firstPoll      time.Time
	start          startProgress
	isStarted      bool // see startProgress.hasStarted
	status         v1alpha1.PosNetworkStatus
	reportedHeight uint64
	newBlocks      []message.Winner // not reported yet
}

// New returns a watcher that reports blocks since a time as new.
func New(since time.Time) *Watcher {
	return &Watcher{since: types.TimeOf(since), poller: newPoller()}
}

func newPoller() *nodemonitor.Poller {
	return nodemonitor.NewPoller(nodemonitor.Options{Trusted: true})
}

// Close closes all connections.
func (w *Watcher) Close() { w.poller.Close() }

// Poll requests the status of every node. It returns nil if ctx ends meanwhile. If the history of the
// network has changed, nothing of the previous one is part of the result.
func (w *Watcher) Poll(ctx context.Context, n Network) *Snapshot {
	if n.History() != w.history {
		since := w.since
		if n.ID == w.history.network { // the blocks of a checkpoint are not new
			since = types.TimeOf(time.Now())
		}

		w.poller.Close()
		*w = Watcher{since: since, poller: newPoller(), history: n.History(), firstPoll: time.Now()}
	}
	targets := nodemonitor.Network{ID: n.ID, Faults: n.Faults, Authority: n.Authority, IsTested: n.EndsOtherFaults}
	targets.ConfirmedFaults = n.ConfirmedFaults
	for _, one := range n.Nodes {
		targets.Targets = append(targets.Targets, one.Target)
	}
	polled := w.poller.Poll(ctx, targets)
	if ctx.Err() != nil {
		return nil
	}
	spec := &n.Manifest.Spec
	o := conditions.Observation{
		IsLocal: true,
		Time:    time.Now(), Generation: n.Manifest.Generation, Paused: spec.Paused, Hibernated: spec.Hibernate, Progress: n.Progress,
		StallTimeout: conditions.StallTimeout(spec.Consensus), Endpoints: endpoints(n.Nodes), Flags: n.Flags, Links: &n.Links,
	}
	polled.Fill(&o)
	for i := range o.Nodes {
		o.Nodes[i].Address = n.Nodes[i].API
		o.Nodes[i].IsArchive = n.Nodes[i].IsArchive
	}
	w.status = conditions.Status(o, w.status)
	s := &Snapshot{Network: n, Time: o.Time, Status: w.status, Polled: polled, Fairness: polled.Fairness}
	w.isStarted = w.isStarted || w.start.hasStarted(s, time.Since(w.firstPoll))
	s.Starting = !w.isStarted
	if polled.Head != nil {
		s.Head = *polled.Head.Status
		validators := withPunished(o)
		s.Shares, s.Others = lotteryShares(validators, o.Fairness, s.Head.Height)
		s.Drawn = drawnShares(validators, o.Fairness)
		w.addNewBlocks(polled.Head.Winners, s.Head)
	}
	if w.isStarted {
		s.NewBlocks, w.newBlocks = w.newBlocks, nil
	}
	return s
}

// addNewBlocks adds the blocks since the last call. winners are the newest blocks, newest first.
func (w *Watcher) addNewBlocks(winners []message.Winner, head message.Status) {
	for _, block := range slices.Backward(winners) {
		isNew := w.reportedHeight > 0 || types.Time(block.Time) >= w.since.Add(head.Advanced())
		if block.Height > w.reportedHeight && isNew {
			w.newBlocks = append(w.newBlocks, block)
		}
	}
	w.reportedHeight = max(w.reportedHeight, head.Height)
}

func endpoints(nodes []Node) (e v1alpha1.Endpoints) {
	if i := slices.IndexFunc(nodes, func(n Node) bool { return n.PID != 0 }); i >= 0 {
		e.API = nodes[i].URL()
	}
	for _, n := range nodes {
		e.API = cmp.Or(e.API, n.URL())
		e.Console = cmp.Or(e.Console, n.Console)
	}
	return e
}
