package posnettest

import "testing"

// ReportingTo returns the same network, whose methods fail another test.
func (n *Network) ReportingTo(t testing.TB) *Network {
	other := *n
	other.t = t
	return &other
}

// RunningCalls returns the number of methods that have begun, and not finished.
func (n *Network) RunningCalls() int {
	n.calls.mu.Lock()
	defer n.calls.mu.Unlock()

	return len(n.calls.running)
}
