package v1alpha1

// Staking has the rules of bonding, slashing and jail. Fields for which 0 differs from the default are pointers.
//
// +kubebuilder:validation:XValidation:rule="!has(self.unbondingBlocks) || !has(self.epochBlocks) || self.unbondingBlocks >= self.epochBlocks",fieldPath=".unbondingBlocks",message="an unbonding is shorter than an epoch; raise unbondingBlocks (default 200) to at least epochBlocks (default 20)"
type Staking struct {
	// epochBlocks is the length of an epoch. Delegations, rewards and edits of a stake change the
	// weights at its end.
	// +optional
	// +kubebuilder:default=20
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000000
	EpochBlocks int64 `json:"epochBlocks,omitempty"`

	// unbondingBlocks is how long withdrawn tokens wait for their payout after they stop voting. They can still be
	// slashed during that time. It must be at least epochBlocks.
	// +optional
	// +kubebuilder:default=200
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000000
	UnbondingBlocks int64 `json:"unbondingBlocks,omitempty"`

	// maxDelegationPercent limits the delegations to a validator, so that tokens from the faucet cannot buy the
	// chain. With 50, a validator whose own bond is 1000 tokens accepts 500 more. 0 allows no delegations.
	// +optional
	// +kubebuilder:default=100
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000000
	MaxDelegationPercent *int32 `json:"maxDelegationPercent,omitempty"`

	// doubleSign is the penalty for signing two conflicting messages. The validator is also banned.
	// +optional
	// +kubebuilder:default={}
	DoubleSign DoubleSignPenalty `json:"doubleSign,omitzero"`

	// downtime is the penalty for signing too few blocks.
	// +optional
	// +kubebuilder:default={}
	Downtime DowntimePenalty `json:"downtime,omitzero"`
}

// DoubleSignPenalty is the penalty for equivocation.
type DoubleSignPenalty struct {
	// slashPercent is the share of the validator's own and delegated tokens that is burned.
	// +optional
	// +kubebuilder:default=5
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100
	SlashPercent *int32 `json:"slashPercent,omitempty"`
}

// DowntimePenalty is the penalty for signing too few blocks.
type DowntimePenalty struct {
	// windowBlocks is the number of recent blocks in which signatures are counted.
	// +optional
	// +kubebuilder:default=100
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	WindowBlocks int64 `json:"windowBlocks,omitempty"`

	// minSignedPercent is the share of the last windowBlocks blocks that a validator must sign to stay out of
	// jail. With 0, no validator is jailed.
	// +optional
	// +kubebuilder:default=50
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100
	MinSignedPercent *int32 `json:"minSignedPercent,omitempty"`

	// slashPercent is the share of the validator's own and delegated tokens that is burned when it is jailed.
	// +optional
	// +kubebuilder:default=0
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100
	SlashPercent int32 `json:"slashPercent,omitempty"`

	// jailBlocks is the minimum time in jail. After it, a node that has caught up unjails itself.
	// +optional
	// +kubebuilder:default=60
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000000
	JailBlocks int64 `json:"jailBlocks,omitempty"`
}

// StakingStatus has the sums over all validators, in tokens.
type StakingStatus struct {
	// bonded counts the tokens in the pools of validators.
	// +optional
	Bonded int64 `json:"bonded"`

	// pending counts the deposited tokens that wait for the end of the epoch.
	// +optional
	Pending int64 `json:"pending"`

	// unbonding counts the tokens that have left the pools, and wait for their payout.
	// +optional
	Unbonding int64 `json:"unbonding"`

	// burned counts the tokens that were slashed since the genesis.
	// +optional
	Burned int64 `json:"burned"`
}

// ValidatorState says whether a validator may vote. Later releases may add states.
type ValidatorState string

// The states of a validator on a network with staking.
const (
	// ValidatorActive: it votes, or will once its weight is in effect.
	ValidatorActive ValidatorState = "Active"

	// ValidatorJailed: it has signed too few blocks. Its node returns by itself after the term.
	ValidatorJailed ValidatorState = "Jailed"

	// ValidatorBanned: it has signed conflicting messages. Its key never returns.
	ValidatorBanned ValidatorState = "Banned"

	// ValidatorRemoved: it has no stake in the spec. Its delegations are returned.
	ValidatorRemoved ValidatorState = "Removed"
)

// ValidatorStaking is the pool of a validator, with its penalties. Amounts are in tokens.
type ValidatorStaking struct {
	// state is Active, Jailed, Banned or Removed.
	// +optional
	State ValidatorState `json:"state,omitempty"`

	// configuredStake is the stake of the spec, as the chain last received it.
	// +optional
	ConfiguredStake int64 `json:"configuredStake"`

	// commissionPercent on the chain.
	// +optional
	CommissionPercent int64 `json:"commissionPercent"`

	// ownStake is the validator's part of its pool, after rewards and slashing.
	// +optional
	OwnStake int64 `json:"ownStake"`

	// delegatedStake is the rest of the pool.
	// +optional
	DelegatedStake int64 `json:"delegatedStake"`

	// rewards since the genesis, including the commission.
	// +optional
	Rewards int64 `json:"rewards"`

	// slashed tokens since the genesis, own and delegated.
	// +optional
	Slashed int64 `json:"slashed"`

	// countedBlocks is the number of blocks in the downtime window. 0 means that the uptime is unknown.
	// +optional
	CountedBlocks int64 `json:"countedBlocks"`

	// signedBlocks is how many of them the validator has signed.
	// +optional
	SignedBlocks int64 `json:"signedBlocks"`

	// jailedUntil is the first height at which a jailed validator can return.
	// +optional
	JailedUntil int64 `json:"jailedUntil,omitempty"`

	// maintenance is true while the operator restarts the node. Its absences do not count.
	// +optional
	Maintenance bool `json:"maintenance,omitempty"`

	// awaited is true while changes of stake wait for this validator to sign. Without its signature, the new
	// weights would halt the chain.
	// +optional
	Awaited bool `json:"awaited,omitempty"`
}
