package manifest

import (
	"errors"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
)

// FuzzRead reads arbitrary text as a manifest. It checks the form of errors and the use of memory.
func FuzzRead(f *testing.F) {
	f.Add(manifestHeader + "  validators: [{name: alice, stake: 1}]\n")
	f.Add(manifestHeader + "  validators: [{name: alice, stake: 1.5, builder: {interval: 9h}}]\n  ledger: []\n")
	f.Add("apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: [x]\nspec: {validators: {0: [&a {b: *a}]}}\n")
	f.Add("? [a]\n: !!binary x\n<<: {kind: PosNetwork}\n")
	f.Add(manifestHeader + "  image: [&a " + strings.Repeat("x", 999) + strings.Repeat(", *a", 999) + "]\n")
	loadSchema() // outside of the measured function
	f.Fuzz(func(t *testing.T, text string) {
		// Aliases and defaults add values, so that the limit is more than the size of the text.
		fuzzcheck.CheckAllocation(t, 64<<20+uint64(1000*len(text)), func() {
			network, err := Read("m.yaml", strings.NewReader(text))
			if (network == nil) == (err == nil) {
				t.Fatalf("got %v and %v", network, err)
			}
			if err != nil {
				for line := range strings.Lines(err.Error()) {
					fuzzcheck.CheckError(t, errors.New(strings.TrimSuffix(line, "\n")))
				}
			}
		})
	})
}
