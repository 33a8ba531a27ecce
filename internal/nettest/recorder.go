package nettest

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// recorder applies the changes of the history to the status: to the state of the chain, the counters of the spans
// that last, the events and the timeline.
type recorder struct {
	*view
	spans  []*v1alpha1.TestStepStatus // the step until it ends, and the whole test
	events eventLog
	sample v1alpha1.TestSample

	runs           map[string]bool // see view.running
	processChanges int             // that are not applied yet
}

func newRecorder(v *view, changes []change) *recorder {
	r := &recorder{view: v, events: eventLog{view: v}, runs: map[string]bool{}}

	_, s := v.step()
	r.spans = []*v1alpha1.TestStepStatus{s}
	if overall := v.status.Network.Overall; overall != nil {
		r.spans = append(r.spans, overall)
	}

	// A node that responds at the end without a change has run all the time, even if it was not ready at first.
	for _, n := range v.status.Nodes {
		r.runs[n.Name] = n.Responds
	}
	for _, c := range slices.Backward(changes) {
		if c.node != "" {
			r.runs[c.node] = !c.isStart
			r.processChanges++
		}
	}
	return r
}

// end stops the counters of a span.
func (r *recorder) end(s *v1alpha1.TestStepStatus) {
	s.EndTime = &metav1.MicroTime{Time: r.at}
	r.spans = slices.DeleteFunc(r.spans, func(other *v1alpha1.TestStepStatus) bool { return other == s })
}

// advance lets time pass without a change.
func (r *recorder) advance(to time.Time) {
	r.at, r.ahead = to, 0

	// The observation shows the processes as they are after their last change.
	r.running, r.hasExit = nil, false
	if r.processChanges > 0 {
		r.running = r.runs
	}

	for _, s := range r.spans {
		if s.StartTime != nil {
			s.Duration.Duration = to.Sub(s.StartTime.Time)
			pause := min(s.Duration.Duration, to.Sub(r.status.Network.BlockTime.Time))
			s.MaxBlockTime.Duration = max(s.MaxBlockTime.Duration, pause)
		}
	}
}

// applyAll records changes without a look at the moments between them.
func (r *recorder) applyAll(changes []change) {
	for _, c := range changes {
		r.advance(c.time)
		r.apply(c)
	}
	r.advance(r.Time)
}

// apply records a change at the current time.
func (r *recorder) apply(c change) {
	switch {
	case c.block != nil:
		r.applyBlock(c.block)
	case c.node != "":
		r.applyProcess(c.node, c.isStart)
	default:
		r.applyRound(c.round)
	}
}

func (r *recorder) applyBlock(b *Block) {
	r.applyRound(int64(b.Round))

	seen := r.status.Network
	gap := r.at.Sub(seen.BlockTime.Time)
	seen.Height = toInt64(b.Height)
	seen.BlockTime = metav1.NewMicroTime(r.at)
	seen.Round = 0
	r.chain().apply(b)
	r.events.addBlock(b)

	addTurn := func(turns *map[string]int64, name string) {
		if r.chain().key(name) != "" {
			add(turns, name, 1)
		}
	}
	addTurn(&r.sample.Won, b.Winner)

	for _, s := range r.spans {
		s.Height = seen.Height
		if s.StartTime == nil || countBlocks(s) == 0 {
			continue
		}

		addTurn(&s.Won, b.Winner)
		for _, name := range b.Missed {
			addTurn(&s.Missed, name)
		}
		if countBlocks(s) > 1 {
			s.BlockSpan.Duration += gap
		}
		if b.HasFinality {
			addFinality(s, b.Finality)
		}
	}
	commitMeter{r.view}.count(&r.sample)
}

// countBlocks returns the blocks that count for a span.
func countBlocks(s *v1alpha1.TestStepStatus) int64 { return max(0, s.Height-s.FromHeight-s.InFlight) }

func (r *recorder) applyRound(round int64) {
	seen := r.status.Network
	failed := max(0, round-seen.Round) // the earlier rounds of this height are counted already
	r.sample.FailedRounds += failed
	seen.Round = max(seen.Round, round)

	for _, s := range r.spans {
		isInFlight := seen.Height < s.FromHeight+s.InFlight // its earlier rounds failed without the faults
		if s.StartTime != nil && (failed > 0 || !isInFlight) {
			s.MaxRound = max(s.MaxRound, round)
			s.FailedRounds += failed
		}
	}
}

func (r *recorder) applyProcess(node string, isStart bool) {
	r.runs[node] = isStart
	r.processChanges--
	if isStart { // it is not connected yet
		r.events.add(v1alpha1.TestEvent{Kind: v1alpha1.TestEventStarted, Node: node})
		return
	}

	r.events.add(v1alpha1.TestEvent{Kind: v1alpha1.TestEventStopped, Node: node})
	r.hasExit = true
	r.sampleNodes()
}

// sampleNodes adds the nodes that are down to the sample, and the connected stake.
func (r *recorder) sampleNodes() {
	next := v1alpha1.TestSample{ConnectedStake: r.connectedStake(nil), TotalStake: r.chain().totalWeight()}
	for _, n := range r.status.Nodes {
		if !r.isUp(&n) && n.Step != stateRemoved {
			next.Offline = append(next.Offline, n.Name)
		}
	}

	mergeSample(&r.sample, next)
}

// finish ends the period of the observation.
func (r *recorder) finish() {
	r.sampleNodes()

	seen := r.status.Network
	seen.Time = *r.now()
	r.sample.Time = seen.Time
	r.sample.Height = seen.Height
	addSample(r.status, r.sample)
}
