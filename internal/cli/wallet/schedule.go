package wallet

import (
	"fmt"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// schedule has the earliest heights at which a change of a delegation takes effect.
type schedule struct {
	EpochEnd        uint64   `json:"epochEnd,omitempty"`        // the pool changes with this block
	EffectiveHeight uint64   `json:"effectiveHeight,omitempty"` // the first one with the new weight
	PayoutHeight    uint64   `json:"payoutHeight,omitempty"`    // the first one that can pay unbonded tokens
	Awaited         []string `json:"awaited,omitempty"`         // validators for which the epoch waits

	canWait     bool   // for the signers of a block
	listCommand string // prints the delegations of the account
}

// confirmingVersion is the first protocol version in which the signers of a later block end an epoch.
const confirmingVersion = 3

// scheduleOf returns the schedule of a record in the block at a height. now is the state after that or a later block.
func scheduleOf(kind types.RecordType, height uint64, node message.Status, now message.Delegations) schedule {
	rules := node.Params.Staking
	epochs := (height + rules.EpochBlocks - 1) / rules.EpochBlocks

	s := schedule{EpochEnd: epochs * rules.EpochBlocks, canWait: node.ProtocolVersion >= confirmingVersion}
	if isInLateEpoch := now.EpochDelay > 0 && now.Head-now.EpochDelay <= s.EpochEnd; isInLateEpoch {
		s.EpochEnd = now.EpochEnd
		s.Awaited = now.Awaited
	} else if s.canWait {
		s.EpochEnd++
	}

	s.EffectiveHeight = s.EpochEnd + quorum.WeightDelay
	if kind == types.Undelegate {
		s.PayoutHeight = s.EffectiveHeight + rules.UnbondingBlocks
	}

	return s
}

// describe returns what a committed change of a delegation did and will do, as lines of text.
func (r receipt) describe(kind types.RecordType) []string {
	switch {
	case kind == types.Delegate:
		return r.withCaveat(fmt.Sprintf(
			"the tokens enter the pool when the epoch ends with block %d, and count as stake from block %d",
			r.EpochEnd, r.EffectiveHeight))
	case r.Exiting == nil:
		return r.withCaveat(r.describeExit("bonded tokens, if any"), "tokens that had not entered the pool yet, "+
			"if any, are back in the balance: the node does not report the amounts, see "+r.listCommand)
	}

	refund := "back in the balance: " + formatTokens(*r.Refunded) + " that had not entered the pool yet"
	exit := r.describeExit(formatTokens(*r.Exiting))

	switch {
	case *r.Exiting == 0:
		return []string{refund}
	case *r.Refunded == 0:
		return r.withCaveat(exit)
	}

	return r.withCaveat(refund, exit)
}

func (s schedule) describeExit(tokens string) string {
	return fmt.Sprintf("leaving the pool when the epoch ends with block %d, and paid out from block %d: %s",
		s.EpochEnd, s.PayoutHeight, tokens)
}

// withCaveat adds a line if the heights in the other ones can be too early.
func (s schedule) withCaveat(lines ...string) []string {
	switch {
	case len(s.Awaited) > 0:
		return append(lines, "these heights are the earliest: "+nodestatus.ExplainAwaited(s.Awaited))
	case s.canWait:
		return append(lines, "these heights are the earliest: "+s.listCommand+" shows if the epoch is late")
	}

	return lines
}
