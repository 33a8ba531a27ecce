package sim

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// seedsForAllReasons is enough seeds for the rarest reason, whichever seed is the first.
const seedsForAllReasons = 300

// TestRoundsAgreeWithTheWorld compares what each honest node reports of its rounds with what has really reached it.
func TestRoundsAgreeWithTheWorld(t *testing.T) {
	seeds := suitetest.Seeds(t, 15, seedsForAllReasons)
	seen := &tally{counts: map[string]int{}}

	testSeeds(t, seeds, func(seed, heights uint64) *Scenario { return watchRounds(roundsScenario(seed, heights), seen) })
	t.Log(seen)

	required := []string{"vote", "unverified vote", "relayed vote", "guest", "fetched", "forgotten", "notConnected", "noProposal"}
	if len(seeds) >= seedsForAllReasons {
		required = append(required, "passed", "lateProposal", "unchecked", "invalidBlock", "twoProposals", "locked", "tooFewVotes",
			"splitVotes", "lateVotes", "missed", "abandoned", "two votes", "unrecorded", "resumed")
	}
	for _, event := range required {
		requireEvents(t, map[string]int{event: seen.counts[event]})
	}
}

// tally counts the events of all seeds.
type tally struct {
	mu     sync.Mutex
	counts map[string]int
}

func (t *tally) add(event string, occurs bool) {
	if occurs {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.counts[event]++
	}
}

func (t *tally) String() (out string) {
	for _, event := range slices.Sorted(maps.Keys(t.counts)) {
		out += fmt.Sprintf("%s: %d; ", event, t.counts[event])
	}
	return out
}

// roundsScenario takes turns between networks with staking, with guests, and with neither. All get ordered faults.
func roundsScenario(seed, heights uint64) *Scenario {
	rng := seeded(seed, 20)

	var s *Scenario
	switch seed % 3 {
	case 0:
		s = randomStakingScenario(seed/3, heights)
	case 1:
		s = RandomEngineScenario(seed/3, heights)
	default:
		s = newScenario(seed, heights, randomEngines(rng))
		s.addGuests(rng)
	}

	for range rng.IntN(4) {
		from := Range{0, s.HealTime}.pick(rng)
		s.Faults = append(s.Faults, s.randomOrder(rng, Span{from, Range{from, s.HealTime}.pick(rng)}, rng.IntN(len(s.Keys))))
	}
	if rng.IntN(2) == 0 {
		s.loseVotes(rng)
	}

	return s
}

// loseVotes makes the steps of voting fail: until the faults end, each node misses many votes of some rounds.
func (s *Scenario) loseVotes(rng *rand.Rand) {
	chance := 0.3 + 0.6*rng.Float64()
	kind := []types.VoteKind{types.Prevote, types.Precommit}[rng.IntN(2)]

	s.DropMessage = func(w *Simulation, _, _ int, m any) bool {
		v, isVote := m.(*types.Vote)
		return isVote && v.Kind == kind && !v.Block.IsZero() && w.now < s.HealTime && rng.Float64() < chance
	}
}

// randomOrder returns one of the faults of posnet fault.
func (s *Scenario) randomOrder(rng *rand.Rand, span Span, node int) Fault {
	order := func(name string, f message.Faults) Fault {
		return Fault{span, fmt.Sprintf("n%d %s", node, name), func(w *Simulation, n int) {
			if n < 0 {
				f = message.Faults{}
			}
			_ = (&Network{w}).SetMisbehavior(node, f) // a node that is down takes no order
		}}
	}

	switch rng.IntN(5) {
	case 0:
		return order("withholds", message.Faults{Withhold: true})
	case 1:
		return order("forges", message.Faults{Forge: true})
	case 2:
		if s.toleratesEquivocation(node) {
			return order("equivocates", message.Faults{Equivocate: true})
		}
	case 3:
		to := rng.IntN(len(s.Keys))
		return Fault{span, fmt.Sprintf("n%d is cut from n%d", node, to), func(w *Simulation, n int) { (&Network{w}).SetCut(node, to, n > 0) }}
	}

	delay := Range{s.ProposeTimeout / 2, 2 * s.ProposeTimeout}.pick(rng)
	return Fault{span, fmt.Sprintf("n%d sends %v late", node, delay), func(w *Simulation, n int) {
		for to := range w.nodes {
			w.net.links[node][to].delay += time.Duration(n) * delay
		}
	}}
}

// toleratesEquivocation reports whether a node may equivocate without a fork or a ban. Only node 1 does, so that several
// orders do not add up.
func (s *Scenario) toleratesEquivocation(node int) bool {
	isFaulty := func(i int) bool { return i == node || s.byzantine(i) }
	isTooLarge := func(e Epoch) bool { return 3*s.stake(e.Set, isFaulty) >= e.Set.Total() }

	return node == 1 && !s.Engines.staking.Enabled() && !slices.ContainsFunc(s.Epochs, isTooLarge)
}

// addGuests lets guests with about the stake of a validator join, and send further readings.
func (s *Scenario) addGuests(rng *rand.Rand) {
	const guests, readings = 3, 4

	s.Engines.guests = guests
	balance := min(s.Epochs[0].Set.At(0).Stake, types.MaxAmount/8/guests)

	for guest := range guests {
		host := rng.IntN(len(s.Keys))
		for reading := range uint64(readings) {
			at := Range{0, s.HealTime}.pick(rng)
			s.Faults = append(s.Faults, Fault{Span{at, at}, fmt.Sprintf("guest %d enters at n%d", guest, host), func(w *Simulation, n int) {
				if p := (&Network{w}).engine(host); p != nil && n > 0 {
					// A node that is not ready or no validator refuses.
					_ = p.engine.Backend().Enter(mainLoopContext{context.Background(), p}, s.privateKey("guest", guest), balance, reading)
				}
			}})
		}
	}
}

// mainLoopContext runs the engine whenever a caller waits for it, because a simulation has only one goroutine.
type mainLoopContext struct {
	context.Context
	process *engineProcess
}

func (c mainLoopContext) Done() <-chan struct{} {
	c.process.do(func() {})
	return nil
}
