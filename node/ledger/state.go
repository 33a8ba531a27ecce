package ledger

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"github.com/RaduBerinde/btreemap"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// AccountState is the state of an account. An unused account has the zero value.
type AccountState struct {
	Balance uint64 // tokens, 0 to types.MaxAmount
	Nonce   uint64 // nonce of the next signed record
}

// State is the result of all blocks up to a height. It is not safe for concurrent use, not
// even for reading, because Digest caches hashes.
type State struct {
	network   types.Hash
	authority types.PublicKey
	params    genesis.Params
	rules     rules
	start     types.Time // of the genesis

	height          uint64
	seed            lottery.Seed // of height+1
	minted          uint64
	accounts        map[types.Account]AccountState
	rate            unsignedRate                 // of the last block, or of genesis
	appliedUnsigned unsignedIDs                  // ids of unsigned records for replay protection
	validators      *types.ValidatorSet          // of height+1
	nextValidators  *types.ValidatorSet          // of height+2
	guests          map[types.PublicKey]Guest    // in the draw now or later
	leavingGuests   map[types.PublicKey]struct{} // guests that the next block deletes
	guestTotals     guestTotals                  // without leavingGuests
	trie            trie                         // over all entries

	// Both are nil without staking.
	staking        *staking.State
	lastValidators *types.ValidatorSet // of height; at genesis, of height 1
}

// guestTotals is the number of guests and their total balance.
type guestTotals struct {
	count  int
	weight uint64
}

// New returns the state at height 0. It fails if the genesis is invalid.
func New(g *genesis.Genesis) (*State, error) {
	if err := g.Check(); err != nil {
		return nil, err
	}
	set, err := g.ValidatorSet()
	if err != nil {
		return nil, err
	}
	keys := make([]types.PublicKey, set.Len())
	for i := range keys {
		v := set.At(i)
		if err := v.VRFKey.Check(); err != nil {
			return nil, fmt.Errorf("genesis: validator %s: vrfKey is %w", v.Name, err)
		}
		keys[i] = v.VRFKey
	}

	s, err := newState(g)
	if err != nil {
		return nil, err
	}

	s.validators = set
	s.nextValidators = set
	s.seed = lottery.GenesisSeed(g.Nonce, keys)

	s.accounts = make(map[types.Account]AccountState, len(g.Accounts))
	for _, a := range g.Accounts {
		s.accounts[a.Account] = AccountState{Balance: a.Balance, Nonce: a.Nonce}
		s.minted += a.Balance
	}

	if g.Params.Staking.Enabled() {
		s.staking = staking.New(s.stakingRules(), g.Validators)
		s.lastValidators = set
		s.minted += set.Total()
	}

	for _, e := range s.unsortedEntries() {
		s.trie.addLeaf(e.Key, e.Value)
	}
	s.trie.build() // the keys of entries are unique
	return s, nil
}

func newState(g *genesis.Genesis) (*State, error) {
	rules, err := rulesOf(g)
	if err != nil {
		return nil, err
	}

	return &State{
		network:         g.Network(),
		authority:       g.Authority,
		params:          g.Params,
		start:           g.Time,
		rules:           rules,
		rate:            unsignedRate{time: g.Time},
		accounts:        map[types.Account]AccountState{},
		appliedUnsigned: newUnsignedIDs(),
		guests:          map[types.PublicKey]Guest{},
		leavingGuests:   map[types.PublicKey]struct{}{},
	}, nil
}

// computeGuestTotals computes the fields that are derived from the guests.
func (s *State) computeGuestTotals() {
	s.guestTotals = guestTotals{}
	clear(s.leavingGuests)
	for session, g := range s.guests {
		if g.EligibleUntil != 0 {
			s.leavingGuests[session] = struct{}{}
			continue
		}
		s.guestTotals.count++
		s.guestTotals.weight += g.Balance
	}
}

// Height returns the height of the last block, or 0 for genesis.
func (s *State) Height() uint64 { return s.height }

// NextTime returns the header time of a block created at this time of the node's clock. Header
// times never decrease. The entries of protocol version 0 have no time: until the first Commit after
// Load, the caller must also consider the time of the last header.
func (s *State) NextTime(clock types.Time) types.Time { return max(s.rate.time, clock) }

// Seed returns the beacon seed of height+1.
func (s *State) Seed() lottery.Seed { return s.seed }

// Minted returns all tokens that were created, including those of the genesis. Without staking, this is
// the sum of all balances. With staking, it includes staked and burned tokens: see CheckSupply.
func (s *State) Minted() uint64 { return s.minted }

// Params returns the network's rules.
func (s *State) Params() genesis.Params { return s.params }

// Network returns the network id.
func (s *State) Network() types.Hash { return s.network }

// Authority returns the key that signs stake changes.
func (s *State) Authority() types.PublicKey { return s.authority }

// Validators returns the validators of height+1 or height+2, with staking also those of the last block,
// and nil for any other height.
func (s *State) Validators(height uint64) *types.ValidatorSet {
	switch height {
	case s.height:
		return s.lastValidators
	case s.height + 1:
		return s.validators
	case s.height + quorum.WeightDelay:
		return s.nextValidators
	}
	return nil
}

// Account returns the state of an account.
func (s *State) Account(a types.Account) AccountState { return s.accounts[a] }

// Digest returns the root hash over all entries, as defined in the package comment. The cost is
// proportional to the number of entries changed since the last call.
func (s *State) Digest() types.Hash { return s.trie.root() }

// Entries returns all entries, sorted by key.
func (s *State) Entries() []Change {
	entries := s.unsortedEntries()
	slices.SortFunc(entries, func(a, b Change) int { return bytes.Compare(a.Key, b.Key) })
	return entries
}

func (s *State) unsortedEntries() []Change {
	c := newChangeBuffer(4 + len(s.accounts) + s.appliedUnsigned.Len() + len(s.guests))
	c.addMeta(s)
	c.addValidators(validatorsSubkey, s.validators)
	c.addValidators(nextValidatorsSubkey, s.nextValidators)
	for a, v := range s.accounts {
		c.addAccount(a, v)
	}
	for id := range s.appliedUnsigned.Ascend(btreemap.Min[unsignedID](), btreemap.Max[unsignedID]()) {
		c.addUnsigned(s.rules, id, false)
	}
	for session, g := range s.guests {
		c.addGuest(session, g, false)
	}
	if s.staking != nil {
		c.addValidators(lastValidatorsSubkey, s.lastValidators)
		c.changes = append(c.changes, s.staking.Entries()...)
	}
	return c.changes
}

// sortedKeys returns a map's keys in ascending order.
func sortedKeys[V any](m map[types.PublicKey]V) []types.PublicKey {
	return slices.SortedFunc(maps.Keys(m), func(a, b types.PublicKey) int { return bytes.Compare(a[:], b[:]) })
}

// Accounts returns all accounts in the order of genesis.SortAccounts.
func (s *State) Accounts() []genesis.Account { return sortedAccounts(s.accounts) }

func sortedAccounts(accounts map[types.Account]AccountState) []genesis.Account {
	list := make([]genesis.Account, 0, len(accounts))
	for a, v := range accounts {
		list = append(list, genesis.Account{Account: a, Balance: v.Balance, Nonce: v.Nonce})
	}
	genesis.SortAccounts(list)
	return list
}

// Supply returns the number of accounts and the sum of their balances.
func (s *State) Supply() (accounts int, tokens uint64) {
	for _, a := range s.accounts {
		tokens += a.Balance
	}
	return len(s.accounts), tokens
}
