package nettest

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/rpc/message"
)

func (s *step) stops(validator string) bool { return slices.Contains(s.Stop, validator) }

// Orders returns what a driver must ensure in the current state of a test. The network can be nil.
func (t *Test) Orders(status *v1alpha1.PosTestStatus, network *v1alpha1.PosNetwork) Orders {
	if status.Verdict != "" || network == nil {
		return Orders{}
	}
	if len(status.Steps) == 0 {
		return Orders{Load: t.load != nil && t.findNetworkIssue(network) == ""}
	}
	last := len(status.Steps) - 1
	current, s := &t.steps[last], &status.Steps[last]
	o := Orders{Load: t.load != nil, Ledger: t.ledgerOrders(current, status.Network)}
	o.Ledger.Probe = current.probeOrder(s)
	o.StopLoad, o.Stop, o.Faults = current.isFinal, t.stopped(status), map[string]message.Faults{}
	if current.isEditDue(s, network) && pendingEdit(status) == nil {
		o.Edit = current.Apply.Raw
	}

	o.Wipe = without(current.Wipe, slices.Concat(s.Wiped, t.exempted(status)))

	validators := topology.ValidatorNames(&network.Spec)
	faulty := t.faultyNetwork(status, validators)
	for _, name := range validators {
		if f, hasFaults := faulty.Order(t.name, name); hasFaults {
			o.Faults[name] = f
		}
	}
	return o
}

// isEditDue reports whether the edit of a step must be applied now. That is after the start of the step, so that its
// expressions see the whole rollout, unless the faults may need the edit: a new node, or one that can misbehave.
func (s *step) isEditDue(status *v1alpha1.TestStepStatus, network *v1alpha1.PosNetwork) bool {
	if s.Apply == nil || status.Generation > 0 {
		return false
	}

	names := topology.ValidatorNames(&network.Spec)
	isNew := func(name string) bool { return !slices.Contains(names, name) }
	needsEdit := func(f testfault.Fault) bool { return f.Misbehavior != nil || slices.ContainsFunc(f.Validators, isNew) }

	return status.StartTime != nil || slices.ContainsFunc(s.faults, needsEdit)
}
