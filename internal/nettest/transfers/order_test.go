package transfers

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

// listedByRegion returns the options of a manifest with an entry for each region.
func listedByRegion(seed uint64, sizes ...int) Options {
	o := Options{Rate: 100, FaucetMax: tokens, Seed: types.SumHash(fmt.Append(nil, seed)), Regions: map[int]string{}}
	for region, size := range sizes {
		for range size {
			o.Regions[o.Nodes] = fmt.Sprint(region)
			o.Nodes++
		}
	}

	return o
}

func countInRegion(o Options, nodes []int, region int) (count int) {
	for _, node := range nodes {
		if o.Regions[node] == fmt.Sprint(region) {
			count++
		}
	}

	return count
}

func TestSendersAndTurnsAreProportionalToTheRegions(t *testing.T) {
	for _, seed := range suitetest.Seeds(t, 30, 300) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 0))
			sizes := []int{1 + rng.IntN(40), 1 + rng.IntN(30), 1 + rng.IntN(3)}
			o := listedByRegion(seed, sizes...)

			ring, senders := orderNodes(o)
			if !slices.Equal(slices.Sorted(slices.Values(ring)), indexes(o.Nodes)) || senders != min(o.Nodes, MaxSenders) {
				t.Fatalf("the regions %v have %d senders in the ring %v", sizes, senders, ring)
			}

			for region, size := range sizes {
				own := countInRegion(o, ring[:senders], region)
				if want := float64(senders*size) / float64(o.Nodes); own == 0 || math.Abs(float64(own)-want) > 1.5 {
					t.Errorf("region %d of %v has %d senders, want %.1f", region, sizes, own, want)
				}

				for turns := range senders {
					got, want := countInRegion(o, ring[:turns], region), float64(turns*own)/float64(senders)
					if math.Abs(float64(got)-want) > 2 {
						t.Errorf("region %d of %v has %d of the first %d turns, want %.1f", region, sizes, got, turns, want)
					}
				}
			}
		})
	}
}

func TestNoPositionInTheManifestIsPreferred(t *testing.T) {
	const seeds, nodes = 2000, 40

	var sends, begins, followsNeighbor [nodes]int
	for seed := range uint64(seeds) {
		ring, senders := orderNodes(listedByRegion(seed, 30, 10))
		begins[ring[0]]++
		for i, node := range ring[:senders] {
			sends[node]++
			if ring[i+1] == node+1 {
				followsNeighbor[node]++
			}
		}
	}

	for node := range nodes {
		if math.Abs(float64(sends[node])/seeds-float64(MaxSenders)/nodes) > 0.08 {
			t.Errorf("node %d has a sender with %d of %d seeds", node, sends[node], seeds)
		}
		if mean := seeds / nodes; begins[node] < mean/2 || begins[node] > 2*mean || followsNeighbor[node] > 2*mean {
			t.Errorf("of %d seeds, node %d begins with %d, and precedes its neighbor with %d", seeds, node, begins[node], followsNeighbor[node])
		}
	}
}

func TestSenderFailsOverInTheOrderOfTheSeed(t *testing.T) {
	o := listedByRegion(1, 4, 4)
	ring, _ := orderNodes(o)
	c := newFundedChain(o)

	for i, s := range c.senders {
		before := s.node
		c.changeNode(s, c.now)

		if before != ring[i] || s.node != ring[(i+1)%len(ring)] {
			t.Errorf("sender %d has moved from node %d to %d, in the ring %v", i, before, s.node, ring)
		}
	}
}

// Its sender would move to another node, and double the share of that one.
func TestAbsentNodeIsOnlyAFallback(t *testing.T) {
	o := listedByRegion(1, 4)
	for _, tt := range []struct {
		absent  []int
		senders int
	}{{[]int{0, 2}, 2}, {[]int{0, 1, 2, 3}, 1}} {
		o.Absent = tt.absent

		if ring, senders := orderNodes(o); senders != tt.senders || !slices.Equal(ring[o.Nodes-len(tt.absent):], tt.absent) {
			t.Errorf("without the nodes %v, the ring %v has %d senders", tt.absent, ring, senders)
		}
	}
}
