package poll

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Lists are what the head reports of the whole network. Each is nil until a head has sent it.
type Lists struct {
	Validators       *message.Validators
	Staking          *message.Staking // also nil on a network without staking
	Fairness         *message.Fairness
	Evidence         []message.Evidence // of votes
	ProposalEvidence []message.ProposalEvidence
}

// listCache keeps the lists until the head has another block or other evidence.
type listCache struct {
	Lists
	headHash      types.Hash
	evidenceCount int
}

// areNewer reports whether the lists are of a later height than the head, whose nodes may all be down. If a quorum
// responds, the chain itself has gone back, as after a restore.
func (l *listCache) areNewer(head *Node, nodes []*Node) bool {
	if l.Validators == nil || l.Validators.Height <= head.Status.Height+1 {
		return false
	}

	var responding, total uint64
	for _, v := range l.Validators.Validators {
		total += v.EffectiveStake
		if slices.ContainsFunc(nodes, func(n *Node) bool { return n.Key == v.Key && n.Status != nil }) {
			responding += v.EffectiveStake
		}
	}

	return !quorum.IsReached(responding, total)
}

// update requests the lists if they may have changed. After a failure, the next call tries again.
func (l *listCache) update(ctx context.Context, c Client, head *message.Status, network Network) {
	if l.headHash == head.HeadHash && l.evidenceCount == head.Evidence {
		return
	}

	validators, err := c.Validators(ctx, 0)
	if err != nil {
		return
	}

	fairness, err := c.Fairness(ctx)
	if err != nil {
		return
	}
	if !network.Trusted {
		fairness.Participants = nil // up to 1000 guests, which the status does not show
	}

	if l.evidenceCount != head.Evidence {
		list, err := c.EvidenceList(ctx)
		if err != nil {
			return
		}
		l.addEvidence(list, network.ID)
	}

	if head.Params.Staking.Enabled() {
		staking, err := c.Staking(ctx)
		if err != nil {
			return
		}
		l.Staking = &staking
	}

	l.Validators, l.Fairness = &validators, &fairness
	l.headHash, l.evidenceCount = head.HeadHash, head.Evidence
}

// addEvidence verifies evidence, because a faulty node could invent it.
func (l *listCache) addEvidence(list message.EvidenceList, network types.Hash) {
	l.Evidence = longerValid(l.Evidence, list.Evidence, func(e message.Evidence) bool {
		votes := types.Evidence{First: e.First, Second: e.Second}
		return e.Validator == e.First.Validator && e.Height == e.First.Height && votes.Valid(network)
	})

	l.ProposalEvidence = longerValid(l.ProposalEvidence, list.Proposals, func(e message.ProposalEvidence) bool {
		return e.Valid(network)
	})
}

// longerValid returns the valid part of reported if it is longer than known: a node that lost its disk has less
// evidence. It verifies no signature twice.
func longerValid[E comparable](known, reported []E, isValid func(E) bool) []E {
	if len(reported) <= len(known) {
		return known
	}

	valid := slices.DeleteFunc(reported, func(e E) bool { return !slices.Contains(known, e) && !isValid(e) })
	if len(valid) <= len(known) {
		return known
	}

	return valid
}
