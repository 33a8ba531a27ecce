package roundtext

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// symbol is a notation of the tables that the legend explains.
type symbol string

const (
	symbolProposed symbol = "block"
	symbolNil      symbol = "nil"
	symbolHash     symbol = "HASH"
	symbolMissing  symbol = "-"
	symbolUnknown  symbol = "?"
	symbolRelayed  symbol = "*"
	symbolTwice    symbol = "twice"
)

// legend explains the symbols that the tables have used.
func (h *height) legend() []string {
	if len(h.Rounds.Rounds) == 0 {
		return nil
	}

	lines := wrap("", fmt.Sprintf("Times show when a message arrived at %[1]s, and count from when %[1]s began this height. "+
		"SUM includes the votes that arrived after the round.", h.node))
	for _, entry := range []struct {
		symbol  symbol
		meaning string
	}{
		{symbolProposed, "a vote for the round's proposal"},
		{symbolNil, "a vote for no block"},
		{symbolHash, "a vote for the block with this hash"},
		{symbolMissing, "no vote has arrived"},
		{symbolUnknown, "unknown: " + h.node + " was behind or restarted, and may have missed the vote"},
		{symbolRelayed, "another node relayed the vote"},
		{symbolTwice, "the validator signed two votes, and its stake counts in both sums"},
	} {
		if h.symbols[entry.symbol] {
			lines = append(lines, wrap(fmt.Sprintf("  %-7s", entry.symbol), entry.meaning)...)
		}
	}

	return lines
}

func (h *height) use(s symbol) string {
	h.symbols[s] = true
	return string(s)
}

// table has a row for each validator, and another one if it has voted twice. The sums and the quorum follow.
func (h *height) table(r message.Round) []string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 3, ' ', 0)
	add := func(name, stake, continuation string, prevotes, precommits []string) {
		for i := range max(len(prevotes), len(precommits), 1) {
			fmt.Fprintf(w, "  %s\t%s\t%s\t%s\n", name, stake, cellAt(prevotes, i), cellAt(precommits, i))
			name, stake = continuation, ""
		}
	}

	add("VALIDATOR", "STAKE", "", []string{"PREVOTE"}, []string{"PRECOMMIT"})
	for _, v := range h.Validators {
		add(word(v.Name), fmt.Sprint(v.Stake), "  voted twice", h.voteCells(r, r.Prevotes, v.Name), h.voteCells(r, r.Precommits, v.Name))
	}
	add("SUM", fmt.Sprint(h.TotalStake), "", h.sumCells(r, r.Prevotes), h.sumCells(r, r.Precommits))
	add("QUORUM", fmt.Sprint(h.QuorumStake), "", []string{h.quorumCell(r, r.Prevotes)}, []string{h.quorumCell(r, r.Precommits)})
	_ = w.Flush() // a strings.Builder does not fail

	var lines []string
	for line := range strings.Lines(text.String()) {
		lines = append(lines, strings.TrimRight(line, " \n"))
	}
	return lines
}

func cellAt(cells []string, i int) string {
	if i < len(cells) {
		return cells[i]
	}
	return ""
}

func votesOf(votes message.RoundVotes, validator string) (own []message.RoundVote) {
	for _, v := range votes.Votes {
		if v.Validator == validator {
			own = append(own, v)
		}
	}
	return own
}

func (h *height) voteCells(r message.Round, votes message.RoundVotes, validator string) (cells []string) {
	for _, v := range votesOf(votes, validator) {
		cell := h.cell(r, v.Block, formatTime(v.AtMs))
		if v.Relayed {
			cell += " " + h.use(symbolRelayed)
		}
		cells = append(cells, cell)
	}

	if len(cells) > 1 {
		h.use(symbolTwice)
	}

	switch {
	case len(cells) > 0:
		return cells
	case h.isPartial(r) || slices.Contains(r.Unrecorded, validator):
		return []string{h.use(symbolUnknown)}
	default:
		return []string{h.use(symbolMissing)}
	}
}

// sumCells has the stake for each block and for nil, the largest first. The response has it for only one block.
func (h *height) sumCells(r message.Round, votes message.RoundVotes) (cells []string) {
	var blocks []types.Hash
	stakes := map[types.Hash]uint64{}
	for _, validator := range h.Validators {
		for _, v := range votesOf(votes, validator.Name) {
			if _, isListed := stakes[v.Block]; !isListed {
				blocks = append(blocks, v.Block)
			}
			stakes[v.Block] += validator.Stake
		}
	}

	slices.SortStableFunc(blocks, func(a, b types.Hash) int { return cmp.Compare(stakes[b], stakes[a]) })
	for _, block := range blocks {
		cells = append(cells, h.cell(r, block, fmt.Sprint(stakes[block])))
	}

	if len(cells) == 0 {
		return []string{"0"}
	}
	return cells
}

func (h *height) quorumCell(r message.Round, votes message.RoundVotes) string {
	switch {
	case votes.QuorumMs == nil && h.isPartial(r):
		return "not seen"
	case votes.QuorumMs == nil:
		return "not reached"
	case votes.BlockStake >= h.QuorumStake:
		return h.cell(r, votes.Block, formatTime(*votes.QuorumMs))
	default:
		return h.cell(r, types.Hash{}, formatTime(*votes.QuorumMs))
	}
}

// cell has what votes are for, and a number. Without exactly one proposal, each block is named by its hash.
func (h *height) cell(r message.Round, block types.Hash, number string) string {
	var value string
	switch {
	case block.IsZero():
		value = h.use(symbolNil)
	case len(r.Proposals) == 1 && r.Proposals[0].Block == block:
		value = h.use(symbolProposed)
	default:
		h.use(symbolHash)
		value = block.Short()
	}

	return fmt.Sprintf("%-8s %8s", value, number)
}
