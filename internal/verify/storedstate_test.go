package verify_test

import (
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
)

// The stored state can be the one before or after the newest block. Any other height is a fault.
func TestStoredStateOfEachHeight(t *testing.T) {
	for name, c := range map[string]struct {
		blocks int
		state  int // height of the stored state
		fault  bool
	}{
		"genesis":                 {0, 0, false},
		"before the only block":   {1, 0, false},
		"before the newest block": {20, 19, false},
		"after the newest block":  {20, 20, false},
		"of an older block":       {20, 18, true},
	} {
		t.Run(name, func(t *testing.T) {
			made := testchain.FeatureChain()
			made.Blocks = made.Blocks[:c.blocks]
			dir := filepath.Join(t.TempDir(), "data")
			storeWithState(t, made, dir, c.state)
			r := verifyDir(t, made, dir, nil)
			if (r.Fault != nil) != c.fault {
				t.Fatalf("%+v", r.Fault)
			}
			if c.fault && (r.Fault.Height != 20 || r.Blocks != 20) {
				t.Errorf("%+v after %d valid blocks", r.Fault, r.Blocks)
			}
		})
	}
}

// storeWithState writes a data directory with the state after a height.
func storeWithState(t *testing.T, made *testchain.Chain, dir string, height int) {
	t.Helper()
	first := made.Genesis.Validators[0]
	data, err := store.Open(dir, store.Identity{Network: made.Genesis.Network(), Validator: first.Key, Name: first.Name}, nil)
	if err != nil {
		t.Fatal(err)
	}
	state, err := ledger.New(made.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	if err := data.Store.Commit(store.Commit{State: state.Entries()}); err != nil {
		t.Fatal(err)
	}
	metadata := made.BlockMetadata()
	for i, b := range made.Blocks {
		com := store.Commit{Height: b.Header.Height, Block: b.Encode(), Certificate: b.Certificate.Encode(), Records: b.IDs(), Meta: metadata[i]}
		if i < height {
			com.State = b.Changes
		}
		if err := data.Store.Commit(com); err != nil {
			t.Fatal(err)
		}
	}
	if err := data.Close(); err != nil {
		t.Fatal(err)
	}
}

// The same applies to pruned chains.
func TestStoredStateOfEachHeightPruned(t *testing.T) {
	suitetest.Long(t)

	for state, fault := range map[int]bool{19: false, 20: false, 18: true} {
		for _, below := range []uint64{5, 20} {
			made := testchain.FeatureChainWithoutGuests()
			made.Blocks = made.Blocks[:20]
			dir := filepath.Join(t.TempDir(), "data")
			storeWithState(t, made, dir, state)
			if err := made.Prune(dir, below); err != nil {
				t.Fatal(err)
			}
			if r := verifyDir(t, made, dir, nil); (r.Fault != nil) != fault {
				t.Errorf("state after %d, from block %d: %v, %+v", state, below, r.Fault, r)
			}
		}
	}
}
