package simnet_test

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// Every sample network passes its default test and random ones.
func TestSampleNetworks(t *testing.T) {
	paths, err := filepath.Glob("../../config/samples/*.yaml")
	if err != nil || len(paths) == 0 {
		t.Fatalf("there are no samples: %v", err)
	}

	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()

			n, _ := load(t, path)
			if verdict, message := simulate(t, n, nettest.Default(n), 1); verdict != v1alpha1.VerdictPassed {
				t.Errorf("the default test: %s: %s", verdict, message)
			}
			passRandomTests(t, n)
		})
	}
}

func TestUnusualNetworks(t *testing.T) {
	for name, spec := range map[string]string{
		"one node":     `validators: [{name: a, stake: 1}]`,
		"one quorum":   `validators: [{name: a, stake: 80}, {name: b, stake: 10, replicas: 2}]`,
		"small blocks": `validators: [{name: a, stake: 1, replicas: 4}], builder: {maxRecords: 3}`,
		"large blocks": `validators: [{name: a, stake: 1, replicas: 4}], builder: {when: "pool.size >= 150"}`,
		"one proposer": `validators: [{name: a, stake: 1}, {name: b, stake: 1, replicas: 3, builder: {when: "false"}}]`,
		"quick jail":   `validators: [{name: a, stake: 1000, replicas: 4}], staking: {downtime: {windowBlocks: 4}}`,
		"first blocks": `validators: [{name: a, stake: 1, replicas: 4}], builder: {when: "height < 5 || pool.size > 5000"}`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			const header = "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: net}\n"
			n, err := manifest.Read(name, strings.NewReader(header+"spec: {"+spec+"}"))
			if err != nil {
				t.Fatal(err)
			}
			passRandomTests(t, n)
		})
	}
}

func passRandomTests(t *testing.T, network *v1alpha1.PosNetwork) {
	t.Helper()

	// The seeds are fixed in both tiers. A rare one can wipe a validator whose only message has reached no peer, before
	// the first block. It then signs again: see the comment of package rejoin.
	for _, seed := range suitetest.SeedsFrom(t, 0, 1, 10) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			test := simnet.RandomTest(network, seed)
			if verdict, message := simulate(t, network, test, seed); verdict != v1alpha1.VerdictPassed {
				spec, _ := json.Marshal(test.Spec)
				t.Errorf("--random --simulate --seed %d: %s: %s\n%s", seed, verdict, message, spec)
			}
		})
	}
}

// The first reward doubles the total stake, so the stakes of the manifest predict no quorum.
func TestRandomTestsWithLargeRewards(t *testing.T) {
	t.Parallel()

	n, _ := load(t, "../../config/samples/compounding.yaml")
	for seed := range suitetest.ByTier[uint64](t, 3, 8) {
		if verdict, message := simulate(t, n, simnet.RandomTest(n, seed), seed); verdict != v1alpha1.VerdictPassed {
			t.Errorf("seed %d: %s: %s", seed, verdict, message)
		}
	}
}

func TestRandomTestsUseAllFaults(t *testing.T) {
	n, _ := load(t, "../../config/samples/quickstart.yaml")

	var specs strings.Builder
	for seed := range uint64(20) {
		json.NewEncoder(&specs).Encode(simnet.RandomTest(n, seed).Spec)
	}

	for _, field := range strings.Fields("stop disconnect delay partition equivocate withhold censor wipe always until") {
		if !strings.Contains(specs.String(), `"`+field+`":`) {
			t.Errorf("no step has %s", field)
		}
	}
}
