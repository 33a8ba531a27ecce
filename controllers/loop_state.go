package controllers

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// loopState returns the input of the control loop.
func (s *observedState) loopState(d *desiredState) converge.State {
	state := converge.State{
		Time: s.now, Spec: &s.network.Spec, IsFrozen: d.objects == nil && !d.isSettled, IsStarting: s.isStarting(),
		HasAuthority: !s.keys.Authority.Public().IsZero(), PollTime: s.nodes.Time, Chain: s.chain(),
		Submissions: s.nodes.StakeSync, SubmitError: s.nodes.StakeSyncError,
		HasFaults:       slices.ContainsFunc(s.faults.Status(), isActiveFault),
		ReplacesOnDrain: s.replacesOnDrain, Stored: s.network, HasTest: s.test.IsUnderWay(), LacksBudgets: !s.hasBudgets,
	}
	if s.faults.AreApplied() {
		state.VotingGroups = s.faults.VotingGroups
	}
	if g := d.topology.Genesis; g != nil {
		state.Desired = g.Validators
		state.Jails = s.keys.Genesis.Params.Staking.Downtime.MinSignedPercent > 0
	}

	cluster := s.cluster.view()
	for i, node := range d.topology.Nodes {
		var desired *appsv1.StatefulSet
		if d.isSettled {
			desired = s.cluster.StatefulSets[node.Name]
		} else if d.objects != nil {
			desired = d.objects.Validators[i].StatefulSet
		}

		v := s.loopValidator(cluster, node, desired)
		if d.objects != nil {
			v.Successor = s.successor(d.objects.Validators[i])
		}
		state.Validators = append(state.Validators, v)
	}

	return state
}

// loopValidator returns the state of a node. desired is nil if the spec cannot be applied.
func (s *observedState) loopValidator(cluster lifecycle.Cluster, n topology.Node, desired *appsv1.StatefulSet) converge.Validator {
	v := cluster.Validator(n, desired, s.nodes, s.now)
	v.IsLeaving = slices.Contains(s.keys.Leaving, n.Name)
	v.IsStopped = s.isStopped(n.Name)

	v.Failure = s.podIssues[n.Name]
	v.FailureMayEnd = s.awaitsScheduler(n.Name)
	v.CannotRestart = s.cannotRestart(n.Name)
	v.VolumeLoss, v.VolumeDeletedAt = s.volumeLoss(n.Name)

	claim := s.cluster.Claims[n.Name]
	v.HasNewVolume = claim == nil || !claim.DeletionTimestamp.IsZero() || s.now.Sub(claim.CreationTimestamp.Time) < converge.NewVolumeTime

	v.Placement = s.cluster.Placements[n.Name]
	if pod := &v.Placement.Pod; pod.IsScheduled && desired != nil { // the edit may be the toleration that its host needs
		pod.Tolerations = slices.Concat(pod.Tolerations, desired.Spec.Template.Spec.Tolerations)
	}

	return v
}

// isStopped reports whether a test or a fault wants a node to be down.
func (s *observedState) isStopped(node string) bool {
	return s.test.Stops(node) || s.faults.Stops(node)
}

// cannotRestart returns why a new pod of a validator would not start; empty: it would, or that is unknown.
func (s *observedState) cannotRestart(validator string) string {
	return lifecycle.KeyInventory{
		Network: s.network.Name, InUse: s.keys.PublicKeys, Stored: s.keys.Keys,
		Issues: s.keys.Issues, MissingLabels: s.cluster.missingLabels,
	}.CannotRestart(validator)
}

func isActiveFault(f v1alpha1.FaultStatus) bool { return f.State == v1alpha1.FaultActive }
