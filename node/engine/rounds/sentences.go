package rounds

import (
	"fmt"
	"strings"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// maxNames keeps a sentence short.
const maxNames = 3

// describeFailure puts the reason of a failed round into words.
func (f facts) describeFailure() string {
	drawn := f.describeDraw()

	switch f.Reason {
	case message.RoundNotConnected:
		return f.describeDrawBut("was not connected")
	case message.RoundNoProposal:
		if !f.Guest.IsZero() {
			drawn += ", and " + f.Proposer + " was"
		} else {
			drawn += " and"
		}
		return drawn + " connected, but no proposal arrived " + f.describeWaitEnd()
	case message.RoundPassed:
		return f.describeDrawBut("had no block to propose, and passed")
	case message.RoundLateProposal:
		return fmt.Sprintf("%s, but the proposal arrived after %s; %s", drawn, f.proposalDelay(), f.describeLimit())
	case message.RoundUnchecked:
		if earlier := f.Proposals[0].ValidRound; earlier != nil {
			return fmt.Sprintf("%s proposed the block of round %d again, but this node could not check it and that round's prevotes within %s",
				f.Proposer, *earlier, formatMs(f.LimitMs))
		}
		return fmt.Sprintf("%s proposed after %s, but this node could not check the block within %s",
			f.Proposer, f.proposalDelay(), formatMs(f.LimitMs))
	case message.RoundInvalidBlock:
		if f.Detail == "" {
			return f.Proposer + " proposed an invalid block"
		}
		return f.Proposer + " proposed an invalid block: " + f.Detail
	case message.RoundTwoProposals:
		return f.Proposer + " sent two different proposals"
	case message.RoundLocked:
		return f.Proposer + " proposed, but this node was locked on another block"
	case message.RoundMissed:
		return drawn + ", but " + f.describeMissed()
	default:
		return drawn + ", but " + f.describeVotes()
	}
}

func (f facts) describeDraw() string {
	if !f.Guest.IsZero() {
		return "a guest of " + f.Proposer + " was drawn"
	}
	return f.Proposer + " was drawn"
}

// describeDrawBut adds what the proposer did, which for a guest is its host.
func (f facts) describeDrawBut(deed string) string {
	if !f.Guest.IsZero() {
		deed = f.Proposer + " " + deed
	}
	return f.describeDraw() + ", but " + deed
}

func (f facts) proposalDelay() string { return formatMs(f.Proposals[0].AtMs - f.StartMs) }

// describeWaitEnd says for how long this node has waited.
func (f facts) describeWaitEnd() string {
	if f.prevote.cause == consensus.Timeout {
		return "within " + formatMs(f.LimitMs)
	}
	return "before " + f.describeEarlyEnd()
}

func (f facts) describeLimit() string {
	if f.Proposals[0].AtMs-f.StartMs > f.LimitMs {
		return "the limit is " + formatMs(f.LimitMs)
	}
	return f.describeEarlyEnd()
}

// describeEarlyEnd says why this node did not wait for its timeout. The last node to time out sees the others give up first.
func (f facts) describeEarlyEnd() string {
	event := "the others gave up"
	if f.prevote.cause == consensus.Passed {
		event = f.Proposer + " left the round"
	}
	return fmt.Sprintf("%s, after %s", event, formatMs(f.prevote.atMs-f.StartMs))
}

func (f facts) describeMissed() string {
	switch {
	case f.prevote.isReached:
		return "this node dropped messages of " + formatNames(f.Unrecorded) + " that were far ahead of it, and so does not know the reason"
	case f.isResumed:
		return "this node restarted, and missed the round or a part of it"
	default:
		return "this node was behind, and missed the round or a part of it"
	}
}

func (f facts) describeVotes() string {
	votes := f.Prevotes
	if f.Step == types.Precommit.String() {
		votes = f.Precommits
	}

	switch {
	case f.Reason == message.RoundLateVotes:
		return fmt.Sprintf("this node had stopped waiting before it counted a quorum of %ss", f.Step)
	case votes.BlockStake == 0 && votes.NilStake >= f.quorum:
		return fmt.Sprintf("%d of %d stake sent a %s for nil, and none for a block", votes.NilStake, f.total, f.Step)
	case f.Step == types.Prevote.String() && votes.NilStake >= f.quorum:
		return fmt.Sprintf("%d of %d stake prevoted nil: the proposal may not have reached them in time, or they refused it",
			votes.NilStake, f.total)
	case f.Reason == message.RoundTooFewVotes:
		return fmt.Sprintf("only %d of %d stake sent a %s (%d needed)", votes.Stake, f.total, f.Step, f.quorum)
	}

	split := fmt.Sprintf("the %ss were split: %d of %d stake for the block, and %d for nil (%d needed)",
		f.Step, votes.BlockStake, f.total, votes.NilStake, f.quorum)
	if both := votes.BlockStake + votes.NilStake; both > votes.Stake {
		split += "; a validator that voted twice counts for both"
	}
	return split
}

// describeCommit takes the stake of the certificate. That of the precommits differs, because they include later arrivals.
func (f facts) describeCommit(certified uint64, lateVoters []string) string {
	deed := " proposed"
	if !f.Guest.IsZero() {
		deed = " proposed for a guest"
	}

	text := fmt.Sprintf("%s, and %d of %d stake committed (%d needed)", f.Proposer+deed, certified, f.total, f.quorum)
	if len(lateVoters) > 0 {
		text += "; precommits arrived late from " + formatNames(lateVoters)
	}
	return text
}

func (f facts) describeAbandoned(committed uint32) string {
	return fmt.Sprintf("%s, but the precommits of round %d had decided the height already", f.describeDraw(), committed)
}

func (f facts) describeWait(step consensus.Step) string {
	waitsFor := func(kind types.VoteKind, votes message.RoundVotes) string {
		return fmt.Sprintf("%s; this node waits for %ss, and has those of %d of %d stake (%d needed)",
			f.describeDraw(), kind, votes.Stake, f.total, f.quorum)
	}

	switch {
	case step == consensus.StepPrevote:
		return waitsFor(types.Prevote, f.Prevotes)
	case step == consensus.StepPrecommit:
		return waitsFor(types.Precommit, f.Precommits)
	case step == consensus.StepScheduleRestart:
		return f.describeDraw() + "; all participants have had a turn, so this node pauses before the round"
	case len(f.Proposals) > 0:
		return f.Proposer + " proposed, and this node checks the block"
	default:
		return f.describeDraw() + ", and this node waits for the proposal"
	}
}

func formatNames(names []string) string {
	if len(names) > maxNames {
		return strings.Join(names[:maxNames], ", ") + " and others"
	}
	return strings.Join(names, ", ")
}

// formatMs returns a duration with three digits at most, such as "12 ms" or "3.04 s".
func formatMs(ms float64) string {
	switch ms = max(ms, 0); {
	case ms < 999.5:
		return fmt.Sprintf("%.0f ms", ms)
	case ms < 100_000:
		return fmt.Sprintf("%.3g s", ms/1000)
	default:
		return fmt.Sprintf("%.0f s", ms/1000)
	}
}
