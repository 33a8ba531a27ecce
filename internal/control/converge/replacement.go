package converge

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/node/health/archive"
	"github.com/posnet/posnet/node/health/nodestatus"
)

// Replacement is the plan to give a validator an empty volume. It follows from the status, so that commands can make it.
type Replacement struct {
	network   *v1alpha1.PosNetwork
	validator v1alpha1.ValidatorStatus

	// These override the status for a step of ReplacementSteps.
	down     []string // nodes whose pod or host is down
	group    []string // nodes that are replaced at the same time
	restored []string // nodes of earlier steps
}

// NewReplacement returns the plan for a validator, and whether the network has it.
func NewReplacement(n *v1alpha1.PosNetwork, validator string) (Replacement, bool) {
	v, ok := findStatus(n, validator)

	return Replacement{network: n, validator: v}, ok
}

// Name returns the name of the validator.
func (r Replacement) Name() string { return r.validator.Name }

func findStatus(n *v1alpha1.PosNetwork, validator string) (v1alpha1.ValidatorStatus, bool) {
	for _, v := range n.Status.ValidatorStatuses {
		if v.Name == validator {
			return v, true
		}
	}

	return v1alpha1.ValidatorStatus{}, false
}

// frozenReasons are the reasons of Stalled with which the operator creates no volume claim.
var frozenReasons = []string{
	conditions.ReasonInvalidSpec, conditions.ReasonUnsupportedProtocol, conditions.ReasonGenesisLost,
}

// Check returns an error if the validator would not start again, or a new volume would not help it.
func (r Replacement) Check() error { return cmp.Or(r.checkNetwork(), r.checkNode()) }

// checkNetwork is the part of Check that concerns all validators.
func (r Replacement) checkNetwork() error {
	n, v := r.network, r.validator
	stalled := meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionStalled)

	switch {
	case n.Spec.Paused || n.Spec.Hibernate:
		return fmt.Errorf("network %s is paused or hibernated, so that the validator would not start again: "+
			"set spec.paused and spec.hibernate to false", n.Name)
	case n.Status.ObservedGeneration != n.Generation:
		return errors.New("the operator has not reported on the newest manifest: check that it runs, and try again")
	case stalled != nil && stalled.Status == metav1.ConditionTrue && slices.Contains(frozenReasons, stalled.Reason):
		return fmt.Errorf("%s could not start again: %s", v.Name, stalled.Message)
	}

	return nil
}

// checkNode is the part of Check that concerns the validator alone.
func (r Replacement) checkNode() error {
	switch v := r.validator; {
	case v.CannotRestart != "":
		return fmt.Errorf("%s could not start again: %s", v.Name, v.CannotRestart)
	case isOutForGood(v.Staking):
		return fmt.Errorf("%s is banned or slashed to zero, which a new volume does not change: %s",
			v.Name, nodestatus.PenaltyRemedy)
	}

	return nil
}

func isOutForGood(pool v1alpha1.ValidatorStaking) bool {
	return pool.State == v1alpha1.ValidatorBanned ||
		pool.State == v1alpha1.ValidatorJailed && pool.OwnStake+pool.DelegatedStake == 0
}

// Risk returns why the validator could sign votes that conflict with earlier ones; empty: it could not.
//
// A validator that has lost its double-sign state waits until the chain is above the heights at which it may have
// voted. If the chain needs its vote to get there, it votes again at these heights: see package rejoin.
func (r Replacement) Risk() string {
	others, total := r.countVotes(func(v1alpha1.ValidatorStatus) bool { return true })
	if total == 0 {
		return "no node has reported the stakes, so the chain may need the votes of " + r.validator.Name
	}

	if r.validator.EffectiveStake > 0 && Liveness(&r.network.Status, r.keepsVoting).LacksProposer() {
		return fmt.Sprintf("the chain cannot continue without %s, which would vote again at heights that it may have "+
			"signed: the others that vote are new, and cannot propose yet", r.validator.Name)
	}

	if quorum.IsReached(others, total) {
		others, total = r.countVotes(func(v v1alpha1.ValidatorStatus) bool { return v.Stake > 0 }) // the rest is leaving
	}
	if r.validator.EffectiveStake == 0 || total == 0 || quorum.IsReached(others, total) {
		return ""
	}

	return fmt.Sprintf("the chain cannot continue without %s, which would vote again at heights that it may have "+
		"signed: the others that vote have %d of %d stake, and more than two thirds are required",
		r.validator.Name, others, total)
}

// LateVoter returns another validator that the status may count again in a moment, for example after a poll that has
// timed out; empty: there is none. It can be one of the same step, which then gets a step of its own.
func (r Replacement) LateVoter() string {
	for _, v := range r.network.Status.ValidatorStatuses {
		seemsHealthy := conditions.IsPresent(v) && v.EffectiveStake > 0 && !slices.Contains(r.down, v.Name)
		if seemsHealthy && v.Name != r.validator.Name && !r.keepsVoting(v) {
			return v.Name
		}
	}

	return ""
}

// StartingVoter returns another validator that starts or moves, if the chain needs the votes of this one until its return.
// For a validator that does not vote there is none, because the other one may be waiting for it.
func (r Replacement) StartingVoter() (name string, exists bool) {
	if !r.validator.Voting || r.Risk() == "" {
		return "", false
	}

	for _, v := range r.network.Status.ValidatorStatuses {
		isReturning := v.Starting || v.Moving
		if isReturning && v.EffectiveStake > 0 && v.Name != r.validator.Name {
			return v.Name, true
		}
	}
	return "", false
}

// LeavesCopy reports whether another node that responds has the chain.
func (r Replacement) LeavesCopy() bool {
	return slices.ContainsFunc(r.network.Status.ValidatorStatuses, func(v v1alpha1.ValidatorStatus) bool {
		hasHead := r.remains(v) && v.Online && v.Height >= r.network.Status.Height

		return hasHead || r.keepsVoting(v)
	})
}

// Deletion returns the input of the rule for the last copy, for all nodes that are replaced together with this one.
func (r Replacement) Deletion() archive.Deletion {
	n := r.network

	d := archive.Deletion{Head: uint64(n.Status.Height), KeepBlocks: uint64(ptr.Deref(n.Spec.Storage.KeepBlocks, 0))}
	for _, h := range Holders(n) {
		switch {
		case h.Name == r.validator.Name, slices.Contains(r.group, h.Name):
			d.Nodes = append(d.Nodes, h)
		case !slices.Contains(r.down, h.Name):
			d.Peers = append(d.Peers, h)
		}
	}

	return d
}

// Later returns the same replacement with a later status of the network, in which no other node counts as down.
func (r Replacement) Later(n *v1alpha1.PosNetwork) Replacement {
	later, _ := NewReplacement(n, r.validator.Name)
	later.group = r.group

	return later
}

// remains reports whether a node keeps its pod and its volume during the replacement.
func (r Replacement) remains(v v1alpha1.ValidatorStatus) bool {
	return v.Name != r.validator.Name && !slices.Contains(r.down, v.Name) && !slices.Contains(r.group, v.Name)
}

// keepsVoting reports whether a node votes during the replacement.
func (r Replacement) keepsVoting(v v1alpha1.ValidatorStatus) bool {
	return slices.Contains(r.restored, v.Name) || (r.remains(v) && v.Voting)
}

// terminationDelay is how long a pod may remain after its grace period.
const terminationDelay = 30 * time.Second

// IsDeletionOverdue reports whether a kubelet should have removed a pod with this deletionTimestamp, which can be nil.
// That detects a lost host even if the pod has never been ready.
func IsDeletionOverdue(deletion *metav1.Time, now time.Time) bool {
	return deletion != nil && now.Sub(deletion.Time) > terminationDelay
}

// HostState is what a command has found out about the kubelet of a host.
type HostState int

// The states of a host.
const (
	HostUnknown HostState = iota // the user may not look, or the cluster has no heartbeats
	HostAlive                    // it has sent a heartbeat since the command has read the pod
	HostLost                     // it sends none, or its Node is deleted
)

// Hosts returns where a process of the validator can be. podHost is that of its pod; empty: it has none.
func (r Replacement) Hosts(podHost string) []string {
	return slices.DeleteFunc(slices.Compact([]string{r.validator.Host, podHost}), func(host string) bool { return host == "" })
}

// HostRisk returns why the old process could run next to the new one; empty: it could not. states has the result of Hosts.
//
// Kubernetes keeps a pod until its kubelet has ended the process. Without a pod on that host, nothing waits for the
// process: the last one may have been deleted by force.
func (r Replacement) HostRisk(podHost string, states map[string]HostState) string {
	for _, host := range r.Hosts(podHost) {
		switch state := states[host]; {
		case state == HostLost:
			return fmt.Sprintf("host %s does not respond, and %s may still run and vote there: shut the host down first",
				host, r.validator.Name)
		case state == HostUnknown && host != podHost:
			return fmt.Sprintf("%s may still run and vote on host %s, whose heartbeat cannot be read: "+
				"make sure that the host is ready, or shut down", r.validator.Name, host)
		}
	}

	return ""
}

// countVotes returns the stake of some validators, and the part that votes without the one that is replaced.
func (r Replacement) countVotes(counts func(v1alpha1.ValidatorStatus) bool) (others, total uint64) {
	for _, v := range r.network.Status.ValidatorStatuses {
		if !counts(v) {
			continue
		}

		total += uint64(v.EffectiveStake)
		if r.keepsVoting(v) {
			others += uint64(v.EffectiveStake)
		}
	}

	return others, total
}

// IsDone reports whether the validator votes, by a later status of the network.
func (r Replacement) IsDone(later *v1alpha1.PosNetwork) bool {
	v, _ := findStatus(later, r.validator.Name)

	return v.Voting
}
