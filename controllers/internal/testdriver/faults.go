package testdriver

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/node/config/faultfile"
)

// Faults are those that kubectl posnet fault has stored in the annotation of a network. The zero value has none.
type Faults struct {
	plan    livefault.Plan
	invalid error // of the annotation
	polled  *nodemonitor.Snapshot
}

// ReadFaults returns the faults of a network at a time. A test that has begun excludes them; t can be nil.
func ReadFaults(n *v1alpha1.PosNetwork, t *Test, polled *nodemonitor.Snapshot, now time.Time) Faults {
	network := livefault.Network{PosNetwork: n}
	if t != nil && hasBegun(t.PosTest) {
		network.Test = t.Name
	}
	requests, err := livefault.Stored(n)
	if err != nil {
		err = fmt.Errorf("%w: remove it with %s", err, clearCommand(n))
	}

	return Faults{plan: network.Plan(requests, now), invalid: err, polled: polled}
}

func clearCommand(n *v1alpha1.PosNetwork) string {
	return statustext.PluginCommand(n.Namespace, n.Name) + " fault clear"
}

// AreApplied reports whether the nodes must have any.
func (f Faults) AreApplied() bool { return !f.plan.IsEmpty() }

// VotingGroups is that of livefault.Plan.
func (f Faults) VotingGroups(without string) map[string]int { return f.plan.VotingGroups(without) }

// Stops reports whether a validator must not run.
func (f Faults) Stops(validator string) bool { return slices.Contains(f.plan.Stop, validator) }

// File returns the faults with which nodes must start: these, or else those of a test. t can be nil.
func (f Faults) File(t *Test) faultfile.File {
	if t == nil || f.AreApplied() {
		return f.plan.File
	}
	return faultfile.FromOrders(t.orders.Faults)
}

// Monitor adds the orders to what the monitor does. It also ends those that nodes have from an earlier operator.
func (f Faults) Monitor(n *nodemonitor.Network) {
	if f.AreApplied() {
		n.Faults = f.plan.Orders
		n.ConfirmedFaults = f.plan.Confirmed
	}

	hasOrder := func(node nodemonitor.Node) bool { return livefault.HasOrder(node.Status) }
	n.IsTested = n.IsTested || f.AreApplied() || slices.ContainsFunc(f.polled.Nodes, hasOrder)
}

// Status returns the value of status.faults.
func (f Faults) Status() []v1alpha1.FaultStatus {
	if f.invalid != nil {
		return []v1alpha1.FaultStatus{{Fault: "invalid", State: v1alpha1.FaultRejected, Message: f.invalid.Error()}}
	}
	if f.polled == nil {
		return nil
	}
	return f.plan.Status(f.polled.Statuses(), f.polled.MissedFaults)
}
