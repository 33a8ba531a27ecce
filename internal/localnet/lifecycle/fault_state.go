package lifecycle

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/livefault"
)

// SilenceTimeout is how long the end of a fault waits for a node that runs, but does not respond. By then, a node
// reads the fault file again before it sends or reports anything.
const SilenceTimeout = 2 * time.Second

// FaultState is what the driver of posnet fault remembers between two polls.
type FaultState struct {
	Requests []livefault.Request
	Held     []string // validators that a fault has stopped, and that must start again
	IsBusy   bool     // nodes may have orders, or be held, so the driver must keep polling

	hasSilentNode bool // see HasSilentNode
}

// Request replaces the requests.
func (s *FaultState) Request(requests []livefault.Request) {
	s.Requests = requests
	s.IsBusy = true
}

// Observe takes in the result of a poll.
func (s *FaultState) Observe(reported []v1alpha1.FaultStatus, hasSilentNode bool) {
	mayHaveOrder := s.IsBusy && hasSilentNode // a frozen node may still have one when it continues

	s.IsBusy = len(reported) > 0 || len(s.Held) > 0 || mayHaveOrder
	s.hasSilentNode = hasSilentNode
}

// AwaitsSilentNode reports whether a fault may last although no node reports it, some time after it was withdrawn.
func (s *FaultState) AwaitsSilentNode(waited time.Duration) bool {
	return s.hasSilentNode && waited <= SilenceTimeout
}

// KeepStopped lets a validator stay stopped after its fault.
func (s *FaultState) KeepStopped(name string) {
	s.Held = slices.DeleteFunc(s.Held, func(other string) bool { return other == name })
}

// CheckStart returns an error if a fault would stop a validator again.
func (s *FaultState) CheckStart(name string, now time.Time) error {
	if slices.Contains(livefault.Stopped(s.Requests, now), name) {
		return fmt.Errorf("a fault stops %s", name)
	}
	return nil
}

// Withdraw removes requests, and returns the validators that start again.
func (s *FaultState) Withdraw(faults livefault.Selection, now time.Time) ([]string, error) {
	remaining, released, err := faults.Remove(s.Requests, now)
	if err != nil {
		return nil, err
	}
	s.Requests = remaining

	isStoppedByUser := func(name string) bool { return !slices.Contains(s.Held, name) }

	return slices.DeleteFunc(released, isStoppedByUser), nil
}

// Forget drops the faults of a chain that was replaced. The driver stays busy until it has removed the fault files.
func (s *FaultState) Forget() {
	s.Requests = nil
	s.Held = nil
}
