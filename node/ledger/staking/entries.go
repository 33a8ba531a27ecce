package staking

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/types"
)

// KeyPrefix is the first byte of the keys of all staking entries in the ledger's state.
const KeyPrefix = 's'

// Second bytes of keys.
const (
	burnedKind     = 'x'
	validatorKind  = 'v'
	delegationKind = 'd'
	batchKind      = 'b'
	epochKind      = 'e'
)

// maxWindowBytes limits a stored window. The genesis allows 10,000 bits.
const maxWindowBytes = 2 << 10

// appendFixed appends the fields of a value of fixed size in order, big-endian.
func appendFixed(to []byte, value any) []byte {
	to, _ = binary.Append(to, binary.BigEndian, value) // fails only for types of variable size
	return to
}

func readFixed(d *types.Decoder, value any) {
	raw := make([]byte, binary.Size(value))
	d.Fixed(raw)
	_, _ = binary.Decode(raw, binary.BigEndian, value) // raw has the right size
}

func entryKey(kind byte, ids ...[]byte) []byte {
	return append([]byte{KeyPrefix, kind}, slices.Concat(ids...)...)
}

// numberEntry, like the other entries, has no value if there is nothing to store.
func numberEntry(kind byte, n uint64) types.Change {
	c := types.Change{Key: entryKey(kind)}
	if n > 0 {
		c.Value = appendFixed(nil, n)
	}

	return c
}

func (v *validator) entry(rules Rules) types.Change {
	e := types.NewEncoder("", 256)
	e.Bytes([]byte(v.name))
	e.Uint64(v.window.blocks)
	e.Bytes([]byte(v.window.absences))

	value := appendFixed(e.Data(), &v.validatorFields)
	if rules.SignersConfirm {
		value = appendFixed(value, &v.version3Fields)
	}

	return types.Change{Key: entryKey(validatorKind, v.key[:]), Value: value}
}

func (d delegation) entry(key pair) types.Change {
	c := types.Change{Key: entryKey(delegationKind, key.Validator[:], key.Owner[:])}
	if d.isEmpty() {
		return c
	}

	e := types.NewEncoder("", 64)
	e.Fixed(d.shares[:])
	e.Uint64(d.deposit)
	e.Uint64(d.depositEpoch)
	e.Uint32(uint32(len(d.exits)))

	c.Value = appendFixed(e.Data(), d.exits)
	return c
}

func (b batch) entry(key batchKey, rules Rules) types.Change {
	c := types.Change{Key: appendFixed(entryKey(batchKind), key)}
	if b.isEmpty() {
		return c
	}

	c.Value = appendFixed(nil, b.batchFields)
	if rules.SignersConfirm {
		c.Value = appendFixed(c.Value, b.endedAt)
	}

	return c
}

// Entries returns all entries.
func (s *State) Entries() []types.Change {
	var list []types.Change
	if s.burned > 0 {
		list = append(list, numberEntry(burnedKind, s.burned))
	}
	if s.openEpoch > 0 {
		list = append(list, numberEntry(epochKind, s.openEpoch))
	}

	for i := range s.validators {
		list = append(list, s.validators[i].entry(s.params))
	}
	for key, d := range s.delegations.all() {
		list = append(list, d.entry(key))
	}
	for key, b := range s.batches.all() {
		list = append(list, b.entry(key, s.params))
	}

	return list
}

// Changes returns the entries that the last block has set or deleted. parent is the state on which it began.
func (s *State) Changes(parent *State) []types.Change {
	var list []types.Change
	if s.burned != parent.burned {
		list = append(list, numberEntry(burnedKind, s.burned))
	}
	if s.openEpoch != parent.openEpoch {
		list = append(list, numberEntry(epochKind, s.openEpoch))
	}

	for i := range parent.validators {
		if key := &parent.validators[i].key; s.find(*key) == nil {
			list = append(list, types.Change{Key: entryKey(validatorKind, key[:])})
		}
	}
	for i := range s.validators {
		v := &s.validators[i]
		if old := parent.find(v.key); old == nil || *old != *v {
			list = append(list, v.entry(s.params))
		}
	}

	for _, key := range s.delegations.changedKeys() {
		list = append(list, s.delegations.get(key).entry(key))
	}
	for _, key := range s.batches.changedKeys() {
		list = append(list, s.batches.get(key).entry(key, s.params))
	}

	return list
}

// Loader builds a state from entries with distinct keys, in any order.
type Loader struct{ state *State }

// NewLoader returns a loader without entries.
func NewLoader(rules Rules) *Loader { return &Loader{newState(rules)} }

// Add adds an entry. After an error, the loader must not be used.
func (l *Loader) Add(key, value []byte) error {
	if len(key) >= 2 && len(value) > 0 {
		// One comparison rejects everything that is unknown, too short, too long or not canonical.
		stored := l.decode(key[1], types.NewDecoder(key[2:]), types.NewDecoder(value))
		if bytes.Equal(stored.Key, key) && bytes.Equal(stored.Value, value) {
			return nil
		}
	}

	return fmt.Errorf("invalid staking entry with key %.66x", key)
}

// decode stores what it can read of an entry, and returns the encoding of that.
func (l *Loader) decode(kind byte, key, value *types.Decoder) types.Change {
	s := l.state

	switch kind {
	case burnedKind:
		s.burned = value.Uint64()
		return numberEntry(burnedKind, s.burned)

	case epochKind:
		if s.Confirms() {
			s.openEpoch = value.Uint64()
		}
		return numberEntry(epochKind, s.openEpoch)

	case validatorKind:
		v := validator{name: string(value.Bytes(types.MaxNameBytes))}
		v.window.blocks = value.Uint64()
		v.window.absences = string(value.Bytes(maxWindowBytes))
		readFixed(value, &v.validatorFields)
		if s.Confirms() {
			readFixed(value, &v.version3Fields)
		}
		key.Fixed(v.key[:])

		s.validators = append(s.validators, v)
		return v.entry(s.params)

	case delegationKind:
		var at pair
		key.Fixed(at.Validator[:])
		key.Fixed(at.Owner[:])

		var d delegation
		value.Fixed(d.shares[:])
		d.deposit = value.Uint64()
		d.depositEpoch = value.Uint64()
		d.exits = make([]exit, value.Count(binary.Size(exit{}), maxExits))
		readFixed(value, d.exits)

		s.putDelegation(at, d)
		return s.delegations.get(at).entry(at)

	case batchKind:
		var at batchKey
		var b batch
		readFixed(key, &at)
		readFixed(value, &b.batchFields)
		if s.Confirms() {
			b.endedAt = value.Uint64()
		}

		s.putBatch(at, b)
		return b.entry(at, s.params)
	}

	return types.Change{}
}

// Finish returns the state after the block of a height. It fails if the entries contradict each other.
func (l *Loader) Finish(height uint64) (*State, error) {
	l.state.height = height
	slices.SortFunc(l.state.validators, func(a, b validator) int { return compareKeys(a.key, b.key) })

	return l.state, l.state.Check()
}
