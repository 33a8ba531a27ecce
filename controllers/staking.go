package controllers

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/controllers/rollout"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/stakeplan"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// chain returns the validators of the chain. It has none until a node has reported them.
func (s *observedState) chain() stakeplan.Chain {
	if s.nodes.Validators == nil {
		return stakeplan.Chain{}
	}

	return stakeplan.Chain{Set: *s.nodes.Validators, Staking: s.nodes.Staking}
}

// members returns the validators that need a pod; nil: unknown.
func (s *observedState) members() *message.Validators {
	if s.nodes.Validators == nil {
		return nil
	}
	members := s.chain().Members()

	return &members
}

// stakeRange returns the weights that a validator has by the chain and by the spec.
func stakeRange(s *observedState, n topology.Node) rollout.StakeRange {
	weights := []uint64{n.Stake}
	if s.nodes.Validators != nil {
		weights = s.chain().Weights(n.Keys.Sign, n.Stake)
	} else { // with staking, the spec says little about the weight
		for _, v := range s.network.Status.ValidatorStatuses {
			if v.Name == n.Name && v.Staking.State != "" {
				weights = []uint64{uint64(v.EffectiveStake)}
			}
		}
	}

	r := rollout.NewStakeRange(n.Name, weights...)
	if n.Stake > 0 { // a banned validator must not become the full node that serves all clients
		r.High = max(r.High, 1)
	}
	return r
}

// usesMaintenance reports whether the network jails validators, and the operator can prevent it.
func (s *observedState) usesMaintenance() bool {
	return s.keys.Genesis.Params.Staking.Downtime.MinSignedPercent > 0 && !s.keys.Authority.Public().IsZero()
}

// awaitsMaintenance reports whether stopping a validator now could jail it.
func (s *observedState) awaitsMaintenance(key types.PublicKey) bool {
	ends := func(c topology.StakeChange) bool { return c.Key == key && !c.Maintenance }
	isEnding := slices.ContainsFunc(slices.Concat(s.nodes.StakeSync.Pending, s.nodes.StakeSync.Committed), ends)

	return s.nodes.Staking == nil || isEnding || s.chain().CountsAbsences(key)
}

// mayWait reports whether there is time left to wait for maintenance. The time starts with the first poll, and
// does not run while the network is paused.
func (s *observedState) mayWait(subject string, h *networkHistory) bool {
	return s.nodes.Time.IsZero() || s.network.Spec.Paused || h.maintenanceWait.Continues(subject, s.chain(), s.now)
}

// planMaintenance holds back the restart of a healthy validator until the chain no longer counts its absences.
// The chain stores who is in maintenance, so that another operator can continue.
func (s *observedState) planMaintenance(d *desiredState, n rollout.Network, h *networkHistory) {
	step := &d.rolloutStep
	waiting := ""

	for _, v := range n.Validators {
		key := s.keys.PublicKeys[v.Name].Sign
		isHealthy := v.Online || !v.PodNotReady && v.Failure == "" // it may only have missed a poll
		isRestarting := v.Applied && v.Pod != rollout.PodCurrent

		switch {
		case s.test.Stops(v.Name):
		case isHealthy && v.Pod == rollout.PodOld && slices.Contains(step.Apply, v.Name):
			d.maintenance.Begin = append(d.maintenance.Begin, key)
			if s.awaitsMaintenance(key) {
				waiting = v.Name
			}
		case !v.Online && s.isLate(v.Name):
			d.maintenance.Begin = append(d.maintenance.Begin, key)
		case isRestarting || !v.Online:
			d.maintenance.Keep = append(d.maintenance.Keep, key)
		}
	}
	d.maintenance = h.maintenanceExpiry.Apply(d.maintenance, s.chain(), s.now)

	if waiting == "" {
		h.maintenanceWait = stakeplan.Wait{}
	} else if s.mayWait(waiting, h) {
		step.Apply = slices.DeleteFunc(step.Apply, func(name string) bool { return name == waiting })
		step.ChainPausedBy = ""
		step.Progress += "; waiting for the chain to excuse the absence of " + waiting
	}
}

// isLate reports whether the chain has started without a validator whose node has never run. The nodes excuse it for
// a minute, but a pod can wait much longer for its host, volume and image.
func (s *observedState) isLate(name string) bool {
	if s.nodes.Staking == nil || s.nodes.Staking.Head == 0 {
		return false
	}

	responds := func(n nodemonitor.Node) bool { return n.Name == name && n.Status != nil }
	hasRun := func(v v1alpha1.ValidatorStatus) bool { return v.Name == name && (v.Online || v.Height > 0) }

	return !slices.ContainsFunc(s.nodes.Nodes, responds) &&
		!slices.ContainsFunc(s.network.Status.ValidatorStatuses, hasRun)
}

// planHibernation keeps the nodes running until all are in maintenance. Pods neither stop nor start at the same
// time, and a quorum of them would jail the others.
func (s *observedState) planHibernation(d *desiredState, h *networkHistory) {
	h.maintenanceExpiry = stakeplan.Expiry{}

	isWaiting := false
	for _, n := range d.topology.Nodes {
		d.maintenance.Keep = append(d.maintenance.Keep, n.Keys.Sign)
		if pod := s.cluster.Pods[n.Name]; isPodReady(pod) && pod.DeletionTimestamp.IsZero() {
			d.maintenance.Begin = append(d.maintenance.Begin, n.Keys.Sign)
			isWaiting = isWaiting || s.awaitsMaintenance(n.Keys.Sign)
		}
	}

	if isWaiting && s.mayWait("all validators", h) {
		d.objects = nil
		s.progress = append(s.progress, "waiting for the chain to excuse the absence of all validators")
	}
}

// clearStakingProgress removes what rewards and delegations change with each block or epoch.
func clearStakingProgress(s *v1alpha1.PosNetworkStatus) {
	s.Staking = &v1alpha1.StakingStatus{Burned: s.Staking.Burned}
	s.TotalStake = 0
	s.OnlineStake = 0
	s.FaultMargin = 0

	for i := range s.ValidatorStatuses {
		v := &s.ValidatorStatuses[i]
		v.EffectiveStake = min(v.EffectiveStake, 1)
		v.Staking.OwnStake = 0
		v.Staking.DelegatedStake = 0
		v.Staking.Rewards = 0
		v.Staking.CountedBlocks = 0
		v.Staking.SignedBlocks = 0
	}

	for i := range s.Conditions { // their messages contain stakes
		s.Conditions[i].Message = ""
	}
}

// recordPenalties reports what has happened to a validator between two statuses.
func (r *Reconciler) recordPenalties(ctx context.Context, n *v1alpha1.PosNetwork, old, now v1alpha1.ValidatorStatus) {
	record := func(eventType, reason, format string, args ...any) {
		r.recordEvent(ctx, n, now.Name, eventType, reason, "validator "+now.Name+" "+format, args...)
	}

	if lost := now.Staking.Slashed - old.Staking.Slashed; lost > 0 && old.Staking.State != "" {
		record(corev1.EventTypeWarning, eventSlashed, "and its delegators have lost %d tokens", lost)
	}

	switch state := now.Staking.State; {
	case state == old.Staking.State:
	case state == v1alpha1.ValidatorJailed:
		record(corev1.EventTypeWarning, eventJailed,
			"has signed too few blocks, and is jailed until height %d", now.Staking.JailedUntil)
	case state == v1alpha1.ValidatorBanned && now.Stake > 0:
		record(corev1.EventTypeWarning, eventBanned,
			"is banned for double signing: replace it in spec.validators by one with another name")
	case state == v1alpha1.ValidatorActive && old.Staking.State == v1alpha1.ValidatorJailed:
		record(corev1.EventTypeNormal, eventUnjailed, "has returned from jail")
	}
}
