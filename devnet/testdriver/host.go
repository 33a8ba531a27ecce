package testdriver

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/devnet/watch"
	"github.com/posnet/posnet/internal/basics/pause"
)

const (
	// hostWindow is the period in which an overload explains a timeout. It is about the time limit of a step.
	hostWindow = 20 * time.Second
	// hostTick is how long the monitor sleeps. It is short enough to notice most pauses of the process.
	hostTick = 20 * time.Millisecond
)

// hostMonitor finds out whether the host is too slow for any node. It relies on this process and on the stock nodes,
// because a program of the user can be slow by its own defect.
type hostMonitor struct {
	programs map[string]string // see devnet.Options

	mu     sync.Mutex
	delays []delay // within hostWindow

	silentNode string // a stock node that runs, and whose request has timed out
	silentAt   time.Time
}

// delay is a time for which this process was ready to run, and did not.
type delay struct {
	end    time.Time
	length time.Duration
}

// run measures the delays until ctx ends.
func (m *hostMonitor) run(ctx context.Context) {
	for ctx.Err() == nil {
		start := time.Now()
		pause.For(ctx, hostTick)
		m.addDelay(delay{end: time.Now(), length: time.Since(start) - hostTick})
	}
}

func (m *hostMonitor) addDelay(d delay) {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.delays = slices.DeleteFunc(m.delays, func(old delay) bool { return d.end.Sub(old.end) > hostWindow })
	m.delays = append(m.delays, d)
}

// observe returns the state of the host at a poll.
func (m *hostMonitor) observe(s *watch.Snapshot) *testrun.Host {
	for _, n := range s.Polled.Nodes {
		if n.Unknown && m.programs[n.Name] == "" {
			m.silentNode, m.silentAt = n.Name, s.Time
		}
	}

	return &testrun.Host{Overload: m.describeOverload(s.Time)}
}

func (m *hostMonitor) describeOverload(now time.Time) string {
	m.mu.Lock()
	defer m.mu.Unlock()

	var lost time.Duration
	for _, d := range m.delays {
		lost += d.length
	}

	switch {
	case lost > hostWindow/3:
		return fmt.Sprintf("posnet has waited for the processor for %v of the last %v", min(lost, hostWindow).Round(time.Second), hostWindow)
	case m.silentNode != "" && now.Sub(m.silentAt) <= hostWindow:
		return "the stock node " + m.silentNode + " has not responded in time"
	}
	return ""
}
