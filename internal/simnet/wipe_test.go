package simnet_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// twoArchives ends within the steps of a test. After the first one, alice is about to prune blocks that spare lacks.
const twoArchives = `
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: kept}
spec:
  builder: {when: "height <= 1100 || idle >= duration('2s')", interval: 100ms}
  consensus: {minBlockInterval: 100ms}
  storage: {keepBlocks: 1000}
  validators:
    - {name: alice, stake: 10}
    - {name: keeper, stake: 0, storage: {archive: true}}
    - {name: spare, stake: 0, storage: {archive: true}}
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: wipe}
spec:
  network: kept
  steps:
    - {name: grow, stop: [spare], until: "height >= 1100", for: 10m}
`

func TestWipeNeedsAnotherArchive(t *testing.T) {
	suitetest.FullOnly(t, "chains that are long enough for pruning")

	for faults, want := range map[string]v1alpha1.Verdict{
		"wipe: [keeper]":                      v1alpha1.VerdictPassed,
		"wipe: [keeper], stop: [spare]":       v1alpha1.VerdictError,
		"wipe: [keeper], disconnect: [spare]": v1alpha1.VerdictError,
	} {
		path := filepath.Join(t.TempDir(), "test.yaml")
		if err := os.WriteFile(path, []byte(twoArchives+"    - {name: wipe, for: 5s, "+faults+"}\n"), 0o600); err != nil {
			t.Fatal(err)
		}

		n, test := load(t, path)
		verdict, message := simulate(t, n, test, 1)
		if verdict != want {
			t.Fatalf("%s: %s: %s", faults, verdict, message)
		}

		wiped := test.Status.Steps[1].Wiped
		if isRefused := len(wiped) == 0 && strings.Contains(message, "with keeper"); isRefused != (want == v1alpha1.VerdictError) {
			t.Errorf("%s: it has wiped %q: %s", faults, wiped, message)
		}
	}
}

// Alice decides the blocks alone, up to the one that gives the delayed carol a quorum.
const handover = `
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: handover}
spec:
  validators: [{name: alice, stake: 100}, {name: carol, stake: 10}]
  builder: {when: "true"}
  consensus: {minBlockInterval: 300ms, proposeTimeout: 400ms}
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: handover}
spec:
  network: handover
  steps:
    - {name: warm up, until: "height >= 2"}
    - name: hand over
      delay: {by: 500ms, validators: [carol]}
      apply: {validators: [{name: carol, stake: 1000}]}
      until: "stake.carol == 1000"
    - {name: wipe, delay: {by: 500ms, validators: [carol]}, wipe: [alice], for: 5s}
`

func TestWipeAfterAChangeOfStakes(t *testing.T) {
	path := filepath.Join(t.TempDir(), "test.yaml")
	if err := os.WriteFile(path, []byte(handover), 0o600); err != nil {
		t.Fatal(err)
	}

	for seed := range uint64(5) {
		n, test := load(t, path)
		if verdict, message := simulate(t, n, test, seed); verdict != v1alpha1.VerdictPassed {
			t.Errorf("seed %d: %s: %s", seed, verdict, message)
		}
	}
}
