package simnet

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// runWithTruth runs a test that must pass, and whose variables must be true. The seed selects the poll interval.
func runWithTruth(t *testing.T, network, spec string, seed uint64) *truth {
	t.Helper()

	n, err := manifest.Read("net", strings.NewReader(network))
	if err != nil {
		t.Fatal(err)
	}

	test := &v1alpha1.PosTest{}
	test.Name = "steps"
	if err := yaml.UnmarshalStrict([]byte(spec), &test.Spec); err != nil {
		t.Fatal(err)
	}

	interval := []time.Duration{0, 50 * time.Millisecond, 3 * time.Second}[seed%3]
	tr, err := compareWithTruth(t, Options{Network: n, Test: test, Seed: seed, PollInterval: interval}, map[string]bool{})
	if err != nil {
		t.Errorf("seed %d of %s: %v", seed, spec, err)
	}

	return tr
}

// One step takes d away, and the next one c. With no pair of faults are both away at once.
func TestOutagesDoNotOverlap(t *testing.T) {
	t.Parallel()

	outages := []string{
		"stop: [X]", "wipe: [X]", "disconnect: [X]", "partition: [[X]]", "cut: [{from: [X]}]", "withhold: [X]",
	}
	const rollout = "apply: {builder: {maxRecords: 999}}"
	runs := suitetest.ByTier(t, 1, 3)

	for i, first := range outages {
		for k, second := range append(outages, rollout) {
			spec := fmt.Sprintf(`{always: "onlineStake > 0.67", steps: [{name: start, until: "blocks >= 1", for: 1m}, `+
				`{name: first, %s, until: "blocks >= 1", for: 1m}, {name: second, %s, until: "true", for: 3m}]}`,
				strings.ReplaceAll(first, "X", "d"), strings.ReplaceAll(second, "X", "c"))

			for run := range runs {
				seed := uint64(i + k + run)
				tr := runWithTruth(t, fourValidators, spec, seed)
				if at := slices.IndexFunc(tr.outages, func(names []string) bool { return len(names) > 1 }); at >= 0 {
					t.Errorf("seed %d, %s and then %s: %v are away at once", seed, first, second, tr.outages[at])
				}
			}
		}
	}
}

// With slow messages and no pause between blocks, one is in flight at the start of nearly every step.
func TestBlocksInFlightDoNotCount(t *testing.T) {
	t.Parallel()

	network := strings.NewReplacer("700ms", "20ms", "enabled: false", "enabled: true").Replace(fourValidators)
	const spec = `{load: {rate: 10}, steps: [
		{name: start, delay: {by: 200ms}, for: 2s},
		{name: censor, delay: {by: 200ms}, censor: [a, b, c, d], until: "true", for: 5m},
		{name: rounds, delay: {by: 1500ms}, until: "maxRound >= 1", for: 5m},
		{name: slow, delay: {by: 200ms}, until: "blocks >= 2", for: 1m},
		{name: halt, delay: {by: 200ms}, withhold: [a, b], for: 6s}]}`

	for seed := range suitetest.ByTier[uint64](t, 1, 6) {
		runWithTruth(t, network, strings.ReplaceAll(spec, "\t", " "), seed)
	}
}

// This needs quick polls. With slow ones, the backlog is committed before the second step begins.
func TestBacklogCountsAfterHalt(t *testing.T) {
	t.Parallel()

	network := strings.ReplaceAll(fourValidators, "enabled: false", "enabled: true")
	runWithTruth(t, network, `{load: {rate: 10}, steps: [{name: halt, stop: [c, d], for: 10s}, `+
		`{name: resume, stop: [d], until: "load.committed > load.sent + 50", for: 1m}]}`, 1)
}
