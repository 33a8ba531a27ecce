package verify_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/internal/verify/source"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// A forged newest block that matches a forged state is invalid, because the validators must follow from
// the genesis.
func TestForgedValidatorSet(t *testing.T) {
	for name, c := range map[string]struct {
		made  *testchain.Chain
		below uint64
		field string
	}{
		"one block, no guests":      {testchain.FeatureChainWithoutGuests(), testchain.FeatureChainBlocks, "header.validators"},
		"several blocks, no guests": {testchain.FeatureChainWithoutGuests(), 30, "header.validators"},
		"several blocks":            {testchain.FeatureChain(), 30, "header.validators"},
		"all blocks":                {testchain.FeatureChain(), 1, "header.state"},
		"all blocks, no guests":     {testchain.FeatureChainWithoutGuests(), 1, "header.state"},
		"one block":                 {testchain.FeatureChain(), testchain.FeatureChainBlocks, "header.validators"},
	} {
		t.Run(name, func(t *testing.T) {
			r := verifyPruned(t, c.made.WithForgedValidators("mallory"), c.below, nil)
			if r.Fault == nil || r.Fault.Field != c.field {
				t.Errorf("got %v, want %s; %+v", r.Fault, c.field, r)
			}
		})
	}
}

// changedSource returns other validator set changes than its data directory.
type changedSource struct {
	*source.DataDir
	change func(from uint64, page []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange
}

func (d changedSource) ValidatorSetChanges(ctx context.Context, from uint64) ([]blockmeta.ValidatorSetChange, error) {
	page, err := d.DataDir.ValidatorSetChanges(ctx, from)
	return d.change(from, page), err
}

// The order of the validator set changes is verified. Otherwise the search by height could return a
// forged one.
func TestValidatorSetChangesOutOfOrder(t *testing.T) {
	made := testchain.FeatureChainWithoutGuests()
	list := made.ValidatorSetChanges(testchain.FeatureChainBlocks)
	made = made.WithForgedValidators("mallory")
	forged := made.Next.Validators
	var changes []store.Change
	for _, h := range list {
		changes = append(changes, store.Change{Key: blockmeta.ValidatorSetChangeKey(h.Header.Height)})
	}
	changes = append(changes, store.Change{Key: blockmeta.ValidatorSetKey(forged.Hash()), Value: forged.Encode()})
	height := map[uint64]uint64{1: 60, 2: 7, 3: 70}
	for _, key := range []uint64{1, 2, 3} {
		h := types.Header{Network: made.Genesis.Network(), Height: height[key], NextValidators: forged.Hash()}
		changes = append(changes, store.Change{Key: blockmeta.ValidatorSetChangeKey(key), Value: blockmeta.EncodeCertifiedHeader(&h, (&types.Certificate{Height: h.Height}).Encode())})
	}
	dir := newPrunedDir(t, made, testchain.FeatureChainBlocks)
	putEntries(t, made, dir, changes...)
	expectFault(t, made, dir)
}

// Changes in the wrong order are a fault, and the first uncertified one ends an endless list.
func TestInvalidValidatorSetChanges(t *testing.T) {
	made := testchain.FeatureChainWithoutGuests()
	pages := 0
	for name, change := range map[string]func(from uint64, page []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange{
		"wrong order": func(_ uint64, page []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange {
			slices.Reverse(page)
			return page
		},
		"endless": func(from uint64, page []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange {
			if pages++; pages == 1 {
				return page
			}
			forged := made.Blocks[0].Header
			forged.Height = from
			return []blockmeta.ValidatorSetChange{{Header: &forged, Certificate: &types.Certificate{Height: from, Block: forged.Hash()}, Validators: made.Next.Validators}}
		},
	} {
		f, err := source.OpenDataDir(newPrunedDir(t, made, 5)) // all changes are after block 5
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		r, err := verify.Run(t.Context(), made.Genesis, []source.Source{changedSource{f, change}}, nil, nil)
		if err != nil || r.Sound || pages > 2 {
			t.Errorf("%s: %+v, %v after %d pages", name, r, err, pages)
		}
	}
}

// Reading validator set changes terminates even if their heights form a cycle.
func TestValidatorSetChangeCycle(t *testing.T) {
	made := testchain.FeatureChainWithoutGuests()
	h := made.ValidatorSetChanges(10)[0]
	header, err := h.Header.ToHeader()
	if err != nil {
		t.Fatal(err)
	}
	raw := blockmeta.EncodeCertifiedHeader(header, h.Certificate.Encode())
	var changes []store.Change
	for key := range uint64(300) { // more than a page
		changes = append(changes, store.Change{Key: blockmeta.ValidatorSetChangeKey(1 + key), Value: raw})
	}
	dir := newPrunedDir(t, made, 10)
	putEntries(t, made, dir, changes...)
	done := make(chan struct{})
	go func() {
		defer close(done)
		expectFault(t, made, dir)
	}()
	select {
	case <-done:
	case <-time.After(await.Timeout):
		t.Fatal("the verification does not terminate")
	}
}
