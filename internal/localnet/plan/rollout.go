// Package plan has what processes and simulator share: the checks of a manifest, and their input to the control
// loop.
package plan

import (
	"reflect"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
)

// IsOutdated reports whether a node has to restart for its configuration. Peers change without a restart.
func IsOutdated(running, planned config.Config) bool {
	running.Peers = nil
	planned.Peers = nil

	return !reflect.DeepEqual(running, planned)
}

// LoopState returns the input of the control loop right after a poll, without the nodes and their reports. actual is the
// genesis of the chain, and planned is the one that the spec would give a new chain.
func LoopState(now time.Time, spec *v1alpha1.PosNetworkSpec, actual, planned *genesis.Genesis) converge.State {
	return converge.State{
		Time:         now,
		PollTime:     now,
		Spec:         spec,
		Desired:      planned.Validators,
		Jails:        actual.Params.Staking.Downtime.MinSignedPercent > 0,
		HasAuthority: true,
	}
}

// Chain returns the validators that a poll has found, or nil if no node has reported them.
func Chain(set *message.Validators, staking *message.Staking) *stakeplan.Chain {
	if set == nil {
		return nil
	}

	return &stakeplan.Chain{Set: *set, Staking: staking}
}

// Process describes a process to the control loop. One that does not run starts with the planned configuration.
func Process(v converge.Validator, isRunning, isOutdated bool) converge.Validator {
	v.HasRun = true // a node that has not run yet starts within the time that the others excuse
	v.Applied = !isRunning || !isOutdated
	v.PodRunning = isRunning
	v.PodReady = isRunning

	switch {
	case !isRunning:
		v.Pod = converge.PodNone
	case isOutdated:
		v.Pod = converge.PodOld
	default:
		v.Pod = converge.PodCurrent
	}

	return v
}

// WaitsForStart reports whether a result of Progress asks the user to start a validator.
func WaitsForStart(progress string) bool {
	return strings.Contains(progress, converge.StoppedValidatorsAdvice)
}

// Progress describes the actions of the control loop for the condition Progressing; empty: nothing is left to do.
func Progress(a converge.Actions) string {
	var clauses []string
	for _, blocker := range a.Blockers {
		clauses = append(clauses, blocker.Message)
	}

	return strings.Join(append(clauses, a.Progress...), "; ")
}
