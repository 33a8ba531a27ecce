package message

import "github.com/posnet/posnet/node/types"

// Staking is the response of op staking: the state after the block Head. All amounts are in tokens.
type Staking struct {
	Head       uint64             `json:"head"`
	EpochEnd   uint64             `json:"epochEnd"` // height of the next block that can end an epoch
	Totals     StakingTotals      `json:"totals"`
	Validators []StakingValidator `json:"validators"` // also those outside the validator set; sorted by name

	// EpochDelay is the number of blocks that could have ended the epoch, and did not. In protocol version 3,
	// weights change only with a block whose signers are a quorum under the new ones.
	EpochDelay uint64 `json:"epochDelay,omitempty"`
	// Awaited is the sorted names of the validators for whose signatures changes of weights wait.
	Awaited []string `json:"awaited,omitempty"`
}

// StakingTotals are sums over all validators.
type StakingTotals struct {
	Bonded    uint64 `json:"bonded"`    // in pools
	Pending   uint64 `json:"pending"`   // deposits that wait for the end of the epoch
	Unbonding uint64 `json:"unbonding"` // has left the pools and waits for its payout
	Burned    uint64 `json:"burned"`    // by slashing, since genesis
}

// ValidatorState says whether a validator may vote.
type ValidatorState string

// The states of a validator.
const (
	ValidatorActive  ValidatorState = "active"
	ValidatorJailed  ValidatorState = "jailed"  // for downtime, until it sends an unjail record
	ValidatorBanned  ValidatorState = "banned"  // for double signing, forever
	ValidatorRemoved ValidatorState = "removed" // by the authority; its delegations are returned
)

// StakingValidator is a validator with its pool.
type StakingValidator struct {
	Name   string          `json:"name"`
	Key    types.PublicKey `json:"key"`
	VRFKey types.PublicKey `json:"vrfKey"`
	State  ValidatorState  `json:"state"`
	Kept   bool            `json:"kept,omitempty"` // not active, but still votes
	// Unconfirmed means that a change of its state or of its own bond is due, and that NextStake lacks it until the
	// signers of a block confirm it. It is false before protocol version 3.
	Unconfirmed bool `json:"unconfirmed,omitempty"`

	// The authority sets these three with a stake record.
	ConfiguredStake   uint64 `json:"configuredStake"`
	CommissionPercent uint64 `json:"commissionPercent"`
	Maintenance       bool   `json:"maintenance"` // absences do not count

	OwnStake       uint64 `json:"ownStake"`       // the validator's part of the pool
	DelegatedStake uint64 `json:"delegatedStake"` // the rest of the pool
	PendingStake   uint64 `json:"pendingStake"`   // deposits that wait for the end of the epoch
	ExitingStake   uint64 `json:"exitingStake"`   // the part of the pool that leaves it then
	EffectiveStake uint64 `json:"effectiveStake"` // weight at Head+1; 0 outside the validator set
	NextStake      uint64 `json:"nextStake"`      // weight at Head+2

	// DelegationRoom is how many more tokens staking.maxDelegationPercent lets others delegate to it.
	DelegationRoom uint64 `json:"delegationRoom"`

	Rewards     uint64 `json:"rewards"` // since genesis, including the commission
	Slashed     uint64 `json:"slashed"` // since genesis
	Uptime      Uptime `json:"uptime"`
	JailedUntil uint64 `json:"jailedUntil,omitempty"` // the first height at which it can be unjailed
	BannedAt    uint64 `json:"bannedAt,omitempty"`    // height of the block with the evidence
	// Evidence is the id of the record that banned the validator.
	Evidence types.Hash `json:"evidence,omitzero"`
}

// Uptime counts the blocks in the downtime window of a validator.
type Uptime struct {
	Signed uint64 `json:"signed"`
	Blocks uint64 `json:"blocks"` // at most downtime.windowBlocks; 0: the uptime is unknown
}

// Delegations is the response of op delegations: the state after the block Head.
type Delegations struct {
	Account     types.Account `json:"account"`
	Delegations []Delegation  `json:"delegations"` // sorted by the name of the validator
	Head        uint64        `json:"head"`
	EpochEnd    uint64        `json:"epochEnd"` // as in Staking

	// EpochDelay and Awaited are as in Staking.
	EpochDelay uint64   `json:"epochDelay,omitempty"`
	Awaited    []string `json:"awaited,omitempty"`
}

// Delegation is the tokens that an account has with one validator.
type Delegation struct {
	Validator types.PublicKey `json:"validator"`
	Name      string          `json:"name"`
	State     ValidatorState  `json:"state"`
	Shares    string          `json:"shares"`  // of the pool: a decimal integer of up to 128 bits
	Tokens    uint64          `json:"tokens"`  // value of the shares, with rewards and slashing
	Pending   uint64          `json:"pending"` // enters the pool at the end of the epoch
	Exiting   uint64          `json:"exiting"` // the part of Tokens that leaves the pool then
	Unbonding []Unbonding     `json:"unbonding"`
}

// Unbonding is an amount that has left a pool. It can be slashed until it is paid.
type Unbonding struct {
	Amount uint64 `json:"amount"`
	Due    uint64 `json:"due"` // the first height at which it can be paid
}

// Stakes is the response of op stakes: evenly spaced heights, the oldest first.
type Stakes struct {
	Samples []StakeSample `json:"samples"`
}

// StakeSample is the validator set of one height.
type StakeSample struct {
	Height     uint64            `json:"height"`
	TotalStake uint64            `json:"totalStake"`
	Stakes     map[string]uint64 `json:"stakes"` // effective stake by name
}
