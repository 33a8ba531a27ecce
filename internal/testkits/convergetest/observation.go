package convergetest

import (
	"slices"
	"strconv"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/hosts"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/manifests/stakeplan"
	"github.com/posnet/posnet/internal/protocol/nodestatus"
	"github.com/posnet/posnet/node/genesis"
)

func (o *operator) chain() *stakeplan.Chain {
	if o.polled.Validators == nil {
		return nil
	}

	return &stakeplan.Chain{Set: *o.polled.Validators, Staking: o.polled.Staking}
}

func (o *operator) observe(v *view) converge.State {
	w := o.world
	spec := &v.manifest.Spec
	s := converge.State{
		Time: w.now.time(), Spec: spec, Chain: o.chain(), Submissions: o.submissions, SubmitError: o.submitError,
		Jails: w.chain.genesis.Params.Staking.Downtime.MinSignedPercent > 0, HasAuthority: !v.cluster.isAuthorityLost,
		IsStarting: slices.Contains([]v1alpha1.Phase{"", v1alpha1.PhasePending, v1alpha1.PhaseHibernated}, w.status.Phase),
	}
	s.ReplacesOnDrain = o.replacesOnDrain
	s.Stored = new(*v.manifest)
	s.Stored.Status = w.status
	s.HasTest = slices.ContainsFunc(v.cluster.members[:], func(m member) bool { return m.isStopped })
	if o.pollTime != 0 {
		s.PollTime = o.pollTime.time()
	}

	s.Desired = desiredValidators(spec, &v.cluster)
	for _, desired := range spec.Validators {
		if i := indexOf(desired.Name); v.cluster.members[i].keys != (keyPair{}) {
			one := o.observeValidator(v, i)
			one.Stake = uint64(desired.Stake)
			s.Validators = append(s.Validators, one)
		}
	}

	for i, m := range v.cluster.members {
		name := nodeNames[i]

		// The real operator gives a chain without blocks a new genesis. The model lets the first validators hand it over.
		isOnChain := s.Chain != nil && s.Chain.HasName(name) || s.Chain == nil && (w.chain.height() == 0 || o.restartsFounder(v, name))
		if findSpec(spec, name) == nil && (m.hasSet() || m.hasSecret && isOnChain) {
			one := o.observeValidator(v, i)
			one.IsLeaving = true
			s.Validators = append(s.Validators, one)
		}
	}

	return s
}

// restartsFounder is the operator's rule for an unknown chain without any StatefulSet: it starts the validators of the genesis.
func (o *operator) restartsFounder(v *view, name string) bool {
	isFounder := slices.ContainsFunc(o.world.chain.genesis.Validators, func(g genesis.Validator) bool { return g.Name == name })

	return isFounder && !slices.ContainsFunc(v.cluster.members[:], member.hasSet)
}

func desiredValidators(spec *v1alpha1.PosNetworkSpec, c *cluster) (desired []genesis.Validator) {
	for _, v := range spec.Validators {
		if keys := c.members[indexOf(v.Name)].keys; v.Stake > 0 && keys != (keyPair{}) {
			desired = append(desired, genesis.Validator{
				Name: v.Name, Key: keys.sign, VRFKey: keys.vrf,
				Stake: uint64(v.Stake), CommissionPercent: uint64(v.CommissionPercent),
			})
		}
	}

	return desired
}

func (o *operator) observeValidator(v *view, i int) converge.Validator {
	m, name := v.cluster.members[i], nodeNames[i]
	desired := v.cluster.revisionOf(&v.manifest.Spec, i)
	polled := o.findPolled(name, m.pod)

	one := converge.Validator{
		Name: name, Key: m.keys.sign, IsNew: !m.hasSet(), IsStopped: m.isStopped,
		Online: polled.Standing.Counts && m.pod.endAt == 0, Unknown: polled.State == poll.Unknown && m.pod.exists(),
		HasRun: polled.Status != nil, Height: nodestatus.Height(polled.Status),
		Applied: isApplied(m, desired), IsReleased: m.hasSet() && !m.set.isHeld,
		Pod: podState(m, desired), Instance: strconv.Itoa(m.pod.uid),
		IsPodHeld: m.pod.exists() && m.pod.revision != m.set.update, PodRunning: m.pod.isAlive(), PodReady: m.pod.isReady,
	}
	claimAge := o.world.now.time().Sub(m.claimCreatedAt.time())
	one.HasNewVolume = !m.hasClaim || m.claimDeletedAt != 0 || claimAge < converge.NewVolumeTime
	if m.pod.isReady {
		one.ReadyFor = o.world.now.time().Sub(m.pod.readySince.time())
	}
	if m.claimDeletedAt != 0 && m.protectsClaim() && m.pod.endAt == 0 {
		one.VolumeLoss = name + " will lose its volume"
		one.VolumeDeletedAt = m.claimDeletedAt.time()
	}
	if m.pod.endAt == 0 {
		one.Failure = m.pod.failure
	}
	if m.pod.exists() || m.hasSet() {
		one.Placement = o.observePlacement(v, i)
		if o.replacesOnDrain && one.Placement.MustLeave() {
			one.Successor = o.observeSuccessor(v, i)
		}
		if issue, exists := one.Placement.Issue(); exists {
			one.Failure = issue
		}

		// The operator ends the wait for the scheduler in the same step in which it drops ownImage, which goes by the view.
		isAwaitedInView := m.pod.failureMayEnd && one.Failure.Reason == conditions.ReasonUnschedulable
		one.FailureMayEnd = isAwaitedInView || hosts.MayEnd(one.Failure, one.Placement.Pod.Age)
	}
	if m.lacksPod() && v.cluster.rejected == podCreations {
		one.Failure = conditions.Issue{Reason: conditions.ReasonQuotaExceeded, Message: "a policy rejects the pod of " + name}
	}
	if m.hasLostKeys() {
		one.CannotRestart = name + " lacks its Secret"
	}

	o.addHistory(&one, polled)
	return one
}

// addHistory adds what the stored status knows about a node, and the blocks that it has.
func (o *operator) addHistory(one *converge.Validator, polled poll.Node) {
	for _, status := range o.world.status.ValidatorStatuses {
		if status.Name == one.Name {
			one.LastWeight = uint64(status.EffectiveStake)
			one.HasRun = one.HasRun || status.Online || status.Height > 0
			one.OldestBlock = uint64(status.OldestBlock)
		}
	}
	if polled.Status != nil {
		one.OldestBlock = polled.Status.EarliestHeight
		one.Backfill = polled.Status.Backfill
	}
}

func isApplied(m member, desired revision) bool {
	switch {
	case m.set.template.own() != desired:
		return false
	case !m.set.isHeld:
		return true
	case m.pod.exists() && m.pod.endAt == 0:
		return m.pod.revision == m.set.update
	}

	return m.set.current == m.set.update
}

func podState(m member, desired revision) converge.PodState {
	switch {
	case !m.pod.exists():
		return converge.PodNone
	case !m.set.isObserved && !m.set.isHeld:
		return converge.PodUnknown
	case m.set.template.own() != desired || m.pod.endAt != 0 || m.pod.revision != m.set.update:
		return converge.PodOld
	}

	return converge.PodCurrent
}

// findPolled returns the result of the last poll, if that was for the pod.
func (o *operator) findPolled(name string, p pod) poll.Node {
	for _, n := range o.polled.Nodes {
		if n.Name == name && n.Instance == strconv.Itoa(p.uid) {
			return n
		}
	}

	return poll.Node{}
}

func findSpec(spec *v1alpha1.PosNetworkSpec, name string) *v1alpha1.Validator {
	for i := range spec.Validators {
		if spec.Validators[i].Name == name {
			return &spec.Validators[i]
		}
	}

	return nil
}
