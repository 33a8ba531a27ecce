package supervisor

import (
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
)

// removeValidator stops a validator that has left the chain. Only the reconciler calls it.
func (s *Supervisor) removeValidator(name string, polled *nodemonitor.Snapshot) error {
	removed := s.validators.find(name)
	next := s.setup

	var successor *process
	if removed.state().Metrics != "" {
		successor = s.findSuccessor(name, polled)
	}
	if successor != nil {
		next.addresses = next.addresses.WithGateway(successor.name)
	}

	setup, err := s.planner.planDeparture(next, name)
	if err == nil {
		err = s.setPlan(setup, s.progress)
	}
	if err != nil {
		return err
	}

	errs := []error{s.launcher.closeAll(processList{removed})}
	for _, v := range s.validators {
		errs = append(errs, s.launcher.writePeers(v))
	}
	if successor != nil && !lifecycle.HandoverNeedsRollout(&setup.manifest.Spec) { // otherwise the next step finds it outdated
		errs = append(errs, s.launcher.restart(successor))
	}
	return errors.Join(append(errs, s.Dir.SetMembers(s.validators.names()))...)
}

// findSuccessor returns who takes over the console and the metrics, or nil. It tells the user either way.
func (s *Supervisor) findSuccessor(leaving string, polled *nodemonitor.Snapshot) *process {
	h := lifecycle.Handover{Spec: &s.setup.manifest.Spec, HasFixedPort: s.planner.options.Ports.Metrics != 0}
	for _, n := range polled.Nodes {
		isStaying := s.validators.find(n.Name) != nil && !slices.Contains(s.setup.leaving, n.Name)
		if isStaying && n.Standing.CountsForQuorum && n.Status != nil {
			h.Voters = append(h.Voters, n.Name)
			h.HasPendingRecords = h.HasPendingRecords || n.Status.PoolSize+n.Status.PoolQueued > 0
		}
	}

	name, err := h.Successor()
	if err != nil {
		s.Journal.Notice(leaving, fmt.Sprintf("its metrics and any console are closed until the network starts again, because %v", err))
		return nil
	}

	s.Journal.Notice(name, "it restarts to serve the metrics and any console in place of "+leaving)
	return s.validators.find(name)
}
