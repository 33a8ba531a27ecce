package conditions

import (
	"slices"

	"github.com/posnet/posnet/internal/protocol/liveness"
	"github.com/posnet/posnet/node/rpc/message"
)

// findHalt returns why the chain cannot make a block although a quorum is online. Unlike a stall, that also shows on
// an idle chain.
func (e *evaluation) findHalt() string {
	if e.Validators == nil || e.Hibernated || !e.isQuorum(e.onlineStake) {
		return ""
	}

	if halt := e.network().Halt(); halt != nil {
		return halt.Message
	}
	return ""
}

// stallReason returns ReasonValidatorsBehind if the chain only waits for validators that do not vote yet.
func (e *evaluation) stallReason() string {
	if e.findHalt() == "" {
		return ReasonChainStalled
	}

	network := e.network()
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

// network combines what each node reports of itself.
func (e *evaluation) network() liveness.Network {
	network := liveness.FromValidators(*e.Validators, func(v message.Validator) liveness.State {
		i := slices.IndexFunc(e.Nodes, func(n Node) bool { return n.Name == v.Name && n.Status != nil && n.Status.Key == v.Key })
		if i < 0 {
			return liveness.Offline
		}
		return votingState(e.Nodes[i].Status)
	})

	dropped := map[[2]string]bool{}
	for _, n := range e.Nodes {
		if _, isListed := e.stakes.validators[n.Name]; !isListed { // it can relay votes
			network.Nodes = append(network.Nodes, liveness.Node{Name: n.Name, State: liveness.VotingIf(n.Status != nil)})
		}
		if n.Status != nil && n.Status.Faults != nil {
			for _, l := range n.Status.Faults.Links {
				dropped[[2]string{n.Name, l.Validator}] = l.Disconnected || l.Cut
			}
		}
	}

	if len(dropped) > 0 {
		network.Drops = func(from, to string) bool { return dropped[[2]string{from, to}] }
	}
	return network
}

func votingState(s *message.Status) liveness.State {
	switch {
	case s.Faults != nil && s.Faults.Withhold != nil:
		return liveness.Withholding
	case !s.Voting && s.Warning != "": // a node explains each suspension
		return liveness.Suspended
	}
	return liveness.Voting
}

// drawFrom returns the height from which a validator can propose; 0: the chain has reached it.
func (e *evaluation) drawFrom(v message.Validator) int64 {
	if v.DrawFrom <= e.Validators.Height {
		return 0
	}
	return toInt64(v.DrawFrom)
}
