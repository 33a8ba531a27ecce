package validation_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// validatorSetChange is a block after which the validators change, with the next set.
type validatorSetChange struct {
	testchain.Block
	set *types.ValidatorSet
}

func validatorSetChanges(made *testchain.Chain) (out []validatorSetChange) {
	for i, b := range made.Blocks[:len(made.Blocks)-1] {
		if next := made.Blocks[i+1]; next.Set.Hash() != b.Set.Hash() {
			out = append(out, validatorSetChange{b, next.Set})
		}
	}
	return out
}

// Every header of a chain can be verified by tracking the validators from genesis.
func TestValidatorTracker(t *testing.T) {
	made := testchain.FeatureChain()
	set, err := made.Genesis.ValidatorSet()
	if err != nil {
		t.Fatal(err)
	}
	tracker := validation.NewValidatorTracker(made.Genesis.Network(), set, 1)
	changes := 0
	for i, b := range made.Blocks {
		if err := tracker.Check(&b.Header, b.Certificate); err != nil {
			t.Fatalf("height %d: %v", b.Header.Height, err)
		}
		if i+1 < len(made.Blocks) && made.Blocks[i+1].Set.Hash() != b.Set.Hash() {
			if err := tracker.Advance(&b.Header, b.Certificate, made.Blocks[i+1].Set); err != nil {
				t.Fatal(err)
			}
			changes++
			if tracker.NextHeight() != b.Header.Height+1 {
				t.Errorf("next height %d", tracker.NextHeight())
			}
		}
	}
	if changes < 3 {
		t.Errorf("the test chain has only %d validator set changes", changes)
	}
}

// Only the next validator set change of the chain is accepted.
func TestValidatorTrackerRejects(t *testing.T) {
	made := testchain.FeatureChain()
	set, err := made.Genesis.ValidatorSet()
	if err != nil {
		t.Fatal(err)
	}
	list := validatorSetChanges(made)
	otherChain := testchain.New(testchain.Genesis(map[string]uint64{"mallory": 100}))
	forged := otherChain.Add()
	for name, c := range map[string]struct {
		change func(h *validatorSetChange)
		want   string
	}{
		"valid":           {func(*validatorSetChange) {}, ""},
		"another set":     {func(h *validatorSetChange) { h.set = forged.Set }, "has other next validators"},
		"the same set":    {func(h *validatorSetChange) { h.set = set }, "has other next validators"},
		"later change":    {func(h *validatorSetChange) { *h = validatorSetChange{list[1].Clone(), list[1].set} }, "unknown validator set"},
		"another network": {func(h *validatorSetChange) { *h = validatorSetChange{forged.Clone(), forged.Set} }, "belongs to another network"},
		"another header":  {func(h *validatorSetChange) { h.Header.Time++ }, "the certificate belongs to another block"},
		"unknown signers": {func(h *validatorSetChange) { h.Header.Validators = forged.Set.Hash(); h.Recertify() }, "unknown validator set"},
		"a wrong signature": {func(h *validatorSetChange) {
			h.Certificate.Signatures[0].Signature[0] ^= 1
		}, "signature"},
		"too little stake": {func(h *validatorSetChange) {
			h.Certificate.Signatures = h.Certificate.Signatures[:1]
		}, "more than two thirds"},
		"duplicate signer": {func(h *validatorSetChange) {
			h.Certificate.Signatures = append(h.Certificate.Signatures[:1], h.Certificate.Signatures[:1]...)
		}, "duplicated"},
	} {
		tracker := validation.NewValidatorTracker(made.Genesis.Network(), set, 1)
		h := validatorSetChange{list[0].Clone(), list[0].set}
		c.change(&h)
		err := tracker.Advance(&h.Header, h.Certificate, h.set)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
		if err != nil && tracker.Advance(&list[0].Header, list[0].Certificate, list[0].set) != nil {
			t.Errorf("%s: the valid change is rejected afterwards", name)
		}
	}
	tracker := validation.NewValidatorTracker(made.Genesis.Network(), set, list[0].Header.Height+1)
	if err := tracker.Advance(&list[0].Header, list[0].Certificate, list[0].set); err == nil || !strings.Contains(err.Error(), "below that of the trusted validators") {
		t.Errorf("an earlier change: %v", err)
	}
}
