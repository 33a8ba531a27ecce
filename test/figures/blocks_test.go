package figures

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/nettest"
)

// blockStudy has no load, and up to a dozen empty blocks.
func blockStudy(seed uint64, rng *rand.Rand) study {
	s := randomStudy(seed, rng)
	s.rate = 0
	s.builder = object{"when": "true"}
	s.interval = millisecondsBetween(rng, 250, 400)
	s.length = time.Duration(between(rng, 4, 12)) * (s.interval + 3*s.latency)
	s.measures = object{
		"blockTime": "double(int(blockTime)) / 1e9",
		"p50":       "double(int(finality.p50)) / 1e9",
		"p99":       "double(int(finality.p99)) / 1e9",
	}

	return s
}

// checkFinality allows for the histograms, which round up. The measures of the study must have the same values.
func (r result) checkFinality(t *testing.T, p50, p99 time.Duration) {
	t.Helper()

	if r.Finality == nil {
		t.Fatalf("%d blocks have no finality", r.Blocks)
	}

	const roundedUp = 1 + nettest.LatencyResolution
	r.check(t, "finality.p50Seconds", r.Finality.P50Seconds, p50.Seconds(), roundedUp*p50.Seconds())
	r.check(t, "finality.p99Seconds", r.Finality.P99Seconds, p99.Seconds(), roundedUp*p99.Seconds())
	r.checkMeasure(t, "p50", r.Finality.P50Seconds)
	r.checkMeasure(t, "p99", r.Finality.P99Seconds)
}

func (r result) checkMeasure(t *testing.T, name string, want float64) {
	t.Helper()

	const precision = 1e-9
	r.check(t, "measures."+name, r.Measures[name], want-precision, want+precision)
}

// The proposal, the prevotes and the precommits each take one message delay. The next proposer then waits for the interval.
func TestBlockTakesThreeMessageDelays(t *testing.T) {
	forSeeds(t, 1, 5, func(t *testing.T, seed uint64, rng *rand.Rand) {
		forSpellings(t, blockStudy(seed, rng), func(t *testing.T, s study) {
			r := s.result(t)
			r.checkFinality(t, 3*s.latency, 3*s.latency)

			const precision = 0.001
			gap := (s.interval + 3*s.latency).Seconds()
			r.check(t, "blockTimeSeconds", *r.BlockTimeSeconds, gap-precision, gap+precision)
			r.checkMeasure(t, "blockTime", *r.BlockTimeSeconds)
		})
	})
}

func TestTerminalAndReportShowTheFiguresOfBlocks(t *testing.T) {
	s := blockStudy(0, rand.New(rand.NewPCG(0, 0)))
	s.latency, s.interval, s.length = 5*time.Millisecond, 185*time.Millisecond, 2*time.Second

	path := filepath.Join(t.TempDir(), "report.html")
	text := s.text(t, "--report", path)
	page, err := os.ReadFile(path)
	must(t, err)

	row := regexp.MustCompile(`measure\D+200ms\D+15ms\D+15ms`)
	if !row.MatchString(text) || !row.Match(page) {
		t.Errorf("want a row %s in the report, and in\n%s", row, text)
	}
}

func TestStepWithoutBlocksHasNeitherFigure(t *testing.T) {
	forSeeds(t, 1, 2, func(t *testing.T, seed uint64, rng *rand.Rand) {
		s := blockStudy(seed, rng)
		s.builder = object{"when": "pool.size >= 1"}

		r := s.result(t)
		if r.Blocks != 0 || r.BlockTimeSeconds != nil || r.Finality != nil || len(r.Measures) > 0 {
			t.Errorf("the row is %+v", r.Row)
		}
		for _, column := range []string{"blockTimeSeconds", "finality.p50Seconds", "finality.p99Seconds"} {
			if cell, exists := r.cells[column]; !exists || cell != "" {
				t.Errorf("the column %s has %q, and exists: %t", column, cell, exists)
			}
		}
	})
}

// A longer delay adds three times as much to the finality. So it does to the block time, but a short step cannot resolve that.
func TestBaselineFindsTheFinalityOfADelay(t *testing.T) {
	forSeeds(t, 1, 3, func(t *testing.T, seed uint64, rng *rand.Rand) {
		s := blockStudy(seed, rng)
		s.length, s.interval = time.Second, 200*time.Millisecond
		more := millisecondsBetween(rng, 5, 10)

		vary := "--vary=latency=" + s.latency.String() + "," + (s.latency + more).String()
		text, err := s.simulate(t, vary, "--seeds=6", "--baseline", "-o", "json")
		must(t, err)

		var report struct {
			Status struct {
				Differences []struct {
					Measure string
					Median  float64
					Marked  bool
				}
			}
		}
		must(t, json.Unmarshal([]byte(text), &report))

		delays := 3 * float64(more.Milliseconds())
		wanted := map[string]float64{"FINALITY P50 MS": delays, "FINALITY P99 MS": delays, "BLOCK TIME MS": 0}
		tolerance := nettest.LatencyResolution * 3 * float64((s.latency + more).Milliseconds())

		for _, d := range report.Status.Differences {
			want, isWanted := wanted[d.Measure]
			delete(wanted, d.Measure)

			isRight := d.Marked == (want > 0) && (want == 0 || math.Abs(d.Median-want) <= tolerance)
			if isWanted && !isRight {
				t.Errorf("got %+v, want a difference of %v", d, want)
			}
		}
		if len(wanted) > 0 {
			t.Errorf("the baseline lacks %v", wanted)
		}
	})
}

// The validators of the sample world have equal stakes. These are their round trips in ms, from docs/regions.md.
var (
	worldNames      = []string{"alice", "bob", "carol", "dave", "erin", "frank"}
	worldRoundTrips = [][]float64{
		{0, 86, 171.5, 120.5, 201, 220},
		{86, 0, 235, 189, 267.5, 168.5},
		{171.5, 235, 0, 264.5, 104, 248},
		{120.5, 189, 264.5, 0, 297.5, 322},
		{201, 267.5, 104, 297.5, 0, 272},
		{220, 168.5, 248, 322, 272, 0},
	}
)

// worldFinality returns the time from a proposal to its earliest commit, by the formula of docs/regions.md.
func worldFinality(proposer int, latency time.Duration) time.Duration {
	const quorum = 5

	delay := func(from, to int) time.Duration {
		if from == to {
			return 0
		}
		return latency + time.Duration(worldRoundTrips[from][to]/2*float64(time.Millisecond))
	}

	// quorumAt returns when each validator has a quorum of the votes that were sent at the given times.
	quorumAt := func(sent []time.Duration) (times []time.Duration) {
		for to := range worldNames {
			var arrivals []time.Duration
			for from := range worldNames {
				arrivals = append(arrivals, sent[from]+delay(from, to))
			}

			slices.Sort(arrivals)
			times = append(times, max(arrivals[quorum-1], delay(proposer, to)))
		}
		return times
	}

	var prevotes []time.Duration
	for to := range worldNames {
		prevotes = append(prevotes, delay(proposer, to))
	}
	return slices.Min(quorumAt(quorumAt(prevotes)))
}

func TestFinalityOfTheWorldIsItsEarliestCommit(t *testing.T) {
	forSeeds(t, 1, 5, func(t *testing.T, seed uint64, rng *rand.Rand) {
		s := blockStudy(seed, rng)
		s.sample, s.length = "world", 30*time.Second
		r := s.result(t)

		var times []time.Duration
		for proposer, name := range worldNames {
			times = append(times, slices.Repeat([]time.Duration{worldFinality(proposer, s.latency)}, int(r.Won[name]))...)
		}
		if slices.Sort(times); len(times) < 10 {
			t.Fatalf("the step has only %d blocks", len(times))
		}

		r.checkFinality(t, times[(len(times)-1)/2], times[len(times)-1])
	})
}

func TestSplitStakeWinsItsShare(t *testing.T) {
	forSeeds(t, 1, 5, func(t *testing.T, seed uint64, rng *rand.Rand) {
		s := stakeStudy(seed, rng)
		s.entries[1].Stake = between(rng, 20, 40)
		s.measures = object{"bob": "wonByEntry.bob", "ann": "won.ann"} // ann has one replica in each combination

		for i, r := range s.results(t, "--vary=validators.bob.replicas=1,3") {
			bob := s.entries[1]
			bob.Replicas = []int{1, 3}[i]

			r.checkMeasure(t, "bob", float64(r.Blocks-r.Won["ann"]))
			stake := float64(bob.Replicas * bob.Stake)
			checkShare(t, "bob", r.Measures["bob"]/float64(r.Blocks), stake/(stake+float64(s.entries[0].Stake)), r.Blocks)
		}
	})
}

func TestMeasureMustNotOmitReplicasThatVary(t *testing.T) {
	const replicas, edit = "--vary=validators.bob.replicas=", "--vary=steps.measure.apply="

	for _, tt := range []struct {
		measure, vary string
		isRefused     bool
	}{
		{"won.bob", replicas + "1,3", true},
		{"won.bob", replicas + "3,1", true},
		{"missed['bob-1']", replicas + "2,3", true},
		{"won.bob + won['bob-1']", replicas + "2,3", true},
		{"won.bob", edit + "[{validators: [{name: bob, replicas: 3}]}, {validators: [{name: bob, replicas: 4}]}]", true},
		{"won.bob", "--vary=validators.ann.replicas=1,2", false},
		{"heights.bob", replicas + "1,2", false},
	} {
		s := stakeStudy(0, rand.New(rand.NewPCG(0, 0)))
		s.length, s.interval = time.Second, 200*time.Millisecond
		s.measures = object{"m": tt.measure}

		_, err := s.simulate(t, tt.vary)
		namesRemedy := err != nil && strings.Contains(err.Error(), "wonByEntry.bob")
		if (err != nil) != tt.isRefused || namesRemedy != tt.isRefused {
			t.Errorf("%s with %s: the error is %v", tt.measure, tt.vary, err)
		}
	}
}
