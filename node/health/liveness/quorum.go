package liveness

import (
	"slices"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/rpc/message"
)

var exclusionReasons = map[State]message.ExclusionReason{
	Offline:     message.ExcludedOffline,
	Suspended:   message.ExcludedSuspended,
	Withholding: message.ExcludedWithholding,
	Behind:      message.ExcludedBehind,
	Silent:      message.ExcludedSilent,
	cutOff:      message.ExcludedIsolated,
}

// count returns who can vote, without an outlook. The drops must be applied.
func (n Network) count() *message.Quorum {
	q := &message.Quorum{Stake: n.stake(n.votes)}
	for _, v := range n.Nodes {
		if v.Stake > 0 && v.State != Voting {
			q.Excluded = append(q.Excluded, message.Exclusion{Name: v.Name, Reason: exclusionReasons[v.State]})
		}
	}
	return q
}

// needsOneValidator reports whether the chain halts without the largest voter, or has only one proposer. The drops must
// be applied. A validator that is needed only as a relay goes unnoticed.
func (n Network) needsOneValidator() bool {
	var largest uint64
	for _, v := range n.Nodes {
		if v.State == Voting {
			largest = max(largest, v.Stake)
		}
	}
	proposers := slices.DeleteFunc(n.proposers(), func(v Node) bool { return v.State != Voting })

	return len(proposers) < 2 || !quorum.IsReached(n.stake(n.votes)-largest, n.total())
}

// withoutAbsences returns the network in which the validators that seem behind or silent vote.
func (n Network) withoutAbsences() Network {
	n.Nodes = slices.Clone(n.Nodes)
	for i, v := range n.Nodes {
		if v.State.IsAbsence() {
			n.Nodes[i].State = Voting
		}
	}
	return n
}

// ExclusionOf returns why a quorum does not count a validator.
func ExclusionOf(q *message.Quorum, name string) (reason message.ExclusionReason, isExcluded bool) {
	for _, e := range q.Excluded {
		if e.Name == name {
			return e.Reason, true
		}
	}
	return "", false
}
