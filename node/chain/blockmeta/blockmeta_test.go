package blockmeta

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// newTestStore returns a store with validator set changes at heights 3 and 7.
func newTestStore(t *testing.T) (store.Store, *types.ValidatorSet) {
	t.Helper()
	set, err := types.NewValidatorSet([]types.Validator{{Name: "a", Key: types.PublicKey{1}, VRFKey: types.PublicKey{2}, Stake: 1}})
	if err != nil {
		t.Fatal(err)
	}
	s := store.NewMemory().Store
	put(t, s, ValidatorSetKey(set.Hash()), set.Encode())
	for _, height := range []uint64{3, 7} {
		h, c := types.Header{Height: height, NextValidators: set.Hash()}, types.Certificate{Height: height}
		put(t, s, ValidatorSetChangeKey(height), EncodeCertifiedHeader(&h, c.Encode()))
	}
	return s, set
}

func put(t *testing.T, s store.Store, key, value []byte) {
	t.Helper()
	if err := s.PutMeta(store.Change{Key: key, Value: value}); err != nil {
		t.Fatal(err)
	}
}

func TestLoadValidatorSetChanges(t *testing.T) {
	s, set := newTestStore(t)
	for from, want := range map[uint64][]uint64{1: {3, 7}, 3: {3, 7}, 4: {7}, 8: {}} {
		list, err := LoadValidatorSetChanges(s, from, 10)
		if err != nil || len(list) != len(want) {
			t.Fatalf("from %d: %v, %v", from, list, err)
		}
		for i, h := range list {
			if h.Header.Height != want[i] || h.Certificate.Height != want[i] || h.Validators.Hash() != set.Hash() {
				t.Errorf("from %d: number %d is %+v", from, i, h)
			}
		}
	}
	if list, err := LoadValidatorSetChanges(s, 1, 1); err != nil || len(list) != 1 {
		t.Errorf("limit 1: %v, %v", list, err)
	}
}

// Missing and undecodable entries result in ErrCorrupt.
func TestCorruptEntries(t *testing.T) {
	s, set := newTestStore(t)
	put(t, s, ValidatorSetKey(set.Hash()), []byte{1})
	if _, err := LoadValidatorSetChanges(s, 1, 10); !errors.Is(err, ErrCorrupt) {
		t.Errorf("truncated validator set: %v", err)
	}
	put(t, s, ValidatorSetKey(set.Hash()), nil)
	if _, err := LoadValidatorSetChanges(s, 1, 10); !errors.Is(err, ErrCorrupt) {
		t.Errorf("missing validator set: %v", err)
	}
	if got, err := LoadValidatorSet(s, set.Hash()); got != nil || err != nil {
		t.Errorf("missing validator set: %v, %v", got, err)
	}
	s, _ = newTestStore(t)
	put(t, s, ValidatorSetChangeKey(7), []byte{1})
	if _, err := LoadValidatorSetChanges(s, 1, 10); !errors.Is(err, ErrCorrupt) {
		t.Errorf("truncated change: %v", err)
	}
	s, _ = newTestStore(t)
	h := types.Header{Height: 2, NextValidators: set.Hash()}
	put(t, s, ValidatorSetChangeKey(9), EncodeCertifiedHeader(&h, (&types.Certificate{}).Encode()))
	if list, err := LoadValidatorSetChanges(s, 1, 10); !errors.Is(err, ErrCorrupt) {
		t.Errorf("change of another height than its key: %v, %v", list, err)
	}
}
