package verify_test

import (
	"context"
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/internal/verify/source"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation/replay"
)

// tamperedSource changes what a data directory returns. Unlike the directory, it does not compare records with their header.
type tamperedSource struct {
	*source.DataDir
	height uint64
	tamper func(testchain.Block)
	made   *testchain.Chain
}

func (s tamperedSource) Read(ctx context.Context, yield func(*replay.Block) error) error {
	return s.DataDir.Read(ctx, func(b *replay.Block) error {
		if b.Header.Height == s.height {
			s.tamper(testchain.Block{Block: b.Block, Certificate: b.Certificate, Set: s.made.Blocks[s.height-1].Set})
		}
		return yield(b)
	})
}

// wrongSeedSource has a seed that no block's hash covers.
type wrongSeedSource struct{ *source.DataDir }

func (s wrongSeedSource) Seed(ctx context.Context, height uint64) (lottery.Seed, error) {
	seed, err := s.DataDir.Seed(ctx, height)
	seed[0] ^= 1
	return seed, err
}

func openDir(t *testing.T, dir string) *source.DataDir {
	t.Helper()
	s, err := source.OpenDataDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// expectSameFault checks that an invalid source has the same fault alone, after another source, and after itself.
func expectSameFault(t *testing.T, made *testchain.Chain, other, invalid source.Source, field string) {
	t.Helper()
	lastChain := func(sources ...source.Source) verify.Chain {
		r, err := verify.Run(t.Context(), made.Genesis, sources, nil, nil)
		if err != nil || r.Sound {
			t.Fatalf("no fault in %d sources: %v", len(sources), err)
		}
		return r.Chains[len(sources)-1]
	}

	want := lastChain(invalid).Fault
	if want.Field != field {
		t.Fatalf("alone, the fault is %v, want %s", want, field)
	}
	for _, first := range []source.Source{other, invalid} {
		if got := lastChain(first, invalid).Fault; !reflect.DeepEqual(got, want) {
			t.Errorf("after a %T, the fault is %v, want %v", first, got, want)
		}
	}
}

func TestTamperedCopy(t *testing.T) {
	made := testchain.TransferChain(3, 2)
	dir := openDir(t, newPrunedDir(t, made, 1))

	record := func(change func(*types.Record)) func(testchain.Block) {
		return func(b testchain.Block) {
			r := *b.Records[0]
			change(&r)
			b.Records[0] = r.Finalize()
		}
	}
	certified := func(tamper func(testchain.Block)) func(testchain.Block) {
		return func(b testchain.Block) {
			tamper(b)
			b.Recertify()
		}
	}
	amount := record(func(r *types.Record) { r.Amount++ })
	signature := record(func(r *types.Record) { r.Signature[0] ^= 1 })
	proof := func(b testchain.Block) { b.Header.Proof[40] ^= 1 } // the output stays the same

	for name, c := range map[string]struct {
		tamper func(testchain.Block)
		field  string
	}{
		"amount":              {amount, "records"},
		"certified amount":    {certified(amount), "records[0]"},
		"signature":           {signature, "records"},
		"certified signature": {certified(signature), "records[0]"},
		"VRF proof":           {proof, "header.proof"},
		"certified VRF proof": {certified(proof), "header.proof"},
		"vote":                {func(b testchain.Block) { b.Certificate.Signatures[0].Signature[0] ^= 1 }, "certificate"},
		"round of the votes":  {func(b testchain.Block) { b.Certificate.Round++ }, "certificate"},
		"no quorum":           {func(b testchain.Block) { b.Certificate.Signatures = nil }, "certificate"},
		"time":                {func(b testchain.Block) { b.Header.Time++ }, "certificate.block"},
	} {
		t.Run(name, func(t *testing.T) {
			expectSameFault(t, made, dir, tamperedSource{dir, 2, c.tamper, made}, c.field)
		})
	}
}

// With guests, the draws of a pruned chain are unknown, so only the VRF proof reveals a wrong seed.
func TestCopyWithWrongSeed(t *testing.T) {
	made := testchain.FeatureChain()
	whole, pruned := openDir(t, newPrunedDir(t, made, 1)), openDir(t, newPrunedDir(t, made, 30))

	expectSameFault(t, made, whole, wrongSeedSource{pruned}, "header.proof")
}

// The first source cannot verify the VRF proof of a block that it has backfilled, so the second one must.
func TestCopyOfBackfilledBlock(t *testing.T) {
	const height, firstExecuted = 10, 20
	made := testchain.FeatureChainWithoutGuests()
	bad := *made
	bad.Blocks = slices.Clone(made.Blocks[:height])
	last := made.Blocks[height-1].Clone()
	last.Header.Proof[40] ^= 1
	last.Recertify()
	bad.Blocks[height-1] = last

	dir := newPrunedDir(t, made, firstExecuted)
	backfill(t, made, dir, height, firstExecuted)
	replace := func(b testchain.Block) { b.Header, *b.Certificate = last.Header, *last.Certificate }
	backfilled := tamperedSource{openDir(t, dir), height, replace, made}

	expectSameFault(t, made, backfilled, openDir(t, newPrunedDir(t, &bad, 1)), "header.proof")
}
