package figures

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"
)

// home is the region of all validators with stake.
const home = "home"

// forSpellings runs a test for several manifests of the same network.
func forSpellings(t *testing.T, s study, test func(t *testing.T, s study)) {
	reversed := s
	reversed.entries = slices.Clone(s.entries)
	slices.Reverse(reversed.entries)

	// The new names sort in the opposite order.
	renamed := s.withEntries(func(e entry) []entry {
		e.Name = string(rune('a'+'z'-e.Name[0])) + e.Name
		return []entry{e}
	})

	single := s.withEntries(func(e entry) (entries []entry) {
		for i := range e.Replicas {
			entries = append(entries, entry{Name: fmt.Sprint(e.Name, i), Stake: e.Stake, Replicas: 1, Region: e.Region})
		}
		return entries
	})

	t.Run("original", func(t *testing.T) { test(t, s) })
	t.Run("reversed", func(t *testing.T) { test(t, reversed) })
	t.Run("renamed", func(t *testing.T) { test(t, renamed) })
	t.Run("single", func(t *testing.T) { test(t, single) })
	if len(s.regions()) == 0 {
		t.Run("region", func(t *testing.T) { test(t, s.inRegion(home)) })
	}
}

// checkLatency allows for the histograms, which round up by 2 %, and for the generator, which combines transfers for 2 ms.
func (r result) checkLatency(t *testing.T, column string, got float64, low, high time.Duration) {
	t.Helper()

	r.check(t, column, got, low.Seconds(), 1.02*(high+2*time.Millisecond).Seconds())
}

// A transfer travels to the proposer, unless it is sent there. The proposal, the prevotes and the precommits follow.
func TestLatencyIsFourMessageDelays(t *testing.T) {
	forSeeds(t, 1, 5, func(t *testing.T, seed uint64, rng *rand.Rand) {
		forSpellings(t, randomStudy(seed, rng), func(t *testing.T, s study) {
			r := s.result(t)
			r.checkLatency(t, "load.p50Seconds", r.Load.P50Seconds, 3*s.latency, 4*s.latency)

			// Each end of the step can cut off a transfer.
			slack := 2 / r.Seconds
			r.check(t, "load.perSecond", *r.Load.PerSecond, float64(s.rate)-slack, float64(s.rate)+slack)
		})
	})
}

func TestFarClientPaysOneRoundTrip(t *testing.T) {
	forSeeds(t, 1, 5, func(t *testing.T, seed uint64, rng *rand.Rand) {
		s := randomStudy(seed, rng).inRegion(home)
		s.entries = append(s.entries, entry{Name: "watcher", Replicas: between(rng, 3, 4), Region: "far"})
		s.roundTrip = millisecondsBetween(rng, 40, 120)

		forSpellings(t, s, func(t *testing.T, s study) {
			r := s.result(t)
			near, far := r.LatencyByRegion[home], r.LatencyByRegion["far"]

			r.checkLatency(t, "latencyByRegion.home.p50Seconds", near.P50Seconds, 3*s.latency, 4*s.latency)
			r.checkLatency(t, "latencyByRegion.far.p50Seconds", far.P50Seconds, s.roundTrip+4*s.latency, s.roundTrip+4*s.latency)
		})
	})
}

func TestOverloadedNetworkCommitsItsCapacity(t *testing.T) {
	forSeeds(t, 1, 5, func(t *testing.T, seed uint64, rng *rand.Rand) {
		perBlock := between(rng, 4, 8)
		s := randomStudy(seed, rng)
		s.builder["maxRecords"] = perBlock
		s.interval = millisecondsBetween(rng, 250, 400)

		// A proposer waits for the interval after a commit, and its block then takes three message delays.
		capacity := float64(perBlock) / (s.interval + 3*s.latency).Seconds()
		s.rate = int(1.5 * capacity)

		forSpellings(t, s, func(t *testing.T, s study) {
			r := s.result(t)

			// The step omits the block in flight at its start, and can end just before another one.
			oneBlock := float64(perBlock) / r.Seconds
			r.check(t, "load.perSecond", *r.Load.PerSecond, capacity-2*oneBlock, capacity+oneBlock)
		})
	})
}

// checkShare allows five standard deviations, which a fair draw exceeds about once in a million times.
func checkShare(t *testing.T, name string, got, want float64, blocks int64) {
	t.Helper()

	if tolerance := 5 * math.Sqrt(want*(1-want)/float64(blocks)); math.Abs(got-want) > tolerance {
		t.Errorf("%s has won %.3f of %d blocks, want %.3f within %.3f", name, got, blocks, want, tolerance)
	}
}

// stakeStudy has about 300 empty blocks. Each validator has over a fifth of the stake, so that half or twice its share stands out.
func stakeStudy(seed uint64, rng *rand.Rand) study {
	return study{
		entries: []entry{{Name: "ann", Stake: between(rng, 40, 50), Replicas: 1}, {Name: "bob", Stake: between(rng, 20, 25), Replicas: 2}},
		builder: object{"when": "true"}, interval: 20 * time.Millisecond,
		length: 7 * time.Second, seed: seed, latency: time.Millisecond,
	}
}

func TestValidatorsWinTheirShareOfTheStake(t *testing.T) {
	forSeeds(t, 1, 5, func(t *testing.T, seed uint64, rng *rand.Rand) {
		forSpellings(t, stakeStudy(seed, rng), func(t *testing.T, s study) {
			r := s.result(t)

			var stake int
			var blocks int64
			for _, e := range s.entries {
				for _, name := range e.nodes() {
					stake += e.Stake
					blocks += r.Won[name]
					r.check(t, "won."+name, float64(r.Won[name]), 0, float64(s.length/s.interval)+2)
				}
			}

			for _, e := range s.entries {
				for _, name := range e.nodes() {
					checkShare(t, name, float64(r.Won[name])/float64(blocks), float64(e.Stake)/float64(stake), blocks)
				}
			}
		})
	})
}

func TestTableSumsTheSharesOfReplicas(t *testing.T) {
	forSeeds(t, 1, 5, func(t *testing.T, seed uint64, rng *rand.Rand) {
		s := stakeStudy(seed, rng)
		text := s.text(t, "--vary=validators.bob.replicas=1,4")

		// Each line has "STAKE -> WINS" in percent for ann, and then for bob.
		cells := regexp.MustCompile(`([\d.]+) -> ([\d.]+)`).FindAllStringSubmatch(text, -1)
		if len(cells) != 4 {
			t.Fatalf("want the shares of two entries in two combinations:\n%s", text)
		}

		for i, replicas := range []int{1, 4} {
			own := replicas * s.entries[1].Stake
			want := float64(own) / float64(own+s.entries[0].Stake)

			stake, _ := strconv.ParseFloat(cells[2*i+1][1], 64)
			wins, _ := strconv.ParseFloat(cells[2*i+1][2], 64)
			if math.Abs(stake-100*want) > 0.051 {
				t.Errorf("%d replicas have %v %% of the stake, want %.1f", replicas, stake, 100*want)
			}
			checkShare(t, "bob", wins/100, want, int64(s.length/s.interval))
		}
	})
}
