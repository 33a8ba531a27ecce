package simnet

import (
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// In random tests, measures agree with the replayed chain, and change nothing else in the status.
func TestMeasuresAreTrue(t *testing.T) {
	t.Parallel()
	const staking = "  staking: {epochBlocks: 5, downtime: {windowBlocks: 4, slashPercent: 1, jailBlocks: 1}}\n  ledger: {devAccounts: {}}"
	n, err := manifest.Read("net", strings.NewReader(fourValidators+staking))
	if err != nil {
		t.Fatal(err)
	}

	var failedRounds, steps, withoutState int64
	shares := map[string]bool{}
	for seed := range suitetest.ByTier[uint64](t, 2, 30) {
		seed += 20 // in the first two, the polled node lags at times
		plain := Options{Network: n, Test: RandomTest(n, seed), Seed: seed, PollInterval: []time.Duration{3 * time.Second, 0}[seed%2]}
		o := plain
		o.Test = plain.Test.DeepCopy()
		o.Test.Spec.Measures = map[string]string{
			"failed": "failedRounds", "largest": "largestStake", "tokens": "balance.dev0", "own": "ownStake.a",
		}

		tr, err := compareWithTruth(t, o, map[string]bool{})
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		for _, s := range o.Test.Status.Steps[:len(o.Test.Spec.Steps)] {
			low, high := tr.failedRounds(&s)
			if s.FailedRounds < low || s.FailedRounds > high {
				t.Errorf("seed %d, step %q: %d rounds have failed, want %d to %d", seed, s.Name, s.FailedRounds, low, high)
			}

			want := map[string]string{
				"failed":  strconv.FormatInt(s.FailedRounds, 10),
				"largest": strconv.FormatFloat(largestShare(tr.blocks[s.Height].stake), 'g', -1, 64),
			}
			if own, isKnown := s.Measures["own"]; isKnown { // the state is unknown if the node that is polled lags
				want["tokens"], want["own"] = "1000000", own
			} else {
				withoutState++
			}
			steps++
			if !maps.Equal(s.Measures, want) {
				t.Errorf("seed %d, step %q: the measures are %v, want %v", seed, s.Name, s.Measures, want)
			}
			failedRounds += low
			shares[want["largest"]] = true
		}

		if err := Run(t.Context(), plain); err != nil {
			t.Fatal(err)
		}
		for i, want := range plain.Test.Status.Steps {
			got := o.Test.Status.Steps[i]
			if got.Measures = nil; !reflect.DeepEqual(got, want) {
				t.Errorf("seed %d: with measures, a step is\n%+v\nand without them\n%+v", seed, got, want)
			}
		}
	}

	if withoutState > steps/4 {
		t.Errorf("%d of %d steps have no balance", withoutState, steps)
	}
	if failedRounds == 0 || len(shares) < 2 {
		t.Errorf("the seeds have %d failed rounds, and the shares %v", failedRounds, shares)
	}
}

func largestShare(stake map[string]int64) float64 {
	var total int64
	for _, weight := range stake {
		total += weight
	}
	return float64(slices.Max(slices.Collect(maps.Values(stake)))) / float64(total)
}

// failedRounds returns the bounds for a step from the rounds of its blocks. The rounds of the first height can have failed
// before the step, and those of the height that is open at its end after it. Observations of the nodes narrow that down.
func (tr *truth) failedRounds(s *v1alpha1.TestStepStatus) (low, high int64) {
	reached := func(height int64, until time.Time) (round int64) {
		for _, r := range tr.rounds {
			if r.height == height && r.time.Before(until.Add(precision)) {
				round = max(round, r.round)
			}
		}
		return round
	}

	for height := s.FromHeight + 1; height <= s.Height; height++ {
		low += tr.blocks[height].round
		high += max(tr.blocks[height].round, reached(height, s.EndTime.Time)) // a node can leave a round that others commit
	}

	before := reached(s.FromHeight+1, s.StartTime.Time)
	low += reached(s.Height+1, s.EndTime.Time) - before
	high += reached(s.Height+1, s.EndTime.Add(3*time.Second)) - before // up to the next observation
	return low, high
}
