package figures

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/cli/usage"
)

// The load has fewer transfers than the network has nodes, or the network has more nodes than the load has senders.
func TestRegionsShareTheLoadAsTheirNodes(t *testing.T) {
	forSeeds(t, 1, 3, func(t *testing.T, seed uint64, rng *rand.Rand) {
		for name, size := range map[string]struct{ nodes, rate int }{"few transfers": {6, 6}, "many nodes": {18, 25}} {
			s := study{
				entries: []entry{
					{Name: "ann", Stake: 1, Replicas: 1, Region: home},
					{Name: "near", Replicas: size.nodes + rng.IntN(3), Region: home},
					{Name: "watcher", Replicas: size.nodes + rng.IntN(3), Region: "far"},
				},
				builder: object{"when": "pool.size >= 1"}, interval: 100 * time.Millisecond, roundTrip: 10 * time.Millisecond,
				rate: size.rate, length: time.Second, seed: seed, latency: time.Millisecond,
			}
			farShare := float64(s.entries[2].Replicas) / float64(1+s.entries[1].Replicas+s.entries[2].Replicas)

			for _, order := range []string{"home first", "far first"} {
				t.Run(name+", "+order, func(t *testing.T) {
					r := s.result(t)
					far := float64(r.LatencyByRegion["far"].Committed)
					want := farShare * (far + float64(r.LatencyByRegion[home].Committed))

					r.check(t, "latencyByRegion.far.committed", far, max(1, want-2), want+2)
				})
				slices.Reverse(s.entries)
			}
		}
	})
}

// Without --latency, only the combination with a region would get a latency of 2 ms.
func TestRegionWithoutDistanceIsNoDifference(t *testing.T) {
	forSeeds(t, 1, 3, func(t *testing.T, seed uint64, rng *rand.Rand) {
		s := randomStudy(seed, rng)
		s.entries = []entry{{Name: "ann", Stake: 1, Replicas: 4}}
		const factor = "--vary=validators.ann=[{stake: 1}, {stake: 1, region: japan}]"

		_, err := s.simulate(t, factor)
		if err == nil || usage.ExitCode(err) != usage.ExitUsage {
			t.Fatalf("got the error %v, want a refusal", err)
		}
		advice := regexp.MustCompile(`--latency (\w+)`).FindStringSubmatch(err.Error())
		if advice == nil {
			t.Fatalf("the refusal advises no latency: %v", err)
		}

		s.latency, err = time.ParseDuration(advice[1])
		must(t, err)
		for _, r := range s.results(t, factor) {
			r.checkLatency(t, "load.p50Seconds", r.Load.P50Seconds, 3*s.latency, 4*s.latency)
		}
	})
}

func TestCombinationsWithEqualTimingsNeedNoLatency(t *testing.T) {
	s := study{entries: []entry{{Name: "ann", Stake: 1, Replicas: 1}}, builder: object{"when": "pool.size >= 1"}, length: time.Second}

	for _, factors := range [][]string{
		{"--vary=validators.ann.replicas=1,2"},
		{"--vary=validators.ann.region=europe,japan"},
		{"--vary=validators.ann=[{stake: 1}, {stake: 1, region: japan}]", "--vary=latency=1ms,2ms"},
	} {
		_, err := s.simulate(t, factors...)
		must(t, err)
	}
}
