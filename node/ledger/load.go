package ledger

import (
	"errors"
	"fmt"
	"uuid"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// Load creates a state from stored entries, the output of Entries and Commit. iterate yields
// them in any order. Load fails if the entries are corrupt or belong to another network.
func Load(g *genesis.Genesis, iterate func(yield func(key, value []byte) error) error) (*State, error) {
	s, err := newState(g)
	if err != nil {
		return nil, err
	}

	var pools *staking.Loader
	if g.Params.Staking.Enabled() {
		pools = staking.NewLoader(s.stakingRules())
	}

	err = iterate(func(key, value []byte) error {
		if err := s.loadEntry(key, value, pools); err != nil {
			return fmt.Errorf("ledger: the stored state is corrupt or belongs to another network: %w", err)
		}
		s.trie.addLeaf(key, value)
		return nil
	})
	if err != nil {
		return nil, err
	}
	if err := s.checkLoaded(pools); err != nil {
		return nil, fmt.Errorf("ledger: the stored state is corrupt: %w", err)
	}
	s.computeGuestTotals()
	return s, nil
}

// errStopIteration ends an iteration early.
var errStopIteration = errors.New("found")

// StoredHeight returns the height of a stored state without loading it. See Load for iterate.
func StoredHeight(iterate func(yield func(key, value []byte) error) error) (uint64, error) {
	var height uint64
	err := iterate(func(key, value []byte) error {
		if len(key) != 1 || key[0] != metaKey {
			return nil
		}

		// In all protocol versions, the entry starts with the network and the height.
		var network types.Hash
		d := types.NewDecoder(value)
		d.Fixed(network[:])
		height = d.Uint64()
		if err := d.Err(); err != nil {
			return fmt.Errorf("ledger: the stored state is corrupt: %w", err)
		}
		return errStopIteration
	})
	switch {
	case errors.Is(err, errStopIteration):
		return height, nil
	case err == nil:
		err = errors.New("ledger: the stored state is corrupt: it has no height")
	}
	return 0, err
}

// StoredDigest returns the height and the digest of a stored state, even if Load would reject it. See
// Load for iterate.
func StoredDigest(iterate func(yield func(key, value []byte) error) error) (height uint64, digest types.Hash, err error) {
	if height, err = StoredHeight(iterate); err != nil {
		return 0, digest, err
	}
	var t trie
	err = iterate(func(key, value []byte) error {
		t.addLeaf(key, value)
		return nil
	})
	if err == nil && !t.build() {
		err = errDuplicateEntry
	}
	return height, t.root(), err
}

var errDuplicateEntry = errors.New("it has a duplicate entry")

// checkLoaded builds the trie and checks invariants that involve several entries.
func (s *State) checkLoaded(pools *staking.Loader) error {
	if !s.trie.build() {
		return errDuplicateEntry
	}
	if s.trie.size == 0 {
		return fmt.Errorf("it has no entries")
	}
	if s.validators == nil || s.nextValidators == nil {
		return fmt.Errorf("a validator set is missing")
	}
	if pools != nil {
		if err := s.loadStaking(pools); err != nil {
			return err
		}
	}

	return s.checkTotals()
}

// loadEntry adds one stored entry to the state. pools is nil without staking.
func (s *State) loadEntry(key, value []byte, pools *staking.Loader) error {
	if len(key) == 0 {
		return fmt.Errorf("an entry has no key")
	}
	d := types.NewDecoder(value)
	switch kind, rest := key[0], key[1:]; {
	case kind == metaKey && len(rest) == 0:
		return s.loadMeta(d)
	case kind == accountKey:
		return s.loadAccount(rest, d)
	case kind == unsignedKey && s.rules.unsignedExpire && len(rest) == unsignedKeyBytes:
		return s.loadUnsigned(decodeUnsigned(rest), d)
	case kind == unsignedKey && !s.rules.unsignedExpire && len(rest) == len(types.Hash{}):
		return s.loadUnsigned(unsignedID{id: types.Hash(rest)}, d)
	case kind == validatorKey && len(rest) == 1:
		return s.loadValidators(rest[0], value)
	case kind == staking.KeyPrefix && pools != nil:
		return pools.Add(key, value)
	case kind == guestKey && len(rest) == 32:
		return s.loadGuest(types.PublicKey(rest), d)
	}
	return fmt.Errorf("unknown key %.40x", key)
}

func (s *State) loadMeta(d *types.Decoder) error {
	want := s.network
	if err := s.readMeta(d); err != nil {
		return err
	}
	if s.network != want {
		return fmt.Errorf("it is of network %s, but the genesis file is of network %s", s.network.Short(), want.Short())
	}
	return nil
}

// readMeta decodes the metadata entry of any network.
func (s *State) readMeta(d *types.Decoder) error {
	d.Fixed(s.network[:])
	s.height = d.Uint64()
	if s.rules.unsignedExpire {
		s.rate.time = types.Time(d.Uint64())
		s.rate.count = d.Uint32()
	}
	d.Fixed(s.seed[:])
	s.minted = d.Uint64()
	return d.Finish()
}

func (s *State) loadUnsigned(id unsignedID, d *types.Decoder) error {
	if d.Uint8() != 1 {
		return fmt.Errorf("the value of an unsigned record id is not 1")
	}
	s.appliedUnsigned.ReplaceOrInsert(id, struct{}{})

	return d.Finish()
}

func (s *State) loadAccount(key []byte, d *types.Decoder) error {
	a, err := decodeAccount(key)
	if err != nil {
		return err
	}
	s.accounts[a] = AccountState{Balance: d.Uint64(), Nonce: d.Uint64()}
	if d.Err() == nil && s.accounts[a] == (AccountState{}) {
		return fmt.Errorf("account %s has an entry although it is empty", a)
	}
	return d.Finish()
}

func decodeAccount(key []byte) (types.Account, error) {
	switch {
	case len(key) == 1+32 && key[0] == byte(types.Keyed):
		return types.KeyedAccount(types.PublicKey(key[1:])), nil
	case len(key) == 1+16 && key[0] == byte(types.Open):
		return types.OpenAccount(uuid.UUID(key[1:])), nil
	}
	return types.Account{}, fmt.Errorf("key %.40x is not an account", key)
}

func (s *State) loadValidators(subkey byte, value []byte) error {
	set, err := types.DecodeValidatorSet(value)
	if err != nil {
		return err
	}
	switch {
	case subkey == lastValidatorsSubkey && s.params.Staking.Enabled():
		s.lastValidators = set
	case subkey == validatorsSubkey:
		s.validators = set
	case subkey == nextValidatorsSubkey:
		s.nextValidators = set
	default:
		return fmt.Errorf("unknown validator set %d: it must be 1 or 2", subkey)
	}
	return nil
}

func (s *State) loadGuest(session types.PublicKey, d *types.Decoder) error {
	g := Guest{Session: session}
	d.Fixed(g.Host[:])
	g.Balance, g.BPM = d.Uint64(), d.Uint64()
	pending := d.Uint8()
	if pending > 1 {
		return fmt.Errorf("the flag for a pending reading is %d: it must be 0 or 1", pending)
	}
	g.ReadingPending = pending == 1
	g.EligibleFrom, g.EligibleUntil = d.Uint64(), d.Uint64()
	s.guests[session] = g
	return d.Finish()
}
