package lifecycle

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// Change is the start or the kill of a validator.
type Change struct {
	Name    string
	IsStart bool
}

// Controls start and kill validators, like a supervisor.Supervisor.
type Controls interface {
	Start(name string) error
	Stop(name string) error
}

// Apply passes the change to a network.
func (c Change) Apply(network Controls) error {
	if c.IsStart {
		return network.Start(c.Name)
	}
	return network.Stop(c.Name)
}

// FollowTest returns the changes after which exactly the validators in stop are stopped. A test owns its network.
func FollowTest(nodes []watch.Node, stop []string) (changes []Change) {
	for _, n := range nodes {
		if mustStop := slices.Contains(stop, n.Name); mustStop != n.Stopped {
			changes = append(changes, Change{Name: n.Name, IsStart: !mustStop})
		}
	}
	return changes
}

// FollowFaults is like FollowTest for posnet fault, which leaves alone the validators that the user has stopped. held
// has those that a fault has stopped, and that must start again. nextHeld replaces it after the changes.
func FollowFaults(spec *v1alpha1.PosNetworkSpec, nodes []watch.Node, stop, held []string) (changes []Change, nextHeld []string) {
	for _, n := range nodes {
		mustStop := slices.Contains(stop, n.Name)
		isHeld := slices.Contains(held, n.Name)

		switch {
		case mustStop && !n.Stopped:
			changes = append(changes, Change{Name: n.Name})
			nextHeld = append(nextHeld, n.Name)
		case isHeld && (mustStop || spec.Hibernate):
			nextHeld = append(nextHeld, n.Name)
		case isHeld:
			changes = append(changes, Change{Name: n.Name, IsStart: true})
		}
	}
	return changes, nextHeld
}

// HasSilentNode reports whether a process runs, but has not responded to a poll. Such a node may still have a fault.
func HasSilentNode(nodes []watch.Node, polled *nodemonitor.Snapshot) bool {
	responding := polled.Statuses()

	return slices.ContainsFunc(nodes, func(n watch.Node) bool { return n.PID != 0 && responding[n.Name] == nil })
}
