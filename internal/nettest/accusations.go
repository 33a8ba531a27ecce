package nettest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/rpc/message"
)

// accusations reads what nodes report about the proposals and votes of their peers.
type accusations struct{ *view }

// isOld reports whether a height precedes the test.
func (a accusations) isOld(height uint64) bool {
	return !a.Disposable && toInt64(height) <= a.status.Steps[0].FromHeight
}

// findInvalidProposal describes a proposal that nodes have rejected. Either they or its proposer break a rule, and the
// text begins with the side that a quorum contradicts. It is empty while that is open, and the chain advances.
func (a accusations) findInvalidProposal() string {
	p, witnesses := a.firstInvalidProposal()
	if len(witnesses) == 0 {
		return ""
	}

	var stake int64
	for _, name := range witnesses {
		stake += a.chain().Weights[name]
	}
	isMinority := !quorum.IsBlockedBy(stake, a.chain().totalWeight())

	isDecided := toInt64(p.Height) <= a.Network.Status.Height
	mayBeDecidedSoon := a.Time.Sub(a.status.Network.BlockTime.Time) < maxBlockWait
	text := fmt.Sprintf("%s has proposed a block that is invalid for %s: %s", p.Name, testfault.ListNames(witnesses), p.Reason)

	switch {
	case isMinority && a.isWinner(p.Name, p.Height):
		text = fmt.Sprintf("%s rejected a block of %s that a quorum has accepted: %s", testfault.ListNames(witnesses), p.Name, p.Reason)
	case isMinority && !isDecided && mayBeDecidedSoon:
		return ""
	}
	return printable.Line(text, maxEvidenceBytes)
}

// firstInvalidProposal returns the lowest one that the test has not ordered, and the nodes that report one of its proposer.
func (a accusations) firstInvalidProposal() (first message.InvalidProposal, witnesses []string) {
	equivocators := a.orderedEquivocators()
	byProposer := map[string][]string{}

	for _, n := range a.status.Nodes {
		status := a.Nodes[n.Name].Status
		if status == nil {
			continue
		}

		for _, p := range status.InvalidProposals {
			if a.isOld(p.Height) || slices.Contains(equivocators, p.Name) || a.mayBeForged(p) {
				continue
			}

			byProposer[p.Name] = append(byProposer[p.Name], n.Name)
			if first.Name == "" || p.Height < first.Height {
				first = p
			}
		}
	}

	return first, byProposer[first.Name]
}

// isWinner reports whether the chain is known to have a validator's block at a height.
func (a accusations) isWinner(name string, height uint64) bool {
	for _, w := range history(a).winners() {
		if w.Height == toInt64(height) {
			return w.Validator == name
		}
	}

	return slices.ContainsFunc(a.Ledger.Blocks, func(b Block) bool { return b.Height == height && b.Winner == name })
}

// mayBeForged reports whether a step has ordered a proposal to be invalid. The order ends during the next step.
func (a accusations) mayBeForged(p message.InvalidProposal) bool {
	steps, height := a.status.Steps, toInt64(p.Height)
	isOfEarlierRound := height <= steps[0].FromHeight // with --repeat

	for i, s := range a.test.steps {
		hasBegun := i < len(steps)
		hasEnded := i+2 < len(steps) && height > steps[i+1].Height+1
		if slices.Contains(s.Forge, p.Name) && (isOfEarlierRound || (hasBegun && !hasEnded)) {
			return true
		}
	}
	return false
}

// findInvalidVote describes a vote that breaks a rule of consensus. After an equivocation, no node can know which
// votes another one has counted.
func (a accusations) findInvalidVote() (text string) {
	if len(a.orderedEquivocators()) > 0 {
		return ""
	}

	for _, n := range a.status.Nodes {
		status := a.Nodes[n.Name].Status
		if status == nil {
			continue
		}

		for _, v := range status.InvalidVotes {
			if toInt64(v.Height) > a.status.Steps[0].FromHeight { // an earlier test or round may have had equivocators
				text = cmp.Or(text, fmt.Sprintf("%s %s (height %d, reported by %s)", v.Name, v.Reason, v.Height, n.Name))
			}
		}
	}

	return printable.Line(text, maxEvidenceBytes)
}
