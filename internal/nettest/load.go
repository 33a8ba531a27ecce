package nettest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
)

// rateTolerance is the share of a step's transfers that may be unsent at its end, in percent. Those of
// the last second always may.
const rateTolerance = 5

// ownLoad names the load in results. Users who test an application would take "transfers" for those of that application.
const ownLoad = "the test's own load"

// redialTime is how long the generator gets to find a node that has started.
const redialTime = 2 * time.Second

// loadedVariables are prefixes of the variables that a missing load can change. Builder rules can wait for records.
var loadedVariables = []string{loadPrefix, "pool", "height", "blocks", "blockTime", "maxBlockTime", "finality.", "won"}

// loadMeter assigns the transfers of the load to the steps.
type loadMeter struct{ *view }

// totals returns nil if the load does not run.
func (m loadMeter) totals() *LoadTotals {
	if m.Load == nil {
		return nil
	}
	return m.Load.Totals
}

func (m loadMeter) instance() string { return printable.Line(m.Load.Totals.Instance, maxWordBytes) }

// measure adds the transfers since the last observation to a step and to a sample. Those in new blocks follow when
// the history reaches their block.
func (m loadMeter) measure(sample *v1alpha1.TestSample) {
	current, s := m.step()
	totals := m.totals()
	if totals == nil {
		return
	}

	seen := m.status.Network
	if seen.Load == nil {
		seen.Load = &v1alpha1.TestLoadCounters{Instance: m.instance()}
	}
	if s.Load == nil {
		s.Load = &v1alpha1.TestLoadStatus{CommittedInStep: new(int64)}
	}

	// What happens before faults take effect must not be counted as if it had happened in spite of them.
	before := seen.Load.Total
	if s.StartTime != nil || len(current.faults) == 0 {
		totals.addSince(before, s.Load)
	}

	if overall := seen.Overall; overall != nil {
		overall.Load = cmp.Or(overall.Load, &v1alpha1.TestLoadStatus{CommittedInStep: new(int64)})
		totals.addSince(before, overall.Load)
		overall.Load.Waiting = totals.Due - totals.Committed
		totals.setLatency(overall.Load, nil)
	}

	s.Load.Waiting = totals.Due - totals.Committed
	totals.setLatency(s.Load, seen.Load.LatencyBeforeStep)
	m.measureRegions(totals)

	var period v1alpha1.TestLoadStatus
	totals.setLatency(&period, seen.Load.Latency)
	sample.P50 = period.P50
	sample.P99 = period.P99

	seen.Load.Latency = totals.Latency.encode()
	seen.Load.Total = v1alpha1.TestLoadStatus{
		Due: totals.Due, Sent: totals.Sent, Committed: before.Committed, Rejected: totals.Rejected, Late: totals.Late,
	}

	commitMeter(m).count(sample)
}

// addSince adds the transfers that are not in earlier totals to counts, except for the commits.
func (t *LoadTotals) addSince(earlier v1alpha1.TestLoadStatus, counts *v1alpha1.TestLoadStatus) {
	counts.Due += t.Due - earlier.Due
	counts.Sent += t.Sent - earlier.Sent
	counts.Rejected += t.Rejected - earlier.Rejected
	counts.Late += t.Late - earlier.Late
}

// setLatency sets the percentiles of the transfers that are not in an earlier histogram.
func (t *LoadTotals) setLatency(load *v1alpha1.TestLoadStatus, earlier []byte) {
	committed := t.Latency.plus(-1, decodeHistogram(earlier))

	load.P50.Duration, load.P50IsLowerBound = committed.percentileWith(t.Waiting, 50)
	load.P99.Duration, load.P99IsLowerBound = committed.percentileWith(t.Waiting, 99)
}

// describeShortfall says why the load is below its rate in the current step; empty: it is not.
func (m loadMeter) describeShortfall(s *v1alpha1.TestStepStatus) string {
	if m.test.load == nil || s.Load == nil || m.Load == nil {
		return ""
	}
	if s.Load.GeneratorFellBehind {
		return describeLateGenerator(s.Load)
	}

	rate := int64(m.test.load.Rate)
	isChainSlow := m.excessUncommitted(s) > 0
	isSent := s.Load.Due-s.Load.Sent <= m.tolerance(s)
	if isSent && !isChainSlow {
		return ""
	}

	reason := "the nodes or the generator were too slow"
	switch halt := explainer(m).halt(); {
	case halt != "":
		reason = halt
	case s.Load.Rejected > 0:
		reason = "the nodes were overloaded, and rejected " + printable.Count(s.Load.Rejected, "transfer")
	case s.Duration.Duration == 0:
		reason = "the step ended at once"
	case isChainSlow || int64(m.Load.Pending) >= rate:
		committed, _ := CommittedPerSecond(s)
		reason = fmt.Sprintf("the chain committed only %.0f per second, and its longest pause was %s",
			committed, formatValue(s.MaxBlockTime.Duration))
	}

	if isSent {
		return fmt.Sprintf("%s was sent at its rate of %d per second, but %d of %d transfers were committed: %s",
			ownLoad, rate, s.Load.Committed, s.Load.Sent, reason)
	}
	return fmt.Sprintf("%s stayed below its rate of %d per second, with %d of %d transfers sent: %s",
		ownLoad, rate, s.Load.Sent, s.Load.Due, reason)
}

// tolerance returns how many transfers of a step may be unsent, or late.
func (m loadMeter) tolerance(s *v1alpha1.TestStepStatus) int64 {
	return max(int64(m.test.load.Rate), s.Load.Due*rateTolerance/100)
}

// excessUncommitted returns how many more of a step's sent transfers wait than on a chain that keeps up.
func (m loadMeter) excessUncommitted(s *v1alpha1.TestStepStatus) int64 {
	inFlight := int64(2 * m.usualPause(s).Seconds() * float64(m.test.load.Rate)) // a transfer can just miss a block

	return s.Load.Sent - s.Load.Committed - m.uncountedCommits() - m.tolerance(s) - inFlight
}

// usualPause returns the longest time without a block that excuses waiting transfers. A halt must not excuse itself,
// so that is at most a fifth of the step, unless the network's block interval is longer.
func (m loadMeter) usualPause(s *v1alpha1.TestStepStatus) time.Duration {
	limit := max(s.Duration.Duration/5, ptr.Deref(m.Network.Spec.Consensus.MinBlockInterval, metav1.Duration{}).Duration)
	return min(s.MaxBlockTime.Duration, limit)
}

// IsBelowRate reports whether a check is that of the load's rate, and has held only because it names the causes of a shortfall.
func IsBelowRate(status *v1alpha1.PosTestStatus, c *v1alpha1.TestCheck) bool {
	return c.Name == checkRate && c.Result == v1alpha1.CheckHeld && slices.ContainsFunc(status.Steps, hasShortfall)
}

// hasShortfall reports whether the message of a step is from describeShortfall.
func hasShortfall(s v1alpha1.TestStepStatus) bool {
	return s.Verdict == v1alpha1.VerdictPassed && s.Load != nil && s.Message != ""
}

// uncountedCommits returns the transfers that the generator has seen committed, and that no step has counted yet.
func (m loadMeter) uncountedCommits() int64 {
	totals := m.totals()
	if totals == nil {
		return 0
	}

	counters := m.status.Network.Load
	return totals.Committed - counters.Total.Committed + counters.BetweenSteps
}

// excuseNetwork turns a failure into an Error if it can result from a generator that reaches no node, although
// a quorum responds to the test. It returns any other outcome unchanged.
func (m loadMeter) excuseNetwork(o outcome) outcome {
	if o.verdict != v1alpha1.VerdictFailed || m.Load == nil || m.Load.Unreachable == "" || m.Load.Error != "" {
		return o
	}

	needsLoad := o.check.Name == checkTransfers || o.check.Name == checkLiveness
	if o.failed != nil {
		needsLoad = uses(o.failed.expression, loadedVariables...)
	}
	isRecent := func(e v1alpha1.TestEvent) bool { return isProcess(e) && m.Time.Sub(e.Time.Time) < redialTime }
	hasStableQuorum := explainer(m).quorum() == "" && !slices.ContainsFunc(m.status.Events, isRecent)
	if !needsLoad || !hasStableQuorum {
		return o
	}

	return m.giveUp(o.check, fmt.Sprintf("%s reaches no node, which says nothing about the network: %s",
		ownLoad, printable.Line(m.Load.Unreachable, maxQuoteBytes)))
}

// observeTransfers decides the checks of the load after the last step.
func (m loadMeter) observeTransfers() {
	var committed, sent, due int64
	var shortfalls []string
	for i, s := range m.status.Steps {
		if s.Load == nil {
			continue
		}

		committed += s.Load.Committed
		if !m.test.steps[i].isFinal {
			sent += s.Load.Sent
			due += s.Load.Due
		}
		if hasShortfall(s) {
			shortfalls = append(shortfalls, fmt.Sprintf("in step %q, %s", s.Name, s.Message))
		}
	}

	if totals := m.totals(); totals != nil {
		committed = totals.Committed // also those between the steps
	}

	due = max(due, sent) // some can have been due just before the first step
	reached := fmt.Sprintf("%s sent %d of %d transfers during the steps", ownLoad, sent, due)
	m.record(m.check("", checkRate), v1alpha1.CheckHeld, cmp.Or(strings.Join(shortfalls, "; "), reached))

	switch c := m.check("", checkTransfers); {
	case !m.Load.Done:
		m.record(c, v1alpha1.CheckUnknown, fmt.Sprintf("%d transfers of %s are not committed", m.Load.Pending, ownLoad))
	case committed == 0:
		m.record(c, v1alpha1.CheckUnknown, "no transfer of "+ownLoad+" was committed")
	default:
		m.record(c, v1alpha1.CheckHeld,
			fmt.Sprintf("%s has %s in blocks, none twice and none missing", ownLoad, printable.Count(committed, "transfer")))
	}
}
