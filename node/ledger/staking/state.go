package staking

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// Rules are the parameters of a network, and what its protocol version selects.
type Rules struct {
	genesis.Staking
	SignersConfirm bool // the rules of version 3
}

// State is the staking state after a block. It is immutable and safe for concurrent use, except that
// only one goroutine may call Begin and Holdings.
type State struct {
	params      Rules
	height      uint64
	openEpoch   uint64 // 0 in version 2, where it follows from the height
	burned      uint64
	validators  []validator // sorted by key
	delegations table[pair, delegation]
	batches     table[batchKey, batch]

	// The queues are derived from the delegations, and not stored.
	deposits queue
	exits    queue // has the oldest exit of each delegation
}

// validator is a validator with its pool. It outlives its removal until evidence against it has expired
// and its delegations are paid. A banned one is kept forever, so that its key cannot return.
type validator struct {
	key    types.PublicKey
	name   string
	window window
	validatorFields
	version3Fields
}

// validatorFields are the fields of fixed size, in the order of their encoding.
type validatorFields struct {
	VRFKey       types.PublicKey
	EligibleFrom uint64 // first height at which it can be drawn

	Configured        uint64 // the stake in the authority's newest record, other than a removal
	CommissionPercent uint64
	Maintenance       bool

	Pool      pool
	Weight    uint64 // that it wants in the validator set while it is active
	Pending   uint64 // tokens of its batches that have not entered the pool
	Unbonding uint64 // tokens of its batches that have left the pool
	Carry     uint64 // unpaid commission, in hundredths of a token
	Rewards   uint64
	Slashed   uint64

	VotesFrom   uint64 // its first height in the validator set; 0 if it has not entered yet
	VotesUntil  uint64 // first height since which it is outside the set; 0 while it is inside
	JailedUntil uint64 // first height at which it can unjail; 0 if it is not jailed
	BannedAt    uint64 // height of the block with the evidence; 0 if it is not banned
	Evidence    types.Hash
	ReturnAt    uint64 // first height at which its delegations are paid; 0 if it is not removed
	Kept        bool   // in version 2: it is jailed or banned, but the set would be empty without it
}

// version3Fields follow validatorFields in the encoding. They are zero and not stored in version 2.
type version3Fields struct {
	Granted     uint64 // its weight in the newest validator set; 0 outside
	Awaited     bool   // a change waits, and the newest certificate lacks its signature
	AbsentSince uint64 // height of the first counted block in its current run of absences; 0 without one
	ProposedAt  uint64 // height of the newest counted block that it proposed
}

// Status says whether a validator may vote.
type Status string

// The statuses of a validator. If several apply, it has the last of them.
const (
	Active  Status = "active"
	Jailed  Status = "jailed"
	Banned  Status = "banned"
	Removed Status = "removed"
)

func (v *validator) status() Status {
	switch {
	case v.ReturnAt != 0:
		return Removed
	case v.BannedAt != 0:
		return Banned
	case v.JailedUntil != 0:
		return Jailed
	}

	return Active
}

// wanted returns the weight to which the status and the pool entitle a validator.
func (v *validator) wanted() uint64 {
	if v.status() != Active {
		return 0
	}

	return v.Weight
}

// weight returns the weight of a validator in the newest set, or 0 if it is outside.
func (s *State) weight(v *validator) uint64 {
	switch {
	case s.Confirms():
		return v.Granted
	case v.Kept:
		return v.Weight
	}

	return v.wanted()
}

func (s *State) votes(v *validator) bool { return s.weight(v) > 0 }

// updateWeight makes the pool the weight. A last validator must vote even if it was slashed to zero.
func (v *validator) updateWeight() { v.Weight = max(1, v.Pool.Tokens) }

// pair identifies a delegation. The own bond of a validator is its delegation to itself.
type pair struct{ Validator, Owner types.PublicKey }

func (v *validator) ownBond() pair { return pair{v.key, v.key} }

// delegation is what an account has with a validator. An epoch is named by the height at which it is due.
type delegation struct {
	shares       Shares // without those of the deposit and the exits
	deposit      uint64 // tokens in the batch of depositEpoch
	depositEpoch uint64 // 0 without a deposit
	exits        []exit // oldest first; shared between states, so never modified
}

// exit is shares in the batch of an epoch.
type exit struct {
	Epoch  uint64
	Shares Shares
}

func (d delegation) isEmpty() bool { return d.shares.isZero() && d.deposit == 0 && len(d.exits) == 0 }

type batchKey struct {
	Validator types.PublicKey
	Epoch     uint64
}

// batch sums the deposits and exits of one pool in one epoch. The end of the epoch sets its rates.
// Then it shrinks as each delegation takes its part.
type batch struct {
	batchFields
	endedAt uint64 // height of the block that ended the epoch; 0 while it is open, and in version 2
}

// batchFields are the fields of all versions, in the order of their encoding.
type batchFields struct {
	Deposits    uint64
	DepositRate pool
	Refused     bool // the pool did not accept the deposits, so they are refunded
	Exits       Shares
	ExitRate    pool
}

func (b batch) isEmpty() bool { return b.Deposits == 0 && b.Exits.isZero() }

func compareKeys(a, b types.PublicKey) int { return bytes.Compare(a[:], b[:]) }

func comparePairs(a, b pair) int {
	return cmp.Or(compareKeys(a.Validator, b.Validator), compareKeys(a.Owner, b.Owner))
}

func compareBatchKeys(a, b batchKey) int {
	return cmp.Or(compareKeys(a.Validator, b.Validator), cmp.Compare(a.Epoch, b.Epoch))
}

func newState(params Rules) *State {
	return &State{
		params:      params,
		delegations: newTable[pair, delegation](comparePairs),
		batches:     newTable[batchKey, batch](compareBatchKeys),
		deposits:    newQueue(),
		exits:       newQueue(),
	}
}

// New returns the state of a valid genesis with staking. Each stake is the own bond of its validator.
func New(rules Rules, validators []genesis.Validator) *State {
	s := newState(rules)
	for _, first := range validators {
		v := validator{key: first.Key, name: first.Name}
		v.VRFKey = first.VRFKey
		v.EligibleFrom = 1
		v.VotesFrom = 1
		v.Configured = first.Stake
		v.CommissionPercent = first.CommissionPercent

		s.delegations.set(v.ownBond(), delegation{shares: v.Pool.deposit(first.Stake)})
		v.updateWeight()
		s.insert(v)
	}

	if s.Confirms() {
		s.confirmGenesis()
	}

	return s
}

func (s *State) search(key types.PublicKey) (index int, found bool) {
	return slices.BinarySearchFunc(s.validators, key, func(v validator, key types.PublicKey) int {
		return compareKeys(v.key, key)
	})
}

// find returns nil for an unknown validator.
func (s *State) find(key types.PublicKey) *validator {
	if i, found := s.search(key); found {
		return &s.validators[i]
	}

	return nil
}

func (s *State) insert(v validator) *validator {
	i, _ := s.search(v.key)
	s.validators = slices.Insert(s.validators, i, v)
	return &s.validators[i]
}

// isLast reports whether the validator set would be empty without v.
func (s *State) isLast(v *validator) bool {
	isOtherVoter := func(other validator) bool { return other.key != v.key && s.votes(&other) }
	return !slices.ContainsFunc(s.validators, isOtherVoter)
}

// Height returns the height of the last block.
func (s *State) Height() uint64 { return s.height }

// EpochEnd returns the name of the open epoch, which is a multiple of epochBlocks. In version 2, the block of
// that height ends the epoch. In version 3 a later block does, so the result can be Height() or less.
func (s *State) EpochEnd() uint64 {
	if s.Confirms() {
		return s.openEpoch
	}

	return s.epochOf(s.height + 1)
}

// epochOf returns the smallest multiple of epochBlocks that is not below a height.
func (s *State) epochOf(height uint64) uint64 {
	return (height + s.params.EpochBlocks - 1) / s.params.EpochBlocks * s.params.EpochBlocks
}

func (s *State) hasEnded(epoch uint64) bool { return epoch < s.EpochEnd() }

// endHeight returns the height of the block that ended the epoch of a batch, or of the first one that can.
func (s *State) endHeight(at batchKey) uint64 {
	switch {
	case !s.Confirms():
		return at.Epoch
	case s.hasEnded(at.Epoch):
		return s.batches.get(at).endedAt
	}

	return max(at.Epoch, s.height) + 1
}

// depositHeight returns when the deposits of a batch are due. An idle chain thus continues until their weight
// is in effect.
func (s *State) depositHeight(at batchKey) uint64 { return s.endHeight(at) + 1 }

// payoutHeight returns when the exits of a batch are due. Unbonding starts when they no longer vote, so
// all evidence against their votes has expired by then.
func (s *State) payoutHeight(at batchKey) uint64 {
	return s.endHeight(at) + quorum.WeightDelay + s.params.UnbondingBlocks
}

// unscheduled is ReturnAt of a removed validator in version 3, until an epoch ends with it outside the set.
const unscheduled = math.MaxUint64

// returnHeight returns the first height at which a removed validator can pay its delegations.
func (s *State) returnHeight(v *validator) uint64 {
	if v.ReturnAt == unscheduled {
		return s.payoutHeight(batchKey{v.key, s.EpochEnd()})
	}

	return v.ReturnAt
}
