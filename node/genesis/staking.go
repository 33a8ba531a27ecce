package genesis

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/types"
)

// Staking has the rules of bonding, slashing and jail. With the zero value, a stake is only a weight.
type Staking struct {
	EpochBlocks          uint64     `json:"epochBlocks"`          // weights change once in this many blocks
	UnbondingBlocks      uint64     `json:"unbondingBlocks"`      // from the last vote of a stake to its payout
	MaxDelegationPercent uint64     `json:"maxDelegationPercent"` // of a validator's own bond
	DoubleSign           DoubleSign `json:"doubleSign"`
	Downtime             Downtime   `json:"downtime"`
}

// DoubleSign is the penalty for equivocation, in addition to the ban.
type DoubleSign struct {
	SlashPercent uint64 `json:"slashPercent"`
}

// Downtime is the penalty for signing less than MinSignedPercent of WindowBlocks blocks.
type Downtime struct {
	WindowBlocks     uint64 `json:"windowBlocks"`
	MinSignedPercent uint64 `json:"minSignedPercent"` // 0 jails no validator
	SlashPercent     uint64 `json:"slashPercent"`
	JailBlocks       uint64 `json:"jailBlocks"`
}

const (
	// maxPeriodBlocks limits epoch, unbonding and jail, so that heights cannot overflow. It is 115 days at
	// one block a second.
	maxPeriodBlocks = 10_000_000
	// maxWindowBlocks limits the downtime window. The state has one bit per block and validator.
	maxWindowBlocks = 10_000
	// maxDelegationPercent lets delegations reach 10,000 times the own bond, which is as good as no limit.
	maxDelegationPercent = 1_000_000
)

// DefaultStaking returns the rules of a manifest with "staking: {}".
func DefaultStaking() Staking {
	return Staking{
		EpochBlocks:          20,
		UnbondingBlocks:      200,
		MaxDelegationPercent: 100,
		DoubleSign:           DoubleSign{SlashPercent: 5},
		Downtime:             Downtime{WindowBlocks: 100, MinSignedPercent: 50, JailBlocks: 60},
	}
}

// Enabled reports whether the network has staking.
func (s Staking) Enabled() bool { return s != Staking{} }

var errEmptyStaking = errors.New("genesis: params: staking is empty: set its fields, which have no defaults here")

// hasEmptyStaking reports whether data, from which g was decoded, asks for staking without enabling it.
func hasEmptyStaking(g *Genesis, data []byte) bool {
	data = printable.ToUTF8(data)
	if g.Params.Staking.Enabled() || !bytes.Contains(data, []byte(`"staking"`)) { // large files are decoded once
		return false
	}

	var file struct{ Params struct{ Staking *Staking } }
	return json.Unmarshal(data, &file) == nil && file.Params.Staking != nil
}

func (s Staking) check() error {
	for _, f := range []struct {
		name             string
		value, low, high uint64
	}{
		{"epochBlocks", s.EpochBlocks, 1, maxPeriodBlocks},
		{"unbondingBlocks", s.UnbondingBlocks, 1, maxPeriodBlocks},
		{"maxDelegationPercent", s.MaxDelegationPercent, 0, maxDelegationPercent},
		{"doubleSign.slashPercent", s.DoubleSign.SlashPercent, 0, 100},
		{"downtime.windowBlocks", s.Downtime.WindowBlocks, 1, maxWindowBlocks},
		{"downtime.minSignedPercent", s.Downtime.MinSignedPercent, 0, 100},
		{"downtime.slashPercent", s.Downtime.SlashPercent, 0, 100},
		{"downtime.jailBlocks", s.Downtime.JailBlocks, 1, maxPeriodBlocks},
	} {
		if f.value < f.low || f.value > f.high {
			return fmt.Errorf("genesis: params: staking.%s is %d: it must be %d to %d", f.name, f.value, f.low, f.high)
		}
	}

	if s.UnbondingBlocks < s.EpochBlocks {
		return fmt.Errorf("genesis: params: staking.unbondingBlocks is %d: it must be at least epochBlocks, which is %d",
			s.UnbondingBlocks, s.EpochBlocks)
	}

	return nil
}

// checkStaking needs valid stakes and balances, whose sums cannot overflow.
func (g *Genesis) checkStaking() error {
	enabled := g.Params.Staking.Enabled()

	var supply uint64
	for i, v := range g.Validators {
		if v.CommissionPercent > 100 || v.CommissionPercent > 0 && !enabled {
			return fmt.Errorf("genesis: validators[%d]: commissionPercent is %d: it must be 0 to 100, and 0 without staking",
				i, v.CommissionPercent)
		}
		supply += v.Stake
	}
	if !enabled {
		return nil
	}

	if g.Params.Guests {
		return errors.New("genesis: params: staking and guests are both set: remove one, because guests have no stake")
	}

	for _, a := range g.Accounts {
		supply += a.Balance
	}
	if supply > types.MaxAmount {
		return fmt.Errorf("genesis: stakes and balances add up to %d: with staking, they must be at most %d",
			supply, types.MaxAmount)
	}

	return g.Params.Staking.check()
}
