package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifests/stakeplan"
	"github.com/posnet/posnet/internal/protocol/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

// chain returns the validators of the chain; nil: no node has reported them.
func (s *observedState) chain() *stakeplan.Chain {
	if s.nodes.Validators == nil {
		return nil
	}

	return &stakeplan.Chain{Set: *s.nodes.Validators, Staking: s.nodes.Staking}
}

// members returns the validators that need a pod; nil: unknown.
//
// A list from before the height of the status does not count. While the others are down, a new node reports the validators
// of the genesis. One of those may have left since, and joined again with other keys.
func (s *observedState) members() *message.Validators {
	if list := s.nodes.Validators; list == nil || list.Height <= uint64(s.network.Status.Height) {
		return nil
	}
	members := s.chain().Members()

	return &members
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
		record(corev1.EventTypeWarning, eventBanned, "is banned for double signing: %s", nodestatus.PenaltyRemedy)
	case state == v1alpha1.ValidatorActive && old.Staking.State == v1alpha1.ValidatorJailed:
		record(corev1.EventTypeNormal, eventUnjailed, "has returned from jail")
	}
}
