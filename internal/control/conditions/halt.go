package conditions

import (
	"slices"

	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
)

// assess applies the rule for who can vote.
func assess(o Observation) ([]liveness.Standing, liveness.Network) {
	reports := make([]liveness.Report, len(o.Nodes))
	for i, n := range o.Nodes {
		reports[i] = liveness.Report{Name: n.Name, Status: n.Status, IsLate: n.IsAbsent || n.IsIsolated}
	}

	return liveness.Assess(o.Validators, reports)
}

// findHalt returns why the chain cannot make a block although a quorum is online. Unlike a stall, that also shows on
// an idle chain.
func (f *facts) findHalt() string {
	if f.Validators == nil || f.Hibernated || !f.isQuorum(f.onlineStake) {
		return ""
	}

	if halt := f.network.Halt(); halt != nil {
		return halt.Message
	}
	return ""
}

// stallReason returns ReasonValidatorsBehind if the chain only waits for validators that do not vote yet.
func (e *evaluation) stallReason() string {
	if e.findHalt() == "" {
		return ReasonChainStalled
	}

	network := e.network
	network.Nodes = slices.Clone(network.Nodes)
	for i, n := range network.Nodes {
		if n.State == liveness.Suspended {
			network.Nodes[i].State = liveness.Voting
		}
	}

	if network.Halt() == nil {
		return ReasonValidatorsBehind
	}
	return ReasonChainStalled
}

// drawFrom returns the height from which a validator can propose; 0: the chain has reached it.
func (e *evaluation) drawFrom(v message.Validator) int64 {
	if v.DrawFrom <= e.Validators.Height {
		return 0
	}
	return toInt64(v.DrawFrom)
}
