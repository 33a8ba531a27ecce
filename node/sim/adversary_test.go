package sim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

const alternatingSides = Sides(0xaaaaaaaaaaaaaaaa)

var adversaries = []Adversary{
	Equivocator{}, Silent{}, FalseAnnouncer{}, AlwaysYes{}, Withholder{From: 2}, LateVoter{Late: Range{0, 3 * time.Second}},
	InvalidProposer{}, FalseHeightReporter{}, Flooder{Burst: 30}, Twin{},
	SplitBrain{Sides: alternatingSides}, Amnesiac{Sides: alternatingSides}, FalsePOLProposer{}, fieldForger{},
}

// TestEachAdversary runs networks with one kind of adversary, below a third of the stake.
func TestEachAdversary(t *testing.T) {
	for _, a := range adversaries {
		t.Run(fmt.Sprintf("%T", a), func(t *testing.T) {
			t.Parallel()
			for _, seed := range suitetest.SeedsFrom(t, 0, 4, 4) {
				suitetest.RunSeed(t, seed, func(t *testing.T) {
					s := attackScenario(seed, 20, a)
					s.HealTime = 5 * time.Second
					s.addFaults(seeded(seed, 8))
					if r := Run(s, nil); r.Err != nil {
						t.Errorf("%v\n%v", r.Err, s)
					}
				})
			}
		})
	}
}

// TestFalsePOL checks that a valid round without its prevotes unlocks no node.
func TestFalsePOL(t *testing.T) {
	t.Parallel()
	for _, seed := range suitetest.SeedsFrom(t, 0, 60, 60) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			s := falsePOLScenario(seed, 10)
			if r := Run(s, nil); r.Err != nil {
				t.Errorf("%v\n%v", r.Err, s)
			}
		})
	}
}

// TestSeedsIncludeFalsePOL checks that TestSeeds runs such networks too.
func TestSeedsIncludeFalsePOL(t *testing.T) {
	const many = 40 * falsePOLEvery
	found := 0
	for seed := range uint64(many) {
		if RandomScenario(seed, 1).DropMessage != nil {
			found++
		}
	}
	if found < 20 || found > 60 {
		t.Errorf("%d of %d seeds", found, many)
	}
}

// TestLargestNetwork runs as many validators as are allowed. A tenth are adversaries.
func TestLargestNetwork(t *testing.T) {
	suitetest.FullOnly(t, "large and long simulations")

	t.Parallel()
	rng := seeded(1, 1)
	s := faultFree(1, 3, types.MaxValidators, nil)
	s.Start, s.ProposeTimeout, s.MaxStall = Range{0, 300 * time.Millisecond}, 500*time.Millisecond, 100*time.Second
	s.Delay, s.Sync = Range{time.Millisecond, 10 * time.Millisecond}, Range{0, 2 * time.Millisecond}
	s.setCandidateRules(rng)
	s.setEpochs(rng, types.MaxValidators)
	for i := range types.MaxValidators / 10 {
		s.Adversaries[10*i+5] = randomAdversary(rng)
	}
	s.addTwins()
	if r := Run(s, nil); r.Err != nil {
		t.Error(r.Err)
	}
}

// TestForks checks that half of the stake can fork the chain, and that the checker notices it. The
// honest nodes are in two groups that are disconnected from each other.
func TestForks(t *testing.T) {
	for _, a := range []Adversary{SplitBrain{Sides: alternatingSides}, Amnesiac{Sides: alternatingSides}, Twin{}} {
		t.Run(fmt.Sprintf("%T", a), func(t *testing.T) {
			t.Parallel()
			const maxSeeds = 100
			for seed := range uint64(maxSeeds) {
				s := faultFree(seed, 10, 4, nil)
				s.Adversaries[2], s.Adversaries[3] = a, a
				s.addTwins()
				s.MaxStall = 3 * time.Second
				group := []int{0, 1, 0, 0, 1, 1} // the second nodes of twins are the last two
				alone := func(i int) bool { return !s.byzantine(i) || a == Twin{} }
				s.DropMessage = func(_ *Simulation, from, to int, _ any) bool {
					return alone(from) && alone(to) && group[from] != group[to]
				}
				if r := Run(s, nil); r.Err != nil && strings.Contains(r.Err.Error(), "where another node has committed") {
					return
				}
			}
			t.Errorf("no fork in %d seeds", maxSeeds)
		})
	}
}
