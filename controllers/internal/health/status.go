// Package health decides what the operator takes for alive: a status, the lease of a leader, a node and a pod. It is
// pure. Package conditions derives the content of a status.
package health

import (
	"bytes"
	"encoding/json"
	"reflect"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// HeartbeatDelay is the time after which a heartbeat is due. It leaves a second to queue and run the reconcile.
const HeartbeatDelay = converge.HeartbeatInterval - time.Second

// StatusUpdate is a new status of a network, and what it is based on.
type StatusUpdate struct {
	Now      time.Time
	Network  *v1alpha1.PosNetwork // with the old status
	Status   v1alpha1.PosNetworkStatus
	IsStored func() bool // the API server has exactly this status; a heartbeat saves the slow comparison

	Nodes    []topology.Node // that are polled
	PollTime time.Time       // zero before the first poll

	// Interval is the minimum time between writes that contain only new blocks.
	Interval time.Duration
}

// StatusPlan is what to do with a StatusUpdate.
type StatusPlan struct {
	Write bool
	// IsConfirmed says that a recent poll supports the status. Only then does a write renew the heartbeat.
	IsConfirmed bool
	// NeedsHeartbeat says that a reconcile must be scheduled for the next heartbeat.
	NeedsHeartbeat bool
	// Delay is positive if a changed status is written later.
	Delay time.Duration
}

// StatusHistory has the times of the last writes of a status. The zero value makes a heartbeat due at once.
type StatusHistory struct {
	LastWrite, LastHeartbeat time.Time
}

// Plan decides whether a status is written.
func (h *StatusHistory) Plan(u StatusUpdate) StatusPlan {
	hasNodes := len(u.Nodes) > 0
	if hasNodes && u.PollTime.IsZero() { // the first poll triggers another reconcile
		return StatusPlan{}
	}

	p := StatusPlan{
		IsConfirmed:    !hasNodes || u.Now.Sub(u.PollTime) <= converge.MaxPollAge,
		NeedsHeartbeat: converge.NeedsHeartbeat(&u.Network.Spec, u.Status.Phase),
	}
	isHeartbeatDue := p.NeedsHeartbeat && p.IsConfirmed && u.Now.Sub(h.LastHeartbeat) >= HeartbeatDelay

	switch wait := h.LastWrite.Add(u.Interval).Sub(u.Now); {
	case isHeartbeatDue:
		p.Write = true
	case u.IsStored():
		p.Write = false
	case wait > 0 && IsRoutine(u.Network.Status, u.Status):
		p.Delay = wait
	default:
		p.Write = true
	}
	return p
}

// RecordWrite must follow a write that has succeeded.
func (h *StatusHistory) RecordWrite(p StatusPlan, now time.Time) {
	h.LastWrite = now
	if p.IsConfirmed {
		h.LastHeartbeat = now
	}
}

// IsRoutine reports whether two statuses differ at most in what new blocks change.
func IsRoutine(before, after v1alpha1.PosNetworkStatus) bool {
	before, after = withoutChainProgress(before), withoutChainProgress(after)
	return reflect.DeepEqual(before, after) || IsSameStatus(before, after) // the first is faster, and mostly suffices
}

// IsSameStatus compares the JSON of two statuses, which has times in seconds.
func IsSameStatus(a, b v1alpha1.PosNetworkStatus) bool {
	x, err := json.Marshal(a)
	y, err2 := json.Marshal(b)
	return err == nil && err2 == nil && bytes.Equal(x, y)
}

// withoutChainProgress returns a status without the fields that change with each block.
func withoutChainProgress(s v1alpha1.PosNetworkStatus) v1alpha1.PosNetworkStatus {
	s = *s.DeepCopy()
	if s.Staking != nil {
		clearStakingProgress(&s)
	}
	s.Height = min(s.Height, 1) // the first block is reported at once
	s.HeadHash, s.HeadTime, s.Winners, s.Fairness = "", nil, nil, nil
	for i := range s.ValidatorStatuses {
		v := &s.ValidatorStatuses[i]
		v.Height, v.Drawn, v.Won, v.Missed = 0, 0, 0, 0
		v.OldestBlock = min(v.OldestBlock, 2) // the loss of the first block is reported at once
		v.ExecutedFrom = 0                    // it rises as the node prunes
	}
	for i := range s.Conditions {
		c := &s.Conditions[i]
		c.LastTransitionTime = metav1.Time{}
		switch c.Type { // their messages contain heights, numbers of draws, or free space
		case v1alpha1.ConditionLotteryFair, v1alpha1.ConditionDegraded, v1alpha1.ConditionReady, v1alpha1.ConditionStorageLow:
			c.Message = ""
		}
	}
	return s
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
