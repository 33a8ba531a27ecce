package staking

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// setDelay is the number of heights after which a block's changes of the validator set take effect.
const setDelay = 2

// State is the staking state after a block. It is immutable and safe for concurrent use, except that
// only one goroutine may call Begin and Holdings.
type State struct {
	params      genesis.Staking
	height      uint64
	burned      uint64
	validators  []validator // sorted by key
	delegations table[pair, delegation]
	batches     table[batchKey, batch]
	queue       table[task, struct{}] // derived from the delegations, and not stored
}

// validator is a validator with its pool. It outlives its removal until evidence against it has expired
// and its delegations are paid. A banned one is kept forever, so that its key cannot return.
type validator struct {
	key    types.PublicKey
	name   string
	window window
	validatorFields
}

// validatorFields are the fields of fixed size, in the order of their encoding.
type validatorFields struct {
	VRFKey       types.PublicKey
	EligibleFrom uint64 // first height at which it can be drawn

	Configured        uint64 // the stake in the authority's newest record, other than a removal
	CommissionPercent uint64
	Maintenance       bool

	Pool      pool
	Weight    uint64 // in the validator set
	Pending   uint64 // tokens of its batches that have not entered the pool
	Unbonding uint64 // tokens of its batches that have left the pool
	Carry     uint64 // unpaid commission, in hundredths of a token
	Rewards   uint64
	Slashed   uint64

	VotesFrom   uint64 // its first height in the validator set
	VotesUntil  uint64 // first height since which it is outside the set; 0 while it is inside
	JailedUntil uint64 // first height at which it can unjail; 0 if it is not jailed
	BannedAt    uint64 // height of the block with the evidence; 0 if it is not banned
	Evidence    types.Hash
	ReturnAt    uint64 // first height at which its delegations are paid; 0 if it is not removed
	Kept        bool   // it is jailed or banned, but the set would be empty without it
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

func (v *validator) votes() bool { return v.status() == Active || v.Kept }

// updateWeight makes the pool the weight. A last validator must vote even if it was slashed to zero.
func (v *validator) updateWeight() { v.Weight = max(1, v.Pool.Tokens) }

// pair identifies a delegation. The own bond of a validator is its delegation to itself.
type pair struct{ Validator, Owner types.PublicKey }

func (v *validator) ownBond() pair { return pair{v.key, v.key} }

// delegation is what an account has with a validator. An epoch is named by the height of its last block.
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
	Deposits    uint64
	DepositRate pool
	Refused     bool // the pool did not accept the deposits, so they are refunded
	Exits       Shares
	ExitRate    pool
}

func (b batch) isEmpty() bool { return b.Deposits == 0 && b.Exits.isZero() }

// task is a delegation with the height from which it has something to take from a batch.
type task struct {
	due uint64
	pair
}

func compareKeys(a, b types.PublicKey) int { return bytes.Compare(a[:], b[:]) }

func comparePairs(a, b pair) int {
	return cmp.Or(compareKeys(a.Validator, b.Validator), compareKeys(a.Owner, b.Owner))
}

func compareBatchKeys(a, b batchKey) int {
	return cmp.Or(compareKeys(a.Validator, b.Validator), cmp.Compare(a.Epoch, b.Epoch))
}

func compareTasks(a, b task) int {
	return cmp.Or(cmp.Compare(a.due, b.due), comparePairs(a.pair, b.pair))
}

func newState(params genesis.Staking) *State {
	return &State{
		params:      params,
		delegations: newTable[pair, delegation](comparePairs),
		batches:     newTable[batchKey, batch](compareBatchKeys),
		queue:       newTable[task, struct{}](compareTasks),
	}
}

// New returns the state of a valid genesis with staking. Each stake is the own bond of its validator.
func New(g *genesis.Genesis) *State {
	s := newState(g.Params.Staking)
	for _, first := range g.Validators {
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
	return !slices.ContainsFunc(s.validators, func(other validator) bool { return other.key != v.key && other.votes() })
}

// Height returns the height of the last block.
func (s *State) Height() uint64 { return s.height }

// EpochEnd returns the height of the next block that ends an epoch.
func (s *State) EpochEnd() uint64 { return (s.height/s.params.EpochBlocks + 1) * s.params.EpochBlocks }

func (s *State) hasEnded(epoch uint64) bool { return epoch <= s.height }

// payoutHeight returns when the exits of an epoch are due. Unbonding starts when they no longer vote, so
// all evidence against their votes has expired by then.
func (s *State) payoutHeight(epoch uint64) uint64 { return epoch + setDelay + s.params.UnbondingBlocks }
