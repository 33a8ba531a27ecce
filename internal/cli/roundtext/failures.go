package roundtext

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/rpc/message"
)

// Failures lists this many of the first and of the last failed rounds, and one line for those between them.
const firstFailures, lastFailures = 3, 2

// Failures returns a line for each failed round of a committed block. blockRound is that of its header or certificate.
// Both r and draw can be empty. isExplained is false if a line lacks the reason.
func Failures(blockRound uint32, r message.Rounds, draw message.Draw) (lines []string, isExplained bool) {
	// A block keeps its round if it is proposed again, so the round that committed it can be a later one.
	count := uint64(blockRound)
	for _, round := range r.Rounds {
		if round.Outcome == message.RoundFailed {
			count = max(count, uint64(round.Round)+1)
		}
	}

	isExplained = true
	for number := uint64(0); number < count; number++ {
		if number == firstFailures && count > firstFailures+lastFailures+1 {
			last := count - lastFailures - 1
			lines = append(lines, formatRange(number, last)+": not listed here")
			number = last
			continue
		}

		text, hasReason := describeFailure(uint32(number), r, draw)
		lines = append(lines, fmt.Sprintf("round %d: %s", number, text))
		isExplained = isExplained && hasReason
	}

	return lines, isExplained
}

func describeFailure(number uint32, r message.Rounds, draw message.Draw) (text string, hasReason bool) {
	isFailed := func(r message.Round) bool { return r.Round == number && r.Outcome == message.RoundFailed }
	if i := slices.IndexFunc(r.Rounds, isFailed); i >= 0 {
		return sentence(r.Rounds[i].Message), true
	}

	// The order repeats when all participants have had a turn.
	isComplete := len(draw.Order) > 0 && len(draw.Order) == len(draw.Participants)
	if !isComplete && uint64(number) >= uint64(len(draw.Order)) {
		return "the node does not report who was drawn", false
	}

	slot := draw.Order[number%uint32(len(draw.Order))]
	if slot.Key != slot.Proposer {
		return "a guest of " + word(slot.Name) + " was drawn", false
	}
	return word(slot.Name) + " was drawn", false
}

// Repetition describes the round that committed a block, if the block is from an earlier round.
func Repetition(blockRound uint32, r message.Rounds) (line string, isRepeated bool) {
	for _, round := range r.Rounds {
		if round.Outcome == message.RoundCommitted && round.Round > blockRound {
			return fmt.Sprintf("round %d: %s proposed the block of round %d again", round.Round, word(round.Proposer), blockRound), true
		}
	}

	return "", false
}

// forgottenCauses are the reasons why a node has no record of a height.
const forgottenCauses = "it is too old, or from before the node's start, or from before a revert, which makes all nodes forget"

// ExplainGap says why a response lacks some rounds of a committed block.
func ExplainGap(r message.Rounds) string {
	switch node := word(r.Node); {
	case r.State == message.RoundsForgotten:
		return node + " has forgotten this height: " + forgottenCauses
	case r.State == message.RoundsFetched:
		return node + " fetched this block from a peer"
	case r.Resumed:
		return node + " restarted during this height"
	default:
		return node + " has no record of some rounds"
	}
}
