package verify

import (
	"slices"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// Report is the result for one or several sources of a network.
type Report struct {
	Sound bool `json:"sound"` // no fault was found
	// Complete reports whether one chain was verified completely, from the genesis to the newest block of all
	// sources. The others were then compared with it. Otherwise see Chain.Unverified.
	Complete bool    `json:"complete"`
	Network  Network `json:"network"`
	Chains   []Chain `json:"chains"` // the longest first
	// Fairness contains the tests of the draws in the valid blocks of the longest chain.
	Fairness message.Fairness `json:"fairness"`

	// distribution is the cumulative distribution of the draws, at equidistant points from 0 to 1.
	distribution []float64
}

// Network identifies the network and the source of its genesis.
type Network struct {
	Name    string     `json:"name"`
	ID      types.Hash `json:"id"`
	Genesis string     `json:"genesis"` // source of the genesis, set by the caller of Run
	Pinned  bool       `json:"pinned"`  // the user specified the genesis or its id; set by the caller of Run
}

// Chain is the result for one source.
type Chain struct {
	Source     string            `json:"source"`
	From       uint64            `json:"from"`   // first verified block: 1 unless older ones were pruned
	Blocks     uint64            `json:"blocks"` // number of valid blocks
	Height     uint64            `json:"height"` // of the newest valid block
	HeadHash   types.Hash        `json:"headHash"`
	HeadTime   message.Timestamp `json:"headTime"`
	Records    map[string]uint64 `json:"records"`    // in valid blocks, by type
	Signatures uint64            `json:"signatures"` // verified signatures of records and certificates
	LateRounds uint64            `json:"lateRounds"` // number of blocks created after round 0
	Handovers  uint64            `json:"handovers"`  // number of validator set changes
	State      *State            `json:"state,omitempty"`
	ProvenBy   string            `json:"provenBy,omitempty"`   // how the validators of the first block were verified, if it is not block 1
	Unverified []string          `json:"unverified,omitempty"` // omitted checks, one sentence each
	Trusted    bool              `json:"trusted,omitempty"`    // the chain contains the trusted block
	Seconds    float64           `json:"seconds"`

	// SkippedSets reports whether the proof of the validators has skipped sets: see validation.ValidatorTracker.HasSkipped.
	SkippedSets bool `json:"skippedSets"`
	// Backfilled is the number of blocks, from the first one on, whose beacon proofs and draws are not verified.
	Backfilled uint64 `json:"backfilled,omitempty"`

	Fault *validation.ValidationError `json:"fault,omitempty"`
}

// State is the state after the newest block.
type State struct {
	Digest   types.Hash `json:"digest"`
	Accounts int        `json:"accounts"` // accounts with a balance or a nonce
	Minted   uint64     `json:"minted"`   // tokens ever created; without staking, the sum of all balances

	// Staking has the tokens that are not in balances. It is nil on a network without staking.
	Staking *message.StakingTotals `json:"staking,omitempty"`
}

// Fault returns the first invalid chain, or nil.
func (r *Report) Fault() *Chain {
	for i := range r.Chains {
		if r.Chains[i].Fault != nil {
			return &r.Chains[i]
		}
	}
	return nil
}

// Trusted reports whether one of the chains contains the trusted block.
func (r *Report) Trusted() bool {
	return slices.ContainsFunc(r.Chains, func(c Chain) bool { return c.Trusted })
}
