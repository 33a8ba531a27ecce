// Package plan has the decisions about a manifest and its edits that processes and simulator share. They
// use the same packages as the operator.
package plan

import (
	"reflect"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/rollout"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/stakeplan"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

// RestartTimeout is how long the next restart waits for the previous validator to be online. That takes
// longer only if the network has other problems, such as a lost quorum.
const RestartTimeout = 15 * time.Second

// IsOutdated reports whether a node has to restart for its configuration. Peers change without a restart.
func IsOutdated(running, planned config.Config) bool {
	running.Peers = nil
	planned.Peers = nil

	return !reflect.DeepEqual(running, planned)
}

// NextRestart selects one of the outdated nodes, and describes the state of the rollout. The name is empty if
// spec.disruption allows none of them to restart. Unlike in a cluster, nodes that are offline do not hold
// up the others: on this host, the user has stopped them. staking is nil on a network without it.
func NextRestart(spec *v1alpha1.PosNetworkSpec, staking *message.Staking, outdated []string) (name, progress string) {
	for _, name := range outdated {
		if progress = blockedReason(spec, staking, name); progress == "" {
			return name, "restarting " + name + " with its new configuration"
		}
	}

	return "", progress
}

// blockedReason returns why the operator would not restart a node, even with all others online.
func blockedReason(spec *v1alpha1.PosNetworkSpec, staking *message.Staking, name string) string {
	n := rollout.Network{AllowQuorumLoss: ptr.Deref(spec.Disruption.AllowQuorumLoss, true)}
	for _, v := range topology.Validators(spec) {
		one := rollout.Validator{StakeRange: stakeRange(v, staking), Online: true, Pod: rollout.PodOld}
		if v.Name != name {
			one.Applied = true
			one.Pod = rollout.PodCurrent
		}
		n.Validators = append(n.Validators, one)
	}

	return rollout.NextStep(n).BlockedReason
}

// stakeRange returns the weights of a validator during the restarts, which precede changes of its stake.
func stakeRange(v topology.Validator, staking *message.Staking) rollout.StakeRange {
	if staking == nil {
		return rollout.NewStakeRange(v.Name, v.Stake)
	}

	chain := stakeplan.Chain{Staking: staking}
	for _, member := range chain.Members().Validators {
		if member.Name == v.Name {
			return rollout.NewStakeRange(v.Name, chain.Weights(member.Key, member.Stake)...)
		}
	}

	return rollout.NewStakeRange(v.Name, 0)
}

// StakeProgress describes stake changes for the condition Progressing.
func StakeProgress(c rollout.Changes) string {
	parts := []string{topology.FormatChanges(c.Send), c.Waiting, c.BlockedReason}

	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), "; ")
}
