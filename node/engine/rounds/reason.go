package rounds

import (
	"slices"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// facts is all that the node knows of a round: what it reports, and how it ended its own steps.
type facts struct {
	*message.Round
	validators    *types.ValidatorSet
	quorum, total uint64

	isResumed       bool    // the node has restarted during the height
	wasDisconnected bool    // the proposer
	lacksRecords    bool    // of the proposed block
	prevote         stepEnd // the end of the wait for the proposal
	precommit       stepEnd // the end of the wait for prevotes
}

type stepEnd struct {
	isReached bool
	atMs      float64
	cause     consensus.TransitionCause
}

// explain returns why a round has failed, and the step if the reason concerns votes. It is pure, and runs whenever a
// client asks, so a proposal that arrives after the round turns noProposal into lateProposal.
//
// A round needs a proposal, a quorum of prevotes for it, and a quorum of precommits. The reason is the first of these
// that is missing. A quorum of prevotes proves that the proposal was good enough, even if this node never saw it.
func (f facts) explain() (reason message.RoundReason, step string) {
	if len(f.Proposals) > 1 {
		return message.RoundTwoProposals, ""
	}

	if f.Prevotes.BlockStake < f.quorum {
		if reason, ok := f.explainProposal(); ok {
			return reason, ""
		}
		return f.explainVotes(f.Prevotes, types.Prevote)
	}

	hasGivenUp := f.precommit.isReached && f.precommit.cause != consensus.ValidBlock
	isLate := hasGivenUp && *f.Prevotes.QuorumMs > f.precommit.atMs
	if isLate && f.Precommits.BlockStake < f.quorum {
		return message.RoundLateVotes, types.Prevote.String()
	}
	return f.explainVotes(f.Precommits, types.Precommit)
}

// explainProposal returns false if this node has no objection to the proposal.
func (f facts) explainProposal() (message.RoundReason, bool) {
	hasProposal := len(f.Proposals) > 0
	cause := f.prevote.cause

	switch {
	case cause == consensus.ValidBlock:
		return "", false
	case f.PassMs != nil && !hasProposal:
		return message.RoundPassed, true
	case !f.prevote.isReached:
		return message.RoundMissed, true
	case !hasProposal && f.wasDisconnected:
		return message.RoundNotConnected, true
	case slices.Contains(f.Unrecorded, f.Proposer) && (!hasProposal || f.Proposals[0].AtMs > f.prevote.atMs):
		return message.RoundMissed, true
	case !hasProposal:
		return message.RoundNoProposal, true
	case f.Proposals[0].AtMs > f.prevote.atMs && f.wasDisconnected:
		return message.RoundNotConnected, true
	case f.Proposals[0].AtMs > f.prevote.atMs:
		return message.RoundLateProposal, true
	case cause == consensus.InvalidBlock && f.lacksRecords:
		return message.RoundUnchecked, true
	case cause == consensus.InvalidBlock || f.Detail != "":
		return message.RoundInvalidBlock, true
	case cause == consensus.Locked:
		return message.RoundLocked, true
	case cause == consensus.Timeout:
		return message.RoundUnchecked, true
	}

	return "", false
}

func (f facts) explainVotes(votes message.RoundVotes, kind types.VoteKind) (message.RoundReason, string) {
	unknown := f.unknownStake(votes)
	mayHaveHadBlock := votes.BlockStake+unknown >= f.quorum
	mayHaveHadEnough := votes.Stake < f.quorum && votes.Stake+unknown >= f.quorum

	switch {
	case votes.BlockStake >= f.quorum:
		return message.RoundLateVotes, kind.String()
	case votes.NilStake >= f.quorum:
		return message.RoundSplitVotes, kind.String()
	case !f.prevote.isReached || mayHaveHadBlock || mayHaveHadEnough:
		return message.RoundMissed, ""
	case votes.Stake < f.quorum:
		return message.RoundTooFewVotes, kind.String()
	default:
		return message.RoundSplitVotes, kind.String()
	}
}

// unknownStake returns the stake of the validators whose votes may have arrived, but were dropped.
func (f facts) unknownStake(votes message.RoundVotes) (sum uint64) {
	for _, v := range f.validators.List() {
		hasVoted := slices.ContainsFunc(votes.Votes, func(vote message.RoundVote) bool { return vote.Validator == v.Name })
		if !hasVoted && slices.Contains(f.Unrecorded, v.Name) {
			sum += v.Stake
		}
	}

	return sum
}
