// Package figures compares the figures of posnet test with answers that are known in advance. Its tests run the command in
// this process, on small random networks in the simulator.
//
// One seed does not give equal runs after an entry is renamed or moved. So each run is compared with a formula, and not with another run.
package figures

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// forSeeds runs a test with a few seeds, or with those of a search.
func forSeeds(t *testing.T, quick, full uint64, test func(t *testing.T, seed uint64, rng *rand.Rand)) {
	for _, seed := range suitetest.Seeds(t, quick, full) {
		suitetest.RunSeed(t, seed, func(t *testing.T) { test(t, seed, rand.New(rand.NewPCG(seed, 0))) })
	}
}

// between returns an integer from low to high, both included.
func between(rng *rand.Rand, low, high int) int { return low + rng.IntN(high-low+1) }

func millisecondsBetween(rng *rand.Rand, low, high int) time.Duration {
	return time.Duration(between(rng, low, high)) * time.Millisecond
}

// object is a part of a manifest.
type object = map[string]any

// entry is an item of spec.validators.
type entry struct {
	Name      string `json:"name"`
	Stake     int    `json:"stake"`
	Replicas  int    `json:"replicas"`
	Region    string `json:"region,omitempty"`
	Bandwidth string `json:"bandwidth,omitempty"`
}

// study is a network, and a test with the single step "measure".
type study struct {
	entries   []entry
	roundTrip time.Duration // between any two regions of the entries
	builder   object
	interval  time.Duration // consensus.minBlockInterval

	maxDataBytes int // of the ledger

	rate   int // of the load, which the test has only if this is positive
	length time.Duration
	apply  object   // of the step, if any
	before []object // earlier steps

	measures object
	sample   string // if it is set, this network of config/samples replaces the one above

	seed    uint64
	latency time.Duration // of each message, in addition to its distance
}

// randomStudy has four or five validators without regions. None has a third of the stake, so a block needs three message
// delays. Each transfer gets a block at once.
func randomStudy(seed uint64, rng *rand.Rand) study {
	return study{
		entries: []entry{
			{Name: "ann", Stake: between(rng, 10, 14), Replicas: between(rng, 2, 3)},
			{Name: "bob", Stake: between(rng, 10, 14), Replicas: 2},
		},
		builder: object{"when": "pool.size >= 1"},
		rate:    4, length: 4 * time.Second,
		seed: seed, latency: millisecondsBetween(rng, 4, 12),
	}
}

// withEntries returns a copy in which change has replaced each entry.
func (s study) withEntries(change func(entry) []entry) study {
	var entries []entry
	for _, e := range s.entries {
		entries = append(entries, change(e)...)
	}

	s.entries = entries
	return s
}

// inRegion returns a copy with all entries in one region.
func (s study) inRegion(region string) study {
	return s.withEntries(func(e entry) []entry {
		e.Region = region
		return []entry{e}
	})
}

// nodes returns the names of an entry's replicas.
func (e entry) nodes() []string {
	names := []string{e.Name}
	for i := 1; i < e.Replicas; i++ {
		names = append(names, fmt.Sprintf("%s-%d", e.Name, i))
	}

	return names
}

// regions returns spec.regions.
func (s study) regions() (regions []object) {
	var earlier []string
	for _, e := range s.entries {
		if e.Region == "" || slices.Contains(earlier, e.Region) {
			continue
		}

		roundTrips := object{e.Region: "0s"}
		for _, other := range earlier {
			roundTrips[other] = s.roundTrip.String()
		}
		regions = append(regions, object{"name": e.Region, "roundTrips": roundTrips})
		earlier = append(earlier, e.Region)
	}

	return regions
}

func (s study) manifest(t *testing.T) string {
	network := object{"validators": s.entries, "builder": s.builder, "consensus": object{"minBlockInterval": s.interval.String()}}
	if regions := s.regions(); len(regions) > 0 {
		network["regions"] = regions
	}
	if s.maxDataBytes > 0 {
		network["ledger"] = object{"maxDataBytes": s.maxDataBytes}
	}

	measure := object{"name": "measure", "for": s.length.String()}
	if s.apply != nil {
		measure["apply"] = s.apply
	}

	test := object{"network": "study", "steps": slices.Concat(s.before, []object{measure})}
	if s.rate > 0 {
		test["load"] = object{"rate": s.rate}
	}
	if len(s.measures) > 0 {
		test["measures"] = s.measures
	}

	document := func(kind string, spec object) string {
		text, err := json.Marshal(object{"apiVersion": "posnet.dev/v1alpha1", "kind": kind, "metadata": object{"name": "study"}, "spec": spec})
		must(t, err)
		return string(text)
	}
	if s.sample != "" {
		text, err := os.ReadFile("../../config/samples/" + s.sample + ".yaml")
		must(t, err)

		test["network"] = s.sample
		return string(text) + "\n---\n" + document("PosTest", test) + "\n"
	}
	return "---\n" + document("PosNetwork", network) + "\n---\n" + document("PosTest", test) + "\n"
}
