// Package fullline_test overloads simulated networks with slow lines, to test the rules of node/p2p/congestion together.
package fullline_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// study is a simulated network with a round trip of 40 ms, and a test of it.
type study struct {
	validators      string
	spec            string // further fields of the network
	rate, dataBytes int
	steps           string // after the warm-up
}

func equalValidators(count, megabits int) string {
	return fmt.Sprintf("{name: node, stake: 10, replicas: %d, region: lab, bandwidth: %dMbit}", count, megabits)
}

const anyRecord = `builder: {when: "pool.size >= 1"}`

func measure(t *testing.T) string {
	return fmt.Sprintf("{name: measure, for: %v}", suitetest.ByTier(t, 15*time.Second, time.Minute))
}

// run requires that the test passes, with its built-in checks. It returns the steps by name.
func (s study) run(t *testing.T, seed uint64) map[string]*v1alpha1.TestStepStatus {
	t.Helper()

	const network = `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net}, spec: {validators: [%s], %s,
  regions: [{name: lab, roundTrips: {lab: 40ms}}, {name: home, roundTrips: {lab: 40ms}}], ledger: {maxDataBytes: 4096}}}`
	const test = `{network: net, load: {rate: %d, dataBytes: %d}, steps: [{name: warm-up, for: 10s}, %s]}`

	o := simnet.Options{Test: &v1alpha1.PosTest{}, Seed: seed}
	var err error
	if o.Network, err = manifest.Read("net", strings.NewReader(fmt.Sprintf(network, s.validators, s.spec))); err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict(fmt.Appendf(nil, test, s.rate, s.dataBytes, s.steps), &o.Test.Spec); err != nil {
		t.Fatal(err)
	}

	status := &o.Test.Status
	if err := simnet.Run(t.Context(), o); err != nil || status.Verdict != v1alpha1.VerdictPassed {
		t.Fatalf("the test has not passed: %v, %+v", err, status.Conditions)
	}

	steps := map[string]*v1alpha1.TestStepStatus{}
	for i := range status.Steps {
		steps[status.Steps[i].Name] = &status.Steps[i]
	}
	return steps
}

func forSeeds(t *testing.T, test func(t *testing.T, seed uint64)) {
	t.Parallel()
	for _, seed := range suitetest.Seeds(t, 1, 3) {
		suitetest.RunSeed(t, seed, func(t *testing.T) { test(t, seed) })
	}
}

func expectRate(t *testing.T, step *v1alpha1.TestStepStatus, least float64) {
	t.Helper()
	if rate, _ := nettest.CommittedPerSecond(step); rate < least {
		t.Errorf("step %s commits %.1f transfers per second, and must commit %.1f", step.Name, rate, least)
	}
}

// The capacities are those of the formula in docs/bandwidth.md.
func TestOverloadSlowsTheChain(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		validators, megabits, dataBytes int
		capacity, share                 float64
		longestPause                    time.Duration
		overloads                       []float64
	}{
		{4, 2, 4000, 74, 0.9, 4 * time.Second, suitetest.ByTier(t, []float64{1.25, 5}, []float64{1.25, 2, 5})},
		{7, 1, 1000, 97, 0.9, 4 * time.Second, suitetest.ByTier(t, nil, []float64{1.25, 2, 5})},
		{10, 1, 0, 232, 0.5, 12 * time.Second, suitetest.ByTier(t, []float64{1.25}, []float64{1.25, 2, 5})},
	} {
		for _, overload := range c.overloads {
			t.Run(fmt.Sprintf("%d validators at %v", c.validators, overload), func(t *testing.T) {
				forSeeds(t, func(t *testing.T, seed uint64) {
					steps := study{equalValidators(c.validators, c.megabits), anyRecord, int(overload * c.capacity), c.dataBytes, measure(t)}.run(t, seed)

					expectRate(t, steps["measure"], c.share*c.capacity)
					for _, step := range steps {
						if step.MaxBlockTime.Duration > c.longestPause || step.FailedRounds > suitetest.ByTier[int64](t, 0, 4) {
							t.Errorf("step %s has a pause of %v, and %d failed rounds", step.Name, step.MaxBlockTime, step.FailedRounds)
						}
					}
				})
			})
		}
	}
}

func TestNoClientIsRefusedBelowTheCapacity(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed uint64) {
		studies := []study{{equalValidators(4, 2), anyRecord, 67, 4000, measure(t)}, {equalValidators(7, 1), anyRecord, 87, 1000, measure(t)}}

		for _, s := range studies[:suitetest.ByTier(t, 1, 2)] {
			if load := s.run(t, seed)["measure"].Load; load.Rejected > 0 {
				t.Errorf("%d transfers are refused at %d per second", load.Rejected, s.rate)
			}
		}
	})
}

const oneSlowValidator = `{name: node, stake: 10, replicas: 3, region: lab, bandwidth: 50Mbit},
  {name: home, stake: 10, region: home, bandwidth: 1Mbit}`

func TestSlowValidatorDelaysOnlyItsOwnClients(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed uint64) {
		step := study{oneSlowValidator, anyRecord, 50, 4000, measure(t)}.run(t, seed)["measure"]

		if lab := step.LatencyByRegion[0]; lab.Region != "lab" || lab.P99.Duration >= 2*time.Second || step.Load.Rejected == 0 {
			t.Errorf("with %d refusals, the other validators have %+v", step.Load.Rejected, lab)
		}
	})
}

func TestOverloadJailsNoValidator(t *testing.T) {
	suitetest.Long(t)
	const staking = anyRecord + `, staking: {downtime: {windowBlocks: 10, minSignedPercent: 50}}`
	const steps = `{name: measure, for: 1m, always: "!jailed['node'] && !jailed['node-1'] && !jailed['node-2']"}`

	forSeeds(t, func(t *testing.T, seed uint64) {
		expectRate(t, study{equalValidators(4, 2), staking, 148, 4000, steps}.run(t, seed)["measure"], 0.8*74)
		study{oneSlowValidator, staking, 100, 4000, steps}.run(t, seed)
	})
}

// The rule waits for more records than two proposals can list.
func TestRuleGetsItsRecordsOnASlowLine(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed uint64) {
		const rule = `builder: {when: "pool.size >= 1500 || height < 5"}, consensus: {proposeTimeout: 500ms}`
		step := study{equalValidators(4, 1), rule, 1000, 0, `{name: measure, for: 1m, until: "blocks >= 2"}`}.run(t, seed)["measure"]

		if blocks := step.Height - step.FromHeight; *step.Load.CommittedInStep < 1500*blocks {
			t.Errorf("%d blocks have %d transfers", blocks, *step.Load.CommittedInStep)
		}
	})
}

// Both halves then send their pools to each other, which fills all lines.
func TestRateReturnsAfterAPartition(t *testing.T) {
	const steps = `{name: halves, partition: [[node, node-1]], for: 30s}, {name: recovery, for: 40s}, {name: measure, for: 15s}`

	forSeeds(t, func(t *testing.T, seed uint64) {
		expectRate(t, study{equalValidators(4, 2), anyRecord, 20, 4000, steps}.run(t, seed)["measure"], 0.8*20)
	})
}

func TestThroughputReturns(t *testing.T) {
	suitetest.Long(t)

	for name, cause := range map[string]string{
		"after a faster line": `{name: edit, for: 30s, apply: {validators: [{name: node, bandwidth: 100Mbit}]}}`,
		"without a limit":     `{name: edit, for: 30s, apply: {validators: [{name: node, bandwidth: null}]}}`,
	} {
		t.Run(name, func(t *testing.T) {
			forSeeds(t, func(t *testing.T, seed uint64) {
				steps := study{equalValidators(10, 1), anyRecord, 464, 0, cause + ", {name: measure, for: 10s}"}.run(t, seed)

				if refused := steps["measure"].Load.Rejected; refused > 0 {
					t.Errorf("%d transfers are still refused", refused)
				}
			})
		})
	}
}

// Without probes, each validator would find its speed only in a round that it makes fail.
func TestOneSlowProposalWarnsAllValidators(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed uint64) {
		steps := study{equalValidators(14, 1), anyRecord, 230, 0, "{name: measure, for: 10s}"}.run(t, seed)

		if failed := steps["warm-up"].FailedRounds + steps["measure"].FailedRounds; failed > suitetest.ByTier[int64](t, 0, 2) {
			t.Errorf("%d rounds have failed", failed)
		}
	})
}
