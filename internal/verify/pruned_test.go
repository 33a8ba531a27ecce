package verify_test

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/internal/verify/source"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// verifyPruned verifies the data directory of a chain without the blocks below a height.
func verifyPruned(t *testing.T, made *testchain.Chain, below uint64, trusted *verify.TrustedBlock) verify.Chain {
	t.Helper()
	return verifyDir(t, made, newPrunedDir(t, made, below), trusted)
}

// newPrunedDir writes a data directory without the blocks below a height.
func newPrunedDir(t *testing.T, made *testchain.Chain, below uint64) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "data")
	if err := made.WriteDataDir(dir); err != nil {
		t.Fatal(err)
	}
	if err := made.Prune(dir, below); err != nil {
		t.Fatal(err)
	}
	return dir
}

func verifyDir(t *testing.T, made *testchain.Chain, dir string, trusted *verify.TrustedBlock) verify.Chain {
	t.Helper()
	r, err := tryVerifyDir(t, made, dir, trusted)
	if err != nil {
		t.Fatal(err)
	}
	return r.Chains[0]
}

func tryVerifyDir(t *testing.T, made *testchain.Chain, dir string, trusted *verify.TrustedBlock) (*verify.Report, error) {
	t.Helper()
	f, err := source.OpenDataDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	return verify.Run(t.Context(), made.Genesis, []source.Source{f}, trusted, nil)
}

// expectFault checks that the verification of a data directory fails.
func expectFault(t *testing.T, made *testchain.Chain, dir string) {
	t.Helper()
	if r, err := tryVerifyDir(t, made, dir, nil); err == nil && r.Sound {
		t.Errorf("no fault: %+v", r.Chains[0])
	}
}

// The blocks of a pruned chain are verified from the oldest one on. Draws with guests require the state.
func TestPruned(t *testing.T) {
	const lastBlock = testchain.FeatureChainBlocks
	for name, c := range map[string]struct {
		made       *testchain.Chain
		knownDraws bool
	}{
		"guests":    {testchain.FeatureChain(), false},
		"no guests": {testchain.FeatureChainWithoutGuests(), true},
	} {
		for _, earliest := range []uint64{2, 7, 15, 30, 39, lastBlock} {
			report, err := tryVerifyDir(t, c.made, newPrunedDir(t, c.made, earliest), nil)
			if err != nil {
				t.Fatal(err)
			}
			r := report.Chains[0]
			blocks, draws := lastBlock-earliest+1, uint64(0)
			if c.knownDraws {
				draws = blocks
			}
			if r.Fault != nil || r.Blocks != blocks || report.Fairness.Draws != draws || r.State != nil {
				t.Errorf("%s, from block %d: fault %v, %+v", name, earliest, r.Fault, r)
				continue
			}
			want := "unchanged"
			if changes := len(c.made.ValidatorSetChanges(earliest)); changes > 0 {
				want = fmt.Sprintf("to block %d: %d", earliest, changes)
			}
			if !strings.Contains(r.ProvenBy, want) {
				t.Errorf("%s, from block %d: proven by %q, want %q", name, earliest, r.ProvenBy, want)
			}
		}
	}
}

// backfill adds the blocks from one height to below another to a pruned data directory.
func backfill(t *testing.T, made *testchain.Chain, dir string, from, below uint64) {
	t.Helper()
	var blocks []store.Commit
	for _, b := range slices.Backward(made.Blocks[from-1 : below-1]) {
		summary := store.Change{Key: blockmeta.SummaryKey(b.Header.Height), Value: new(blockmeta.BlockMeta).Encode()}
		blocks = append(blocks, store.Commit{
			Height: b.Header.Height, Block: b.Encode(), Certificate: b.Certificate.Encode(), Meta: []store.Change{summary},
		})
	}

	data, err := store.Open(dir, store.Identity{Network: made.Genesis.Network(), Validator: made.Genesis.Validators[0].Key}, nil)
	if err == nil {
		err = errors.Join(data.Store.Prepend(blocks...), data.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
}

// Backfilled blocks have no seeds, unless the chain can be executed from the genesis.
func TestBackfilled(t *testing.T) {
	const firstExecuted = 20
	made := testchain.FeatureChainWithoutGuests()

	for from, firstDraw := range map[uint64]uint64{1: 1, 5: firstExecuted} {
		dir := newPrunedDir(t, made, firstExecuted)
		backfill(t, made, dir, from, firstExecuted)

		r, err := tryVerifyDir(t, made, dir, nil)
		if err != nil || !r.Sound || r.Complete != (from == 1) || r.Chains[0].From != from {
			t.Fatalf("from block %d: %+v, %v", from, r, err)
		}
		if f := r.Fairness; f.FromHeight != firstDraw || f.Draws != testchain.FeatureChainBlocks-firstDraw+1 {
			t.Errorf("from block %d: %d draws from height %d", from, f.Draws, f.FromHeight)
		}
	}

	for name, firstExecuted := range map[string]uint64{"a certificate without a quorum": 20, "a certified wrong parent": 20, "the seed": 10} {
		bad, want := *made, faultCases()[name]
		bad.Blocks = slices.Clone(made.Blocks)
		want.change(&bad)

		dir := newPrunedDir(t, &bad, firstExecuted)
		backfill(t, &bad, dir, 5, firstExecuted)
		if f := verifyDir(t, &bad, dir, nil).Fault; f == nil || f.Height != want.height || f.Field != want.field {
			t.Errorf("%s: got %v", name, f)
		}
	}
}

// storedAccount increments a byte of an account in the state before the newest block.
func storedAccount(at int) func(c *testchain.Chain) {
	return func(c *testchain.Chain) {
		last := &c.Blocks[len(c.Blocks)-2]
		last.Changes = slices.Clone(last.Changes)
		for i, change := range last.Changes {
			if len(change.Key) == 34 { // of a keyed account
				last.Changes[i] = ledger.Change{Key: change.Key, Value: bytes.Clone(change.Value)}
				last.Changes[i].Value[at]++
				return
			}
		}
	}
}

// faultCases are faults of a chain without guests whose blocks below 10 were pruned.
func faultCases() map[string]struct {
	change func(c *testchain.Chain)
	height uint64
	field  string
} {
	type faultCase = struct {
		change func(c *testchain.Chain)
		height uint64
		field  string
	}
	block := func(i int, change func(b *testchain.Block)) func(c *testchain.Chain) {
		return func(c *testchain.Chain) {
			b := c.Blocks[i].Clone()
			change(&b)
			c.Blocks[i] = b
		}
	}
	resealed := func(i int, change func(b *testchain.Block)) func(c *testchain.Chain) {
		return block(i, func(b *testchain.Block) { change(b); b.Recertify() })
	}
	return map[string]faultCase{
		"an amount": {block(15, func(b *testchain.Block) {
			r := *b.Records[0]
			r.Amount++
			b.Records[0] = r.Finalize()
		}), 16, "block"},
		"a certified wrong state digest":                    {resealed(15, func(b *testchain.Block) { b.Header.State[0] ^= 1 }), 17, "header.prev"},
		"a certified wrong state digest of the first block": {resealed(9, func(b *testchain.Block) { b.Header.State[0] ^= 1 }), 11, "header.prev"},
		"a certified wrong winner":                          {resealed(12, func(b *testchain.Block) { b.Header.Round++ }), 13, "header.winner"},
		"a certified wrong parent":                          {resealed(12, func(b *testchain.Block) { b.Header.Prev[0] ^= 1 }), 13, "header.prev"},
		"a certificate without a quorum":                    {block(12, func(b *testchain.Block) { b.Certificate.Signatures = b.Certificate.Signatures[:1] }), 13, "certificate"},
		"the certificate of the first block":                {block(9, func(b *testchain.Block) { b.Certificate.Signatures[0].Signature[0] ^= 1 }), 10, "certificate"},
		"the seed":                                          {func(c *testchain.Chain) { c.Blocks[9].Seed[0] ^= 1 }, 10, "header.proof"},
		"a validator set change without a quorum":           {block(6, func(b *testchain.Block) { b.Certificate.Signatures = b.Certificate.Signatures[:1] }), 7, "certificate"},
		"a validator set change certified by other validators": {func(c *testchain.Chain) {
			b := c.Blocks[6].Clone()
			b.Set = testchain.New(testchain.Genesis(map[string]uint64{"mallory": 1})).Next.Validators
			b.Recertify()
			c.Blocks[6] = b
		}, 7, "certificate"},
		"a nonce in the stored state":   {storedAccount(15), 39, "stored state"},
		"a balance in the stored state": {storedAccount(7), 39, "stored state"},
	}
}

func TestPrunedFaults(t *testing.T) {
	suitetest.Long(t)

	made := testchain.FeatureChainWithoutGuests()
	for name, w := range faultCases() {
		t.Run(name, func(t *testing.T) {
			bad := *made
			bad.Blocks = slices.Clone(made.Blocks)
			w.change(&bad)
			if f := verifyPruned(t, &bad, 10, nil).Fault; f == nil || f.Height != w.height || f.Field != w.field {
				t.Errorf("got %v, want height %d, %s", f, w.height, w.field)
			}
		})
	}
}

// The validators cannot be verified if a validator set change is missing.
func TestMissingValidatorSetChange(t *testing.T) {
	made := testchain.FeatureChainWithoutGuests()
	dir := filepath.Join(t.TempDir(), "data")
	if err := made.WriteDataDir(dir); err != nil {
		t.Fatal(err)
	}
	if err := made.Prune(dir, 15); err != nil {
		t.Fatal(err)
	}
	list := made.ValidatorSetChanges(15)
	if len(list) < 2 {
		t.Fatal("the chain needs two validator set changes")
	}
	putEntries(t, made, dir, store.Change{Key: blockmeta.ValidatorSetChangeKey(list[0].Header.Height)})
	second := list[1].Header.Height
	if f := verifyDir(t, made, dir, nil).Fault; f == nil || f.Height != second || f.Field != "header.validators" {
		t.Errorf("without the first: %v", f)
	}
	putEntries(t, made, dir, store.Change{Key: blockmeta.ValidatorSetChangeKey(second)})
	if f := verifyDir(t, made, dir, nil).Fault; f == nil || f.Field != "header.validators" {
		t.Errorf("without any: %v", f)
	}
}

// putEntries changes entries of a data directory.
func putEntries(t *testing.T, made *testchain.Chain, dir string, all ...store.Change) {
	t.Helper()
	first := made.Genesis.Validators[0]
	data, err := store.Open(dir, store.Identity{Network: made.Genesis.Network(), Validator: first.Key, Name: first.Name}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := data.Store.PutMeta(all...); err != nil {
		t.Fatal(err)
	}
	if err := data.Close(); err != nil {
		t.Fatal(err)
	}
}

// The trusted block must be in the chain if its height is available.
func TestTrusted(t *testing.T) {
	made := testchain.FeatureChainWithoutGuests()
	for _, height := range []uint64{9, 10, 25, testchain.FeatureChainBlocks} {
		trusted := &verify.TrustedBlock{Height: height, Hash: made.Blocks[height-1].Header.Hash()}
		if r := verifyPruned(t, made, 10, trusted); r.Fault != nil || !r.Trusted {
			t.Errorf("block %d: trusted %v, %v", height, r.Trusted, r.Fault)
		}
		trusted.Hash = types.SumHash([]byte("another"))
		if r := verifyPruned(t, made, 10, trusted); r.Fault == nil || r.Fault.Height != height || r.Trusted {
			t.Errorf("another block %d: trusted %v, %v", height, r.Trusted, r.Fault)
		}
	}
	if r := verifyPruned(t, made, 10, &verify.TrustedBlock{Height: 8, Hash: made.Blocks[7].Header.Hash()}); r.Fault != nil || r.Trusted {
		t.Errorf("a pruned block: trusted %v, %v", r.Trusted, r.Fault)
	}
}

// Chains are compared at the heights that both have.
func TestPrunedAgainstFull(t *testing.T) {
	suitetest.Long(t)

	made := testchain.FeatureChainWithoutGuests()
	forked := new(testchain.Chain)
	*forked = *made
	forked.Blocks = slices.Clone(made.Blocks)
	b := forked.Blocks[testchain.FeatureChainBlocks-1].Clone()
	b.Header.Time++
	b.Recertify()
	forked.Blocks[testchain.FeatureChainBlocks-1] = b
	for name, c := range map[string]struct {
		chains    []*testchain.Chain
		below     []uint64
		blocks    []int
		noOverlap bool
		fault     uint64
		complete  bool
	}{
		"complete and pruned":   {[]*testchain.Chain{made, made}, []uint64{1, 12}, []int{40, 40}, false, 0, true},
		"pruned and complete":   {[]*testchain.Chain{made, made, made}, []uint64{30, 5, 1}, []int{40, 20, 40}, false, 0, true},
		"the archive is behind": {[]*testchain.Chain{made, made}, []uint64{12, 1}, []int{40, 30}, false, 0, false},
		"no common height":      {[]*testchain.Chain{made, made}, []uint64{30, 1}, []int{40, 20}, true, 0, false},
		"a fork":                {[]*testchain.Chain{made, forked}, []uint64{12, 20}, []int{40, 40}, false, 40, false},
	} {
		t.Run(name, func(t *testing.T) {
			var sources []source.Source
			for i, made := range c.chains {
				short := *made
				short.Blocks = slices.Clone(made.Blocks[:c.blocks[i]])
				dir := filepath.Join(t.TempDir(), fmt.Sprint(i), "data")
				if err := short.WriteDataDir(dir); err != nil {
					t.Fatal(err)
				}
				if err := short.Prune(dir, c.below[i]); err != nil {
					t.Fatal(err)
				}
				f, err := source.OpenDataDir(dir)
				if err != nil {
					t.Fatal(err)
				}
				defer f.Close()
				sources = append(sources, f)
			}
			r, err := verify.Run(t.Context(), made.Genesis, sources, nil, nil)
			if err != nil {
				t.Fatal(err)
			}
			noOverlap := func(c verify.Chain) bool {
				return strings.Contains(strings.Join(c.Unverified, "\n"), "no valid block in common")
			}
			if r.Complete != c.complete {
				t.Errorf("complete is %v", r.Complete)
			}
			if slices.ContainsFunc(r.Chains, noOverlap) != c.noOverlap || noOverlap(r.Chains[0]) || r.Chains[0].Fault != nil {
				t.Fatalf("%+v", r.Chains)
			}
			if f := r.Chains[1].Fault; (f == nil) != (c.fault == 0) || f != nil && (f.Height != c.fault || !strings.Contains(f.Reason, "forked")) {
				t.Errorf("got %v", f)
			}
		})
	}
}
