package controllers

import (
	"cmp"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/internal/health"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifests/stakeplan"
	"github.com/posnet/posnet/internal/protocol/nodestatus"
)

// loopState returns the input of the control loop.
func (s *observedState) loopState(d *desiredState) converge.State {
	sync := s.nodes.StakeSync
	state := converge.State{
		Time: s.now, Spec: &s.network.Spec, IsFrozen: d.objects == nil, IsStarting: s.isStarting(),
		HasAuthority: !s.keys.Authority.Public().IsZero(), PollTime: s.nodes.Time, Chain: s.chain(),
		Submissions: stakeplan.Submissions{Pending: sync.Pending, Committed: sync.Committed, MayLackEarlier: s.nodes.MayHaveEarlierRecords},
		SubmitError: s.nodes.StakeSyncError,
	}
	for _, r := range sync.Rejected {
		state.Submissions.Rejected = append(state.Submissions.Rejected, stakeplan.Rejection(r))
	}
	if g := d.topology.Genesis; g != nil {
		state.Desired = g.Validators
		state.Jails = s.keys.Genesis.Params.Staking.Downtime.MinSignedPercent > 0
	}

	for i, node := range d.topology.Nodes {
		var desired *appsv1.StatefulSet
		if d.objects != nil {
			desired = d.objects.Validators[i].StatefulSet
		}
		state.Validators = append(state.Validators, s.loopValidator(node, desired))
	}

	return state
}

// loopValidator returns the state of a node. desired is nil if the spec cannot be applied.
func (s *observedState) loopValidator(n topology.Node, desired *appsv1.StatefulSet) converge.Validator {
	live, pod, polled := s.cluster.StatefulSets[n.Name], s.cluster.Pods[n.Name], s.nodeOf(n)

	v := converge.Validator{
		Name: n.Name, Key: n.Keys.Sign, Stake: n.Stake, Height: nodestatus.Height(polled.Status),
		IsNew: live == nil, IsLeaving: slices.Contains(s.keys.Leaving, n.Name),
		IsStopped:  s.test.Stops(n.Name) || s.faults.Stops(n.Name),
		IsStranded: polled.Status != nil && polled.Status.Archive.IsStranded(),

		Pod: lifecycle.PodState(desired, live, pod), Applied: lifecycle.IsApplied(desired, live, pod),
		IsReleased: live != nil && !resources.IsHeld(live),

		Failure: s.podIssues[n.Name], FailureMayEnd: s.awaitsScheduler(n.Name), CannotRestart: s.cannotRestart(n.Name),
	}
	v.VolumeLoss, v.VolumeDeletedAt = s.volumeLoss(n.Name)
	if pod != nil {
		isAlive := pod.DeletionTimestamp.IsZero()
		awaitedHost := s.cluster.awaitedHost(n.Name, s.now)
		v.Instance = string(pod.UID)
		v.Host = cmp.Or(pod.Spec.NodeName, awaitedHost)
		v.AwaitsHost = awaitedHost != ""
		v.IsPodHeld = live != nil && !lifecycle.HasNewestRevision(pod, live)
		v.Unknown = polled.Unknown || polled.Name == ""
		v.PodRunning = isAlive && pod.Status.Phase == corev1.PodRunning
		v.PodReady = health.IsServing(pod)
	}
	if pod != nil && pod.DeletionTimestamp.IsZero() {
		v = v.WithStanding(polled.Standing)
	}
	if v.PodReady {
		v.ReadyFor = max(0, s.now.Sub(conditions.PodCondition(pod, corev1.PodReady).LastTransitionTime.Time))
	}

	responds := func(p nodemonitor.Node) bool { return p.Name == n.Name && p.Status != nil }
	v.HasRun = slices.ContainsFunc(s.nodes.Nodes, responds)
	for _, stored := range s.network.Status.ValidatorStatuses {
		if stored.Name == n.Name {
			v.LastWeight = uint64(stored.EffectiveStake)
			v.HasRun = v.HasRun || stored.Online || stored.Height > 0
		}
	}

	return v
}

// cannotRestart returns why a new pod of a validator would not start; empty: it would, or that is unknown.
func (s *observedState) cannotRestart(validator string) string {
	for _, issue := range s.keys.Issues {
		if issue.Reason == conditions.ReasonGenesisLost || issue.Reason == conditions.ReasonGenesisInvalid {
			return issue.Message
		}
	}

	_, isInUse := s.keys.PublicKeys[validator]
	if _, isStored := s.keys.Keys[validator]; isStored || !isInUse {
		return ""
	}

	if message := s.cluster.missingLabels("Secret", resources.KeysName(s.network.Name, validator)); message != "" {
		return message
	}
	return fmt.Sprintf("Secret %s is missing or has other keys. Restore it from a backup, or remove the validator "+
		"from the manifest while the chain runs", resources.KeysName(s.network.Name, validator))
}
