package stateproof_test

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
	"github.com/posnet/posnet/node/validation/stateproof"
)

const limit = 10 << 20

// encodedProof returns what a node with this chain sends.
func encodedProof(t testing.TB, made *testchain.Chain) []byte {
	t.Helper()
	db := store.NewMemory()
	if err := made.Commit(db.Store); err != nil {
		t.Fatal(err)
	}
	c, err := chain.Open(made.Genesis, db.Store)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := stateproof.Write(&out, db.Store, c); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// tracker returns the validators of the newest block, as a light client gets them.
func tracker(t testing.TB, made *testchain.Chain) *validation.ValidatorTracker {
	t.Helper()
	set, err := made.Genesis.ValidatorSet()
	if err != nil {
		t.Fatal(err)
	}
	v := validation.NewValidatorTracker(made.Genesis.Network(), set, 1)
	for _, c := range made.ValidatorSetChanges(uint64(len(made.Blocks))) {
		header, next, err := c.Decode()
		if err != nil {
			t.Fatal(err)
		}
		if err := v.Advance(header, c.Certificate, next); err != nil {
			t.Fatal(err)
		}
	}
	return v
}

func verify(data []byte, made *testchain.Chain, v validation.ValidatorTracker) ([]genesis.Account, error) {
	p, err := stateproof.Read(bytes.NewReader(data), limit)
	if err != nil {
		return nil, err
	}
	previous, before, err := p.VerifyPrevious(made.Genesis, &v)
	if err != nil {
		return nil, err
	}
	state, head, err := p.Verify(made.Genesis, &v)
	if err != nil {
		return nil, err
	}
	if newest := made.Blocks[len(made.Blocks)-1]; head.Hash != newest.Header.Hash() || before.Hash != newest.Header.Prev || before.Height+1 != head.Height || previous.Digest() != newest.Header.State {
		return nil, errors.New("another block")
	}
	return state.Accounts(), nil
}

// The verified accounts are those after the newest block, although the state on disk is older.
func TestProof(t *testing.T) {
	made := testchain.FeatureChain()
	made.Add(made.Transfer("anna", "ben", 5))
	accounts, err := verify(encodedProof(t, made), made, *tracker(t, made))
	if err != nil || !reflect.DeepEqual(accounts, made.State.Accounts()) {
		t.Errorf("got %v, %v", accounts, err)
	}
	if !slices.ContainsFunc(accounts, func(a genesis.Account) bool { return a.Nonce > 0 }) {
		t.Error("no account has a nonce")
	}
}

// A changed byte either does not matter or invalidates the proof.
func TestAnyByteChanged(t *testing.T) {
	made := testchain.FeatureChain()
	data, trusted := encodedProof(t, made), *tracker(t, made)
	rapid.Check(t, func(rt *rapid.T) {
		changed := slices.Clone(data)
		changed[rapid.IntRange(0, len(data)-1).Draw(rt, "at")] ^= rapid.ByteRange(1, 255).Draw(rt, "by")
		accounts, err := verify(changed, made, trusted)
		if err == nil && !reflect.DeepEqual(accounts, made.State.Accounts()) {
			rt.Fatal("other accounts are accepted")
		}
	})
}

func TestInvalidProofs(t *testing.T) {
	made := testchain.FeatureChain()
	data := encodedProof(t, made)
	for _, n := range []int{0, 3, len(data) / 2, len(data) - 1} {
		if _, err := stateproof.Read(bytes.NewReader(data[:n]), limit); err == nil {
			t.Errorf("truncated after %d bytes: %v", n, err)
		}
	}
	if _, err := stateproof.Read(bytes.NewReader(data), int64(len(data)-1)); !errors.Is(err, stateproof.ErrTooLarge) {
		t.Errorf("above the limit: %v", err)
	}
	forged := testchain.New(testchain.Genesis(map[string]uint64{"mallory": 100}, "anna"))
	forged.Add()
	if _, err := verify(encodedProof(t, forged), made, *tracker(t, made)); err == nil || !strings.Contains(err.Error(), "network") {
		t.Errorf("from another network: %v", err)
	}
}

// A node cannot fill the memory of its client with many small entries.
func TestSmallEntries(t *testing.T) {
	data := bytes.Repeat([]byte{0, 0, 0, 1, 'm', 0, 0, 0, 0}, 100_000)
	fuzzcheck.CheckAllocation(t, 8*uint64(len(data)), func() {
		if _, err := stateproof.Read(bytes.NewReader(data), limit); err == nil {
			t.Errorf("got %v", err)
		}
	})
}

// emptyHistory is a node without blocks.
type emptyHistory struct{}

func (emptyHistory) Block(uint64) (*types.Block, *types.Certificate, error) {
	return nil, nil, errdefs.NotFound.Errorf("there is no block 1")
}

func TestNoBlock(t *testing.T) {
	db := store.NewMemory()
	if err := testchain.New(testchain.Genesis(map[string]uint64{"alice": 1})).Commit(db.Store); err != nil {
		t.Fatal(err)
	}
	err := stateproof.Write(io.Discard, db.Store, emptyHistory{})
	if errdefs.KindOf(err) != errdefs.NotFound || !strings.Contains(err.Error(), "next block") {
		t.Errorf("got %v", err)
	}
}
