package roundtext

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
)

// height writes the text of one response.
type height struct {
	message.Rounds
	node    string          // printable
	symbols map[symbol]bool // that the tables have used so far
}

// Format returns a heading, and the sentence and the votes of each round. The result has no final newline.
func Format(r message.Rounds) string {
	h := &height{Rounds: r, node: word(r.Node), symbols: map[symbol]bool{}}
	paragraphs := [][]string{h.heading()}

	var next uint64
	for _, round := range r.Rounds {
		number := uint64(round.Round)
		if number > next {
			paragraphs = append(paragraphs, wrap(formatRange(next, number-1)+": ", "not in the record of "+h.node))
		}

		paragraphs = append(paragraphs, h.round(round))
		next = number + 1
	}

	var texts []string
	for _, lines := range append(paragraphs, h.legend(), h.absences()) {
		if len(lines) > 0 {
			texts = append(texts, strings.Join(lines, "\n"))
		}
	}
	return strings.Join(texts, "\n\n")
}

func (h *height) heading() []string {
	lines := wrap("", h.summary())
	if h.Resumed {
		lines = append(lines, wrap("", h.node+" restarted during this height, and has forgotten what arrived before")...)
	}

	return lines
}

func (h *height) summary() string {
	var count uint64
	if all := h.Rounds.Rounds; len(all) > 0 {
		count = uint64(all[len(all)-1].Round) + 1
	}

	effort := fmt.Sprintf("%d rounds", count)
	if count == 1 {
		effort = "1 round"
	}
	if !h.Resumed { // the duration would lack the time before the restart
		effort += " and " + formatDuration(h.DurationMs)
	}

	switch {
	case h.State == message.RoundsForgotten:
		return fmt.Sprintf("%s has no record of the rounds of block %d: %s", h.node, h.Height, forgottenCauses)
	case h.State == message.RoundsFetched && count == 0:
		return fmt.Sprintf("%s fetched block %d from a peer, and has no record of its rounds", h.node, h.Height)
	case h.State == message.RoundsFetched:
		return fmt.Sprintf("%s fetched block %d from a peer, and saw only a part of its rounds", h.node, h.Height)
	case h.State == message.RoundsInProgress && count == 0:
		return fmt.Sprintf("block %d is next, but %s has not begun a round for it", h.Height, h.node)
	case h.State == message.RoundsInProgress:
		return fmt.Sprintf("block %d is in progress, with %s so far, as %s sees it", h.Height, effort, h.node)
	case h.State == message.RoundsDecided && h.Step == "decided":
		return fmt.Sprintf("block %d is decided after %s, but %s still lacks it, or the space to store it", h.Height, effort, h.node)
	case h.State == message.RoundsDecided:
		return fmt.Sprintf("block %d took %s, as %s saw it", h.Height, effort, h.node)
	default:
		return fmt.Sprintf("block %d has the state %s, as %s saw it", h.Height, word(string(h.State)), h.node)
	}
}

func (h *height) round(r message.Round) []string {
	lines := wrap(fmt.Sprintf("round %d: ", r.Round), sentence(r.Message))
	add := func(label string, texts ...string) {
		for _, text := range texts {
			lines = append(lines, wrap(fmt.Sprintf("  %-11s", label), text)...)
		}
	}

	add("time", h.span(r))
	if r.Lock != nil {
		add("lock", fmt.Sprintf("%s was locked on %s since round %d", h.node, r.Lock.Block.Short(), r.Lock.Round))
	}
	add("proposal", h.proposals(r)...)

	for _, t := range r.Timeouts {
		add("timeout", fmt.Sprintf("of %s in the step %s at %s", h.node, word(t.Step), formatTime(t.AtMs)))
	}
	if reason := r.Prevotes.NilReason; reason != "" {
		add("prevote", h.node+" voted nil: "+explainNil(reason, "a valid proposal"))
	}
	if reason := r.Precommits.NilReason; reason != "" {
		add("precommit", h.node+" voted nil: "+explainNil(reason, "a block with a quorum of prevotes"))
	}

	return slices.Concat(lines, []string{""}, h.table(r))
}

// isPartial reports whether the node was behind or restarted, so that a message that it lacks says nothing about the sender.
// The page has the same rule in roundtext.js.
func (h *height) isPartial(r message.Round) bool {
	if r.Outcome == message.RoundInProgress {
		return false
	}

	missedHeight := h.State == message.RoundsFetched || h.Resumed
	missedRound := r.Skipped || r.Reason == message.RoundMissed
	beganAfterQuorum := r.Precommits.QuorumMs != nil && *r.Precommits.QuorumMs < r.StartMs
	return missedHeight || missedRound || beganAfterQuorum
}

func (h *height) span(r message.Round) string {
	switch {
	case r.Skipped:
		return fmt.Sprintf("%s skipped this round at %s", h.node, formatTime(r.StartMs))
	case r.Outcome == message.RoundInProgress:
		return fmt.Sprintf("from %s until now, %s", formatTime(r.StartMs), formatTime(r.EndMs))
	default:
		return fmt.Sprintf("from %s to %s", formatTime(r.StartMs), formatTime(r.EndMs))
	}
}

func (h *height) proposals(r message.Round) (texts []string) {
	for _, p := range r.Proposals {
		text := fmt.Sprintf("%s at %s", p.Block.Short(), formatTime(p.AtMs))
		if p.ValidRound != nil {
			text += fmt.Sprintf(", repeated from round %d", *p.ValidRound)
		}
		if p.Relayed {
			text += ", relayed"
		}
		texts = append(texts, text)
	}

	switch {
	case r.PassMs != nil:
		return append(texts, fmt.Sprintf("%s passed at %s", word(r.Proposer), formatTime(*r.PassMs)))
	case len(texts) > 0:
		return texts
	case h.isPartial(r) || slices.Contains(r.Unrecorded, r.Proposer):
		return []string{"unknown"}
	default:
		return []string{"none has arrived"}
	}
}

var nilReasons = map[message.NilReason]string{
	message.NilOthers:       "the prevotes left no quorum for a block",
	message.NilNotConnected: "the proposer was not connected",
	message.NilPassed:       "the proposer had no block, or was in a later round",
	message.NilUnchecked:    "no peer sent it the records of the block",
	message.NilInvalidBlock: "the block was invalid",
	message.NilLocked:       "it was locked on another block",
	message.NilSuspended:    "it had just started, and could vote only after its peers had confirmed that it was up to date",
}

// explainNil takes what the step has waited for.
func explainNil(reason message.NilReason, awaited string) string {
	if reason == message.NilTimeout {
		return "it timed out without " + awaited
	}
	if text, isKnown := nilReasons[reason]; isKnown {
		return text
	}
	return word(string(reason))
}

// absences says for whom a height in progress waits. It comes last, where a terminal shows it after many rounds.
func (h *height) absences() (lines []string) {
	add := func(label string, isAbsent func(message.RoundValidator) bool) {
		var names []string
		var stake uint64
		for _, v := range h.Validators {
			if isAbsent(v) {
				names = append(names, word(v.Name))
				stake += v.Stake
			}
		}

		if len(names) > 0 {
			lines = append(lines, wrap(label+": ", fmt.Sprintf("%s (%d of %d stake)", strings.Join(names, ", "), stake, h.TotalStake))...)
		}
	}

	if r, votes, isWaiting := h.awaitedVotes(); isWaiting {
		add("missing "+h.Step+"s", func(v message.RoundValidator) bool {
			return len(votesOf(votes, v.Name)) == 0 && !slices.Contains(r.Unrecorded, v.Name)
		})
	}
	add("not connected to "+h.node, func(v message.RoundValidator) bool { return v.Offline })

	return lines
}

func (h *height) awaitedVotes() (r message.Round, votes message.RoundVotes, isWaiting bool) {
	i := slices.IndexFunc(h.Rounds.Rounds, func(r message.Round) bool { return r.Outcome == message.RoundInProgress })
	if i < 0 {
		return r, votes, false
	}

	switch r = h.Rounds.Rounds[i]; h.Step {
	case "prevote":
		return r, r.Prevotes, true
	case "precommit":
		return r, r.Precommits, true
	default:
		return r, votes, false
	}
}
