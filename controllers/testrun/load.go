package testrun

import (
	"cmp"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
)

// rateTolerance is the share of a step's transfers that may be unsent at its end, in percent. Those of
// the last second always may.
const rateTolerance = 5

// loadMeter assigns the transfers of the load to the steps.
type loadMeter struct{ *view }

// totals returns nil if the load does not run, or reports no totals.
func (m loadMeter) totals() *LoadTotals {
	if m.Load == nil {
		return nil
	}
	return m.Load.Totals
}

func (m loadMeter) instance() string { return printable.Line(m.Load.Totals.Instance, maxWordBytes) }

// measure adds the transfers since the last observation to a step and to a sample.
func (m loadMeter) measure(sample *v1alpha1.TestSample) {
	current, s := m.step()
	totals := m.totals()
	if totals == nil {
		m.copyLoadInterval(s, sample)
		return
	}

	seen := m.status.Network
	if seen.Load == nil {
		seen.Load = &v1alpha1.TestLoadCounters{Instance: m.instance()}
	}
	if s.Load == nil {
		s.Load = &v1alpha1.TestLoadStatus{}
	}

	// What happens before faults take effect must not be counted as if it had happened in spite of them.
	counts := s.Load
	if s.StartTime == nil && len(current.faults) > 0 {
		counts = &v1alpha1.TestLoadStatus{}
		if previous := len(m.status.Steps) - 2; previous >= 0 {
			counts = cmp.Or(m.status.Steps[previous].Load, counts)
		}
	}
	before := seen.Load.Total
	totals.addSince(before, counts)

	if overall := seen.Overall; overall != nil {
		overall.Load = cmp.Or(overall.Load, &v1alpha1.TestLoadStatus{})
		totals.addSince(before, overall.Load)
		overall.Load.Waiting = totals.Due - totals.Committed
		overall.Load.P50, overall.Load.P99 = totals.latencySince(nil)
	}

	s.Load.Waiting = totals.Due - totals.Committed
	s.Load.P50, s.Load.P99 = totals.latencySince(seen.Load.LatencyBeforeStep)
	sample.Committed = totals.Committed - before.Committed
	sample.P50, sample.P99 = totals.latencySince(seen.Load.Latency)

	seen.Load.Latency = totals.Latency.encode()
	seen.Load.Total = v1alpha1.TestLoadStatus{
		Due: totals.Due, Sent: totals.Sent, Committed: totals.Committed, Rejected: totals.Rejected,
	}
}

// addSince adds the transfers that are not in earlier totals to counts.
func (t *LoadTotals) addSince(earlier v1alpha1.TestLoadStatus, counts *v1alpha1.TestLoadStatus) {
	counts.Due += t.Due - earlier.Due
	counts.Sent += t.Sent - earlier.Sent
	counts.Committed += t.Committed - earlier.Committed
	counts.Rejected += t.Rejected - earlier.Rejected
}

// latencySince returns the percentiles of the transfers that are not in an earlier histogram. The age of
// a waiting transfer is a lower bound of its latency, so it can raise a percentile, but not lower it.
func (t *LoadTotals) latencySince(earlier []byte) (p50, p99 metav1.Duration) {
	committed := t.Latency.plus(-1, decodeHistogram(earlier))
	all := committed.plus(1, t.Waiting)

	p50.Duration = max(committed.percentile(50), all.percentile(50))
	p99.Duration = max(committed.percentile(99), all.percentile(99))
	return p50, p99
}

// copyLoadInterval takes the statistics of a step from a generator that reports no totals.
func (m loadMeter) copyLoadInterval(s *v1alpha1.TestStepStatus, sample *v1alpha1.TestSample) {
	if m.test.load == nil || m.Load == nil || s.StartTime == nil || m.Load.Interval != len(m.status.Steps) {
		return
	}

	load := m.Load.Status
	load.Due = int64(m.Time.Sub(s.StartTime.Time).Seconds() * float64(m.test.load.Rate))
	load.Waiting = int64(m.Load.Pending)

	sample.Committed = load.Committed - ptr.Deref(s.Load, v1alpha1.TestLoadStatus{}).Committed
	sample.P50 = load.P50
	sample.P99 = load.P99
	s.Load = &load
}

// describeShortfall says why the load is below its rate in the current step; empty: it is not.
func (m loadMeter) describeShortfall(s *v1alpha1.TestStepStatus) string {
	if m.test.load == nil || s.Load == nil || m.Load == nil {
		return ""
	}

	rate := int64(m.test.load.Rate)
	tolerance := max(rate, s.Load.Due*rateTolerance/100)
	inFlight := int64(2 * s.MaxBlockTime.Seconds() * float64(rate)) // a transfer can just miss a block
	isChainSlow := s.Load.Sent-s.Load.Committed > tolerance+inFlight
	isSent := s.Load.Due-s.Load.Sent <= tolerance
	if isSent && !isChainSlow {
		return ""
	}

	reason := "the generator could not send faster"
	switch halt := explainer(m).halt(); {
	case halt != "":
		reason = halt
	case s.Load.Rejected > 0:
		reason = "the nodes were overloaded, and rejected " + count(s.Load.Rejected, "transfer")
	case isChainSlow || int64(m.Load.Pending) >= rate:
		reason = fmt.Sprintf("the chain committed only %.0f per second", float64(s.Load.Committed)/s.Duration.Seconds())
	}

	if isSent {
		return fmt.Sprintf("the load was sent at its rate of %d per second, but %d of %d transfers were committed: %s",
			rate, s.Load.Committed, s.Load.Sent, reason)
	}
	return fmt.Sprintf("the load stayed below its rate of %d per second, with %d of %d transfers sent: %s",
		rate, s.Load.Sent, s.Load.Due, reason)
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
		if s.Message != "" { // that of a step that passed is from describeShortfall
			shortfalls = append(shortfalls, fmt.Sprintf("in step %q, %s", s.Name, s.Message))
		}
	}

	due = max(due, sent) // some can have been due just before the first step
	reached := fmt.Sprintf("%d of %d transfers were sent during the steps", sent, due)
	m.record(m.check("", checkRate), v1alpha1.CheckHeld, cmp.Or(strings.Join(shortfalls, "; "), reached))

	switch c := m.check("", checkTransfers); {
	case !m.Load.Done:
		m.record(c, v1alpha1.CheckUnknown, fmt.Sprintf("%d transfers are not committed", m.Load.Pending))
	case committed == 0:
		m.record(c, v1alpha1.CheckUnknown, "no transfer was committed")
	default:
		m.record(c, v1alpha1.CheckHeld, count(committed, "transfer")+" in blocks, none twice and none missing")
	}
}
