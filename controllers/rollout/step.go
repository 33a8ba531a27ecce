package rollout

import (
	"cmp"

	"github.com/posnet/posnet/internal/control/converge"
)

// PodState is the revision of a validator's pod.
type PodState int

// The states of a pod.
const (
	PodNone    PodState = iota // there is no pod
	PodUnknown                 // the StatefulSet controller has not processed the newest template yet
	PodOld                     // it runs an earlier template
	PodCurrent                 // it runs the desired template
)

// Validator is a validator in a rollout.
type Validator struct {
	StakeRange

	Online bool // the node of the current pod responds, has caught up and votes
	// Applied is true if the StatefulSet has the desired template and does not hold its pod at an
	// earlier revision.
	Applied bool
	Pod     PodState
	// PodNotReady is true if the pod lacks the condition Ready, which follows the node's state
	// with a delay. Services and disruption budgets depend on the condition.
	PodNotReady bool
	Failure     string // why the pod does not start, a clause; empty: it may still start
}

// Network is the state of a rollout.
type Network struct {
	Validators []Validator // those with a StatefulSet, in the order of the spec
	// OrphanedStake is the effective stake, in tokens, of keys without a StatefulSet.
	OrphanedStake   uint64
	AllowQuorumLoss bool
}

// Step is the next step of a rollout.
type Step struct {
	// Apply are the validators whose pods may now run the desired template. At most one of them
	// is online and has to restart.
	Apply []string
	// ChainPausedBy is the validator in Apply that the quorum needs; empty: none.
	ChainPausedBy string
	// Delete are the validators whose pods must be deleted: they are offline with an earlier
	// template, and a StatefulSet replaces available pods only.
	Delete   []string
	Progress string // empty: there is no rollout
	// BlockedReason is why the rollout does not continue, and what to do; empty: it does.
	BlockedReason string
}

// NextStep returns the next step of a rollout. Pods that do not start, or that run the desired
// template already, are updated at once. The others follow one at a time, each after the previous
// one is online: first those that are offline, then by ascending stake. The result is the same
// until the state changes.
//
// Deprecated: It covers only a part of the rules for restarts. Read the conditions of the PosNetwork instead.
func NextStep(n Network) Step {
	r := converge.Rollout{AllowQuorumLoss: n.AllowQuorumLoss, Policy: converge.Cluster}
	var stakes []converge.StakeRange
	for _, v := range n.Validators {
		one := converge.Validator{Name: v.Name, Online: v.Online, Applied: v.Applied, Pod: converge.PodState(v.Pod)}
		one.PodReady = v.Online && !v.PodNotReady
		one.Failure.Message = v.Failure
		r.Validators = append(r.Validators, one)
		stakes = append(stakes, converge.StakeRange(v.StakeRange))
	}
	r.Forecast = converge.NewForecast(append(stakes, converge.NewStakeRange("", n.OrphanedStake)))

	next := r.Next()

	return Step{
		Apply: next.Release, ChainPausedBy: next.ChainPausedBy, Delete: next.Delete,
		Progress: next.Progress, BlockedReason: cmp.Or(next.BlockedReason, next.Waiting),
	}
}
