package testverdict

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/control/nodemonitor"
)

// hostWindow is the period in which an overload explains a timeout. It is about the time limit of a step.
const hostWindow = 20 * time.Second

// Host finds out whether the host is too slow for any node. It relies on this process and on the stock nodes,
// because a program of the user can be slow by its own defect.
type Host struct {
	Programs map[string]string // see supervisor.Options

	delays []delay // within hostWindow

	silentNode string // a stock node that runs, and whose request has timed out
	silentAt   time.Time
}

type delay struct {
	end    time.Time
	length time.Duration
}

// AddDelay records a time for which this process was ready to run, and did not.
func (h *Host) AddDelay(end time.Time, length time.Duration) {
	h.delays = slices.DeleteFunc(h.delays, func(old delay) bool { return end.Sub(old.end) > hostWindow })
	h.delays = append(h.delays, delay{end: end, length: length})
}

// AddPoll records the timeouts of a poll.
func (h *Host) AddPoll(now time.Time, nodes []nodemonitor.Node) {
	for _, n := range nodes {
		if n.Unknown && h.Programs[n.Name] == "" {
			h.silentNode, h.silentAt = n.Name, now
		}
	}
}

// Overload returns the value of nettest.Host.Overload.
func (h *Host) Overload(now time.Time) string {
	var lost time.Duration
	for _, d := range h.delays {
		lost += d.length
	}

	switch {
	case lost > hostWindow/3:
		return fmt.Sprintf("posnet has waited for the processor for %v of the last %v", min(lost, hostWindow).Round(time.Second), hostWindow)
	case h.silentNode != "" && now.Sub(h.silentAt) <= hostWindow:
		return "the stock node " + h.silentNode + " has not responded in time"
	}
	return ""
}
