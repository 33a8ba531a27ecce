package wallet

import (
	"fmt"

	"github.com/posnet/posnet/internal/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// schedule has the earliest heights at which a change of a delegation takes effect.
type schedule struct {
	EpochEnd        uint64   `json:"epochEnd,omitempty"`        // the pool changes with this block
	EffectiveHeight uint64   `json:"effectiveHeight,omitempty"` // the first one with the new weight
	PayoutHeight    uint64   `json:"payoutHeight,omitempty"`    // the first one that can pay unbonded tokens
	Awaited         []string `json:"awaited,omitempty"`         // validators for which the epoch waits

	canWait bool // for the signers of a block
}

const (
	// weightDelay is the number of heights after which the validator set of a state votes.
	weightDelay = 2
	// confirmingVersion is the first protocol version in which the signers of a later block end an epoch.
	confirmingVersion = 3
)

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

	s.EffectiveHeight = s.EpochEnd + weightDelay
	if kind == types.Undelegate {
		s.PayoutHeight = s.EffectiveHeight + rules.UnbondingBlocks
	}

	return s
}

// describe returns the schedule as lines of text.
func (s schedule) describe(kind types.RecordType) []string {
	lines := []string{fmt.Sprintf(
		"the tokens enter the pool when the epoch ends with block %d, and count as stake from block %d",
		s.EpochEnd, s.EffectiveHeight)}
	if kind == types.Undelegate {
		lines = []string{
			fmt.Sprintf("bonded tokens leave the pool when the epoch ends with block %d, and are paid out from block %d",
				s.EpochEnd, s.PayoutHeight),
			"tokens that had not entered the pool yet are back in the balance",
		}
	}

	switch {
	case len(s.Awaited) > 0:
		return append(lines, "these heights are the earliest: "+nodestatus.ExplainAwaited(s.Awaited))
	case s.canWait:
		return append(lines, "these heights are the earliest: posnet delegations shows if the epoch is late")
	}

	return lines
}
