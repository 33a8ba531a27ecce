package simnet

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/sim"
)

// commitModel is a second implementation of the time that a block takes. It assumes that nodes need no time, that no
// timeout expires, and that no detour is faster than a direct link.
type commitModel struct {
	stakes []int
	delay  func(from, to int) time.Duration // of a message between two different nodes
}

func (m commitModel) arrival(from, to int, sentAt time.Duration) time.Duration {
	if from == to {
		return sentAt
	}
	return sentAt + m.delay(from, to)
}

// quorumTime returns when a node has the votes of more than two thirds of the stake.
func (m commitModel) quorumTime(node int, votedAt []time.Duration) time.Duration {
	var voters []int
	var total int
	for voter, stake := range m.stakes {
		voters = append(voters, voter)
		total += stake
	}

	arrival := func(voter int) time.Duration { return m.arrival(voter, node, votedAt[voter]) }
	slices.SortFunc(voters, func(a, b int) int { return cmp.Compare(arrival(a), arrival(b)) })

	count := 0
	for sum := 0; 3*sum <= 2*total; count++ {
		sum += m.stakes[voters[count]]
	}
	return arrival(voters[count-1])
}

// commitTime returns the time from a proposal to its commit at an observer. A validator prevotes when the proposal
// arrives, precommits on a quorum of prevotes, and commits on a quorum of precommits. Each step needs the proposal.
func (m commitModel) commitTime(proposer, observer int) time.Duration {
	prevotedAt := make([]time.Duration, len(m.stakes))
	for node := range m.stakes {
		prevotedAt[node] = m.arrival(proposer, node, 0)
	}

	precommittedAt := make([]time.Duration, len(m.stakes))
	for node := range m.stakes {
		precommittedAt[node] = max(prevotedAt[node], m.quorumTime(node, prevotedAt))
	}

	return max(prevotedAt[observer], m.quorumTime(observer, precommittedAt))
}

// randomGeography returns a network and its model. The regions are points on a grid, and a round trip is 1 ms more than
// the way along the grid, so that they obey the triangle inequality. Nodes can share a region, or have no stake.
func randomGeography(t *testing.T, rng *rand.Rand) (*v1alpha1.PosNetwork, commitModel) {
	t.Helper()

	type point struct{ x, y time.Duration }
	points := make([]point, 2+rng.IntN(4))
	for i := range points {
		points[i] = point{time.Duration(rng.IntN(200)) * time.Millisecond, time.Duration(rng.IntN(200)) * time.Millisecond}
	}
	roundTrip := func(a, b int) time.Duration {
		if a == b {
			return 0
		}
		return time.Millisecond + (points[a].x - points[b].x).Abs() + (points[a].y - points[b].y).Abs()
	}

	// The pause between two blocks is longer than a block takes, so that heights do not overlap.
	var spec strings.Builder
	spec.WriteString("  builder: {when: \"idle >= duration('2s')\"}\n  consensus: {minBlockInterval: 10ms}\n  regions:\n")
	for a := range points {
		var trips []string
		for b := range points {
			if b != a {
				trips = append(trips, fmt.Sprintf("r%d: %v", b, roundTrip(a, b)))
			}
		}
		fmt.Fprintf(&spec, "    - {name: r%d, roundTrips: {%s}}\n", a, strings.Join(trips, ", "))
	}

	var stakes, regions []int
	spec.WriteString("  validators:\n")
	for node := range 2 + rng.IntN(6) {
		stakes = append(stakes, 1+rng.IntN(30))
		if node > 1 && rng.IntN(5) == 0 {
			stakes[node] = 0
		}
		regions = append(regions, rng.IntN(len(points)))
		fmt.Fprintf(&spec, "    - {name: v%d, stake: %d, region: r%d}\n", node, stakes[node], regions[node])
	}

	delay := func(from, to int) time.Duration { return roundTrip(regions[from], regions[to]) / 2 }
	return networkOfSpec(t, spec.String()), commitModel{stakes, delay}
}

// networkOfSpec reads a manifest of which spec is the indented spec, and logs it.
func networkOfSpec(t *testing.T, spec string) *v1alpha1.PosNetwork {
	t.Helper()
	t.Log("\n" + spec)

	const head = "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: far}\nspec:\n"
	m, err := manifest.Read("the test's manifest", strings.NewReader(head+spec))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// startWithoutJitter returns a running network without load, whose messages take only the time of their distance.
func startWithoutJitter(t *testing.T, m *v1alpha1.PosNetwork, seed uint64) *network {
	t.Helper()

	test := nettest.Default(m)
	test.Spec.Load = nil
	n, err := newNetwork(Options{Network: m, Test: test, Seed: seed, Timing: &sim.Timing{IsExact: true}})
	if err != nil {
		t.Fatal(err)
	}

	advanceBlocks(t, n, 2) // the first block can be proposed before all nodes run
	return n
}

// advanceBlocks returns when all nodes have some more blocks, before the next one is proposed.
func advanceBlocks(t *testing.T, n *network, blocks uint64) {
	t.Helper()

	goal, deadline := n.Height()+blocks, n.Now()+time.Duration(blocks)*time.Minute
	isBehind := func(name string) bool { return n.backend(name) == nil || n.backend(name).Head() < goal }
	for slices.ContainsFunc(n.names, isBehind) {
		if err := n.Advance(100 * time.Millisecond); err != nil || n.Now() > deadline {
			t.Fatalf("not all nodes have block %d after %v: %v", goal, n.Now(), err)
		}
	}
}

// measureNextBlock returns the proposer of the next block, and the time from its proposal to its commit at each node.
func measureNextBlock(t *testing.T, n *network) (proposer int, times []time.Duration) {
	t.Helper()
	advanceBlocks(t, n, 1)

	for _, name := range n.names {
		winners, err := n.backend(name).Winners(t.Context(), n.Height(), 1)
		if err != nil {
			t.Fatal(err)
		}

		proposer = n.index(winners[0].Validator)
		times = append(times, time.Duration(winners[0].CommitTime-winners[0].Time))
	}

	return proposer, times
}

func checkCommitTimes(t *testing.T, n *network, model commitModel) {
	t.Helper()

	for range 6 {
		proposer, times := measureNextBlock(t, n)
		for observer, got := range times {
			if want := model.commitTime(proposer, observer); got != want {
				t.Fatalf("v%d committed block %d of v%d after %v, want %v", observer, n.Height(), proposer, got, want)
			}
		}
	}
}

func TestCommitTimeFollowsFromDistancesAndStakes(t *testing.T) {
	for _, seed := range suitetest.Seeds(t, 10, 100) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			m, model := randomGeography(t, rand.New(rand.NewPCG(seed, 0)))
			n := startWithoutJitter(t, m, seed)
			checkCommitTimes(t, n, model)

			for name, node := range n.observe().Nodes {
				if node.Faults != nil {
					t.Errorf("%s reports a distance as the fault %+v", name, node.Faults)
				}
			}

			// A fault adds to each distance.
			const fault = 37 * time.Millisecond
			n.orders.Faults = map[string]message.Faults{}
			for _, name := range n.names {
				delays := map[string]time.Duration{}
				for _, peer := range n.names {
					if peer != name {
						delays[peer] = fault
					}
				}
				n.orders.Faults[name] = message.Faults{Test: "test", Delay: delays}
			}
			if err := n.applyFaults(); err != nil {
				t.Fatal(err)
			}
			checkCommitTimes(t, n, commitModel{model.stakes, func(from, to int) time.Duration { return model.delay(from, to) + fault }})
		})
	}
}

func TestMeanCommitTimeOfWorld(t *testing.T) {
	m, err := manifest.Load("../../config/samples/world.yaml")
	if err != nil {
		t.Fatal(err)
	}
	n := startWithoutJitter(t, m, 1)

	// The stakes are equal, so each proposer counts once.
	byProposer := map[int][]time.Duration{}
	for len(byProposer) < len(n.names) {
		proposer, times := measureNextBlock(t, n)
		byProposer[proposer] = times
	}

	var sum, count time.Duration
	for _, times := range byProposer {
		for _, one := range times {
			sum += one
			count++
		}
	}
	if mean := sum / count; mean.Round(time.Millisecond) != 360*time.Millisecond {
		t.Errorf("the mean time from a proposal to its commit is %v, want 360ms", mean)
	}
}
