package nettest

// A node with a bandwidth counts how long its line has been sending. Each observation adds the growth of that counter to the step.
// So a step keeps what a node has sent before a restart, and an edit of the capacity needs no care: busy time is a share
// of whichever capacity the line had. Only what a node sends between its last response and its exit is missing.

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// maxReportedSeconds keeps the numbers of a faulty node within the range of a duration.
const maxReportedSeconds = 1e9

// UsedPercent returns the share of its capacity that an uplink has used, from 0 to 100.
func UsedPercent(u *v1alpha1.TestUplink) float64 {
	return 100 * (float64(u.BusyTime.Duration) / float64(max(1, u.Period.Duration)))
}

// uplinkMeter finds the busiest uplink of each step.
type uplinkMeter struct{ *view }

func (m uplinkMeter) measure() {
	_, s := m.step()
	hasStarted := s.StartTime != nil

	var period time.Duration
	if hasStarted {
		period = max(0, m.Time.Sub(s.StartTime.Time))
	}

	limits := m.plannedBandwidths()

	var busiest *v1alpha1.TestUplink
	for _, name := range topology.ValidatorNames(&m.Network.Spec) {
		c := m.status.Network.Counters[name]
		switch report := m.Nodes[name].Status; {
		case limits[name] == 0:
			c.Uplink = v1alpha1.TestUplinkCounters{}
		case report == nil: // its next response continues the counters, or begins new ones
		case report.Bandwidth != nil && report.Bandwidth.Uplink != nil:
			c.Uplink = addUplinkReport(c.Uplink, report.Bandwidth.Uplink, period)
		}

		if !hasStarted {
			c.Uplink.BusyTime.Duration = 0
			c.Uplink.LongestWait.Duration = 0
		}
		m.status.Network.Counters[name] = c

		hasUplink := !c.Uplink.Time.IsZero()
		if hasUplink && (busiest == nil || c.Uplink.BusyTime.Duration > busiest.BusyTime.Duration) {
			busiest = &v1alpha1.TestUplink{
				Node: name, BusyTime: c.Uplink.BusyTime, Period: metav1.Duration{Duration: period}, LongestWait: c.Uplink.LongestWait,
			}
		}
	}

	if period > 0 && busiest != nil {
		// A node reads its counters a little before the observation, and that distance varies.
		busiest.BusyTime.Duration = min(busiest.BusyTime.Duration, period)
		s.BusiestUplink = busiest
	}
}

// addUplinkReport returns the counters after a node's response, in a step that has lasted for a period.
func addUplinkReport(c v1alpha1.TestUplinkCounters, report *message.Uplink, period time.Duration) v1alpha1.TestUplinkCounters {
	since, now := storedTime(report.Since), storedTime(report.Time)
	total := reportedDuration(report.BusySeconds)

	switch {
	case since.Equal(&c.Since):
	case now.Sub(since.Time) <= period: // the node has begun to count during the step
		c.Time, c.TotalBusyTime.Duration = since, 0
	default: // an unknown part of its counters is from before the step
		c.Time, c.TotalBusyTime.Duration = now, total
	}

	c.BusyTime.Duration += min(max(0, total-c.TotalBusyTime.Duration), period)
	for _, wait := range report.LongestWaits {
		if storedTime(wait.End).After(c.Time.Time) {
			c.LongestWait.Duration = max(c.LongestWait.Duration, reportedDuration(wait.Seconds))
		}
	}

	c.Since, c.Time, c.TotalBusyTime.Duration = since, now, total
	return c
}

// storedTime has the precision that survives a restart of the operator.
func storedTime(t message.Timestamp) metav1.MicroTime {
	return metav1.NewMicroTime(types.Time(t).Std().Truncate(time.Microsecond))
}

func reportedDuration(seconds float64) time.Duration {
	return time.Duration(min(max(0, seconds), maxReportedSeconds) * float64(time.Second)).Round(time.Microsecond)
}
