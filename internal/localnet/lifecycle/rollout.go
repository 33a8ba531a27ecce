package lifecycle

import (
	"maps"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// RunsControlLoop reports whether the control loop may restart and remove the validators of a network.
func RunsControlLoop(spec *v1alpha1.PosNetworkSpec, validators int) bool {
	return !spec.Paused && !spec.Hibernate && validators > 0
}

// HasLiveFaults reports whether a node knows of a fault that posnet fault clear ends. Those of a test do not count.
func HasLiveFaults(polled *nodemonitor.Snapshot) bool {
	return slices.ContainsFunc(polled.Nodes, func(n nodemonitor.Node) bool {
		return n.Status != nil && n.Status.Faults != nil && len(n.Status.Faults.Active) > 0
	})
}

// IsEndingMaintenance reports whether the control loop is about to cause a block, because a validator is back from a restart.
// It assumes so if the poll has missed the staking state.
func IsEndingMaintenance(polled *nodemonitor.Snapshot) bool {
	if polled.Head == nil || polled.Head.Status.Halt != nil {
		return false
	}
	if polled.Staking == nil {
		return polled.Head.Status.Params.Staking.Enabled() // then a request has failed, and only the next poll can tell
	}

	return slices.ContainsFunc(polled.Nodes, func(n nodemonitor.Node) bool {
		pool := stakeplan.Chain{Staking: polled.Staking}.Find(n.Key)
		return n.Status != nil && pool.Maintenance && pool.ConfiguredStake > 0 && pool.State != message.ValidatorBanned
	})
}

// Step is one step of the control loop.
type Step struct {
	Polled   *nodemonitor.Snapshot
	Progress string                 // see plan.Progress
	Records  []topology.StakeChange // that the step submits
}

// IsChainKnown reports whether the poll has the current validator set. While nodes start, the first that responds may
// have an earlier state of the chain.
func (s Step) IsChainKnown() bool { return s.Polled.Validators != nil && len(s.Polled.CaughtUp()) > 0 }

// NextProgress returns the progress to show instead of the current one. While the chain is unknown, a step neither
// announces a change nor reports its end.
func (s Step) NextProgress(current string) string {
	isUpdate := s.Progress != "" && current != ""
	if s.IsChainKnown() || isUpdate {
		return s.Progress
	}
	return current
}

// IsLast reports whether the network is as in its manifest, given the submissions after the step.
func (s Step) IsLast(submissions stakeplan.Submissions) bool {
	hasWork := s.Progress != "" || len(s.Records) > 0 || len(submissions.Pending) > 0
	if hasWork || !s.IsChainKnown() {
		return false
	}

	// With staking, weights change without an edit.
	chain := stakeplan.Chain{Set: *s.Polled.Validators, Staking: s.Polled.Staking}
	if chain.Staking != nil {
		return !chain.HasMaintenance()
	}

	stakes := StakesOf(types.Hash{}, chain.Set)

	return maps.Equal(stakes.Effective, stakes.Upcoming)
}
