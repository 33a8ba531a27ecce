package validation_test

import (
	"slices"
	"strings"
	"testing"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

func TestTrackerSkipsChanges(t *testing.T) {
	// Three of the nine first tokens are exactly a third. In the later sets, "new" alone is a quorum.
	made := testchain.New(testchain.Genesis(map[string]uint64{"three": 3, "one": 1, "five": 5}))
	for i := range uint64(5) {
		made.Add(made.Stake("new", 1000+i))
	}
	last := made.Blocks[4]

	signedBy := func(names ...string) testchain.Block {
		b := last.Clone()
		b.Certificate.Signatures = nil
		for _, name := range names {
			i := slices.IndexFunc(last.Certificate.Signatures, func(s types.CertificateSignature) bool {
				return s.Validator == testchain.Key(name).Public()
			})
			b.Certificate.Signatures = append(b.Certificate.Signatures, last.Certificate.Signatures[i])
		}
		return b
	}
	changed := func(change func(*testchain.Block)) testchain.Block {
		b := last.Clone()
		change(&b)
		return b
	}

	const tooLittle = "at most a third"
	for name, test := range map[string]struct {
		version uint32
		from    uint64
		block   testchain.Block
		want    string
	}{
		"more than a third": {3, 1, signedBy("three", "one", "new"), ""},
		"version 2":         {2, 1, last, "unknown validator set"},
		"exactly a third":   {3, 1, signedBy("three", "new"), tooLittle},
		"a signer twice":    {3, 1, signedBy("three", "three", "new"), tooLittle},
		"only the new set":  {3, 1, signedBy("new"), tooLittle},
		"an earlier change": {3, 6, last, "below that of the trusted validators"},
		"the same height":   {3, 5, last, "unknown validator set"},
		"no certificate":    {3, 1, changed(func(b *testchain.Block) { b.Certificate = nil }), "missing"},
		"a wrong set":       {3, 1, changed(func(b *testchain.Block) { b.NextSet = b.Set }), "other next validators"},
		"a wrong header": {3, 1, changed(func(b *testchain.Block) {
			b.NextSet = b.Set
			b.Header.NextValidators = b.Set.Hash()
		}), "another block"},
		"signatures of another block": {3, 1, changed(func(b *testchain.Block) {
			b.Header.Time++
			b.Certificate.Block = b.Header.Hash()
		}), "invalid signature"},
		"another network": {3, 1, changed(func(b *testchain.Block) {
			b.Header.Network[0]++
			b.Recertify()
		}), "network"},
	} {
		first := made.Blocks[0].Set
		tracker := validation.NewValidatorTracker(made.Genesis.Network(), first, test.from)
		tracker.SetProtocolVersion(test.version)

		if tracker.Check(&last.Header, last.Certificate) == nil {
			t.Errorf("%s: a block is proven without its validators", name)
		}

		err := tracker.Advance(&test.block.Header, test.block.Certificate, test.block.NextSet)
		if tracker.HasSkipped() != (err == nil) {
			t.Errorf("%s: HasSkipped is %v after the error %v", name, tracker.HasSkipped(), err)
		}

		switch {
		case test.want == "":
			if err != nil || tracker.Validators() != last.NextSet || tracker.NextHeight() != 6 {
				t.Errorf("%s: %v", name, err)
			}
		case err == nil || !strings.Contains(err.Error(), test.want) || tracker.Validators() != first:
			t.Errorf("%s: got %v, want %q", name, err, test.want)
		}
	}
}
