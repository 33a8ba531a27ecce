package voteaudit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/posnet/posnet/node/types"
)

// heightVotes are the first votes of each validator at one height.
type heightVotes struct {
	validators *types.ValidatorSet
	blocks     map[slot]types.Hash   // zero: a vote for nil
	flaws      map[types.Hash]string // of the blocks that this node has forged

	lastRound   uint32 // the highest with a vote
	hasConflict bool   // a validator has sent two votes for one slot
}

// slot is where a correct validator signs at most one vote.
type slot struct {
	round     uint32
	kind      types.VoteKind
	validator int // its index
}

func (h *heightVotes) add(v *types.Vote) {
	index, isValidator := h.validators.Find(v.Validator)
	isKnownKind := v.Kind == types.Prevote || v.Kind == types.Precommit
	if !isValidator || !isKnownKind || v.Round >= maxRounds {
		return
	}

	h.lastRound = max(h.lastRound, v.Round)
	at := slot{v.Round, v.Kind, index}
	if first, isKnown := h.blocks[at]; !isKnown {
		h.blocks[at] = v.Block
	} else if first != v.Block {
		h.hasConflict = true
	}
}

// audit returns the findings without their height. The earliest one is last, because it explains the later ones.
func (h *heightVotes) audit() (findings []Finding) {
	type choice struct {
		round uint32
		block types.Hash
	}

	prevoted := map[uint32]uint64{} // the stake by round
	prevotedFor := map[choice]uint64{}
	for at, block := range h.blocks {
		if at.kind == types.Prevote {
			stake := h.validators.At(at.validator).Stake
			prevoted[at.round] += stake
			prevotedFor[choice{at.round, block}] += stake
		}
	}

	reasons := map[slot]string{}
	for at, block := range h.blocks {
		against := prevoted[at.round] - prevotedFor[choice{at.round, block}]
		if reason := h.judge(at, block, against); reason != "" {
			reasons[at] = reason
		}
	}

	latestFirst := func(a, b slot) int {
		return cmp.Or(cmp.Compare(b.round, a.round), cmp.Compare(b.kind, a.kind), cmp.Compare(b.validator, a.validator))
	}
	for _, at := range slices.SortedFunc(maps.Keys(reasons), latestFirst) {
		findings = append(findings, Finding{Validator: h.validators.At(at.validator).Key, Reason: reasons[at]})
	}

	return findings
}

// judge returns why a vote is forbidden; empty: it is not. against is the stake that has prevoted otherwise in its round.
//
// A precommit for a block needs a quorum of prevotes for it. This node cannot know which prevotes another one has
// received, so it counts all missing ones for the block. Only an equivocation could add to these.
func (h *heightVotes) judge(at slot, block types.Hash, against uint64) string {
	total := h.validators.Total()
	hasNoQuorum := !h.hasConflict && !h.validators.IsQuorum(total-against)

	switch {
	case block.IsZero():
		return ""
	case h.flaws[block] != "":
		return fmt.Sprintf("has sent a %s for a block with %s", at.kind, h.flaws[block])
	case at.kind == types.Precommit && hasNoQuorum:
		return fmt.Sprintf("has sent a precommit for a block without a quorum of prevotes: "+
			"in round %d, %d of %d stake has prevoted otherwise", at.round, against, total)
	}
	return ""
}
