package sim

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/posnet/posnet/node/types"
)

// DefaultHeights is long enough for changes of the stakes, and for faults to end.
const DefaultHeights = 50

// noNotice is the DownNotice of a node that never notices that a peer is disconnected.
var noNotice = Range{24 * time.Hour, 24 * time.Hour}

// RandomScenario returns the scenario of a seed.
func RandomScenario(seed, heights uint64) *Scenario {
	switch {
	case seed%idleEvery == idleEvery-1:
		return idleScenario(seed)
	case seeded(seed, 3).IntN(falsePOLEvery) == 0:
		return falsePOLScenario(seed, heights)
	}
	return newScenario(seed, heights, nil)
}

// newScenario returns a network with random adversaries and faults.
func newScenario(seed, heights uint64, engines *Engines) *Scenario {
	rng := seeded(seed, 1)
	n := 1 + rng.IntN(maxNodes)
	s := faultFree(seed, heights, n, engines)
	s.Interval = time.Duration(rng.IntN(2)) * Range{0, 400 * time.Millisecond}.pick(rng)
	s.ProposeTimeout = Range{60 * time.Millisecond, 500 * time.Millisecond}.pick(rng)
	s.Start = Range{0, 300 * time.Millisecond}
	s.Delay = Range{time.Millisecond, Range{2 * time.Millisecond, 25 * time.Millisecond}.pick(rng)}
	s.Sync = Range{0, Range{0, 4 * time.Millisecond}.pick(rng)}
	s.Execute = Range{0, Range{0, 10 * time.Millisecond}.pick(rng)}
	s.DownNotice = []Range{promptNotice, lateNotice, noNotice}[rng.IntN(3)]
	s.MaxStall = 100 * time.Second
	if engines != nil {
		s.DownNotice, s.MaxStall = []Range{promptNotice, lateNotice}[rng.IntN(2)], maxEngineStall
	}
	if rng.IntN(8) == 0 { // slower than the first timeouts allow
		s.Delay.To, s.Execute.To = 250*time.Millisecond, 200*time.Millisecond
	}
	s.setCandidateRules(rng)
	s.setEpochs(rng, n)
	s.addAdversaries(rng)
	s.addTwins()
	if engines != nil && seeded(seed, 9).IntN(2) == 0 {
		s.addFullNode()
	}
	perHeight := s.Interval + 6*s.Delay.To + 2*s.Sync.To + s.Execute.To
	s.HealTime = min(time.Duration(float64(perHeight)*float64(heights)*(0.2+0.6*rng.Float64())), 20*time.Second)
	s.addFaults(rng)
	return s
}

func (s *Scenario) setCandidateRules(rng *rand.Rand) {
	for i := range s.CandidateRules {
		rule := &s.CandidateRules[i]
		rule.Delay = Range{0, Range{0, 60 * time.Millisecond}.pick(rng)}
		if i == 0 {
			continue // node 0 always gets a candidate
		}
		switch rng.IntN(4) {
		case 0:
			rule.Chance = 0.1
		case 1:
			rule.Chance, rule.Flaps = 0.5, true
		case 2:
			rule.Delay.To = 2 * time.Second
		}
	}
}

// setEpochs creates validator sets with random stakes, some of which change. Validators may
// leave and come back.
func (s *Scenario) setEpochs(rng *rand.Rand, n int) {
	s.Epochs = nil
	stakes := make([]uint64, n)
	most := []uint64{1, 10, 1000, types.MaxAmount / 8}[rng.IntN(4)]
	for i := range stakes {
		stakes[i] = 1 + rng.Uint64N(most)
	}
	for from := uint64(1); from <= s.Heights; from += 5 + rng.Uint64N(30) {
		s.Epochs = append(s.Epochs, Epoch{From: from, Set: s.makeSet(stakes)})
		i := rng.IntN(n)
		stakes[i] = 1 + rng.Uint64N(most)
		if i > 0 && rng.IntN(3) == 0 {
			stakes[i] = 0
		}
	}
}

func (s *Scenario) makeSet(stakes []uint64) *types.ValidatorSet {
	var list []types.Validator
	for i, stake := range stakes {
		if stake > 0 {
			list = append(list, types.Validator{Name: fmt.Sprintf("n%d", i), Key: s.Keys[i], VRFKey: s.deriveKey("vrf", i), Stake: stake})
		}
	}
	set, err := types.NewValidatorSet(list)
	if err != nil {
		panic("sim: " + err.Error()) // node 0 always has stake
	}
	return set
}

// addAdversaries adds no adversary, several independent ones, or equal ones, which work together.
func (s *Scenario) addAdversaries(rng *rand.Rand) {
	next := func() Adversary { return randomAdversary(rng) }
	switch rng.IntN(6) {
	case 0, 1, 2:
		return
	case 3:
		one := randomAdversary(rng)
		next = func() Adversary { return one }
	}
	s.assignAdversaries(rng, next)
}

// assignAdversaries makes as many nodes byzantine as have less than a third of the stake in
// each epoch. Node 0 stays honest.
func (s *Scenario) assignAdversaries(rng *rand.Rand, next func() Adversary) {
	for _, i := range rng.Perm(len(s.Keys)) {
		if i == 0 {
			continue
		}
		s.Adversaries[i] = next()
		for _, e := range s.Epochs {
			if 3*s.stake(e.Set, s.byzantine) >= e.Set.Total() {
				s.Adversaries[i] = nil
			}
		}
	}
}

// addTwins adds the second node of each pair of twins.
func (s *Scenario) addTwins() {
	for i, a := range s.Adversaries {
		if a == (Twin{}) {
			s.Keys = append(s.Keys, s.Keys[i])
			s.CandidateRules = append(s.CandidateRules, s.CandidateRules[i])
			s.Adversaries = append(s.Adversaries, Twin{})
		}
	}
}

// addFullNode adds an honest node that never has a stake.
func (s *Scenario) addFullNode() {
	s.Keys = append(s.Keys, s.validatorKey(len(s.Keys)))
	s.CandidateRules = append(s.CandidateRules, CandidateRule{})
	s.Adversaries = append(s.Adversaries, nil)
}

// faultFree returns a network of n validators with equal stakes, without faults: all nodes have a
// candidate at once, a message takes about a millisecond, and a synced write one to two.
func faultFree(seed, heights uint64, n int, engines *Engines) *Scenario {
	s := &Scenario{
		Seed: seed, Heights: heights, Engines: engines,
		ProposeTimeout: 3 * time.Second, MaxStall: time.Minute,
		Delay: Range{500 * time.Microsecond, 1500 * time.Microsecond},
		Sync:  Range{time.Millisecond, 2 * time.Millisecond},
	}
	stakes := make([]uint64, n)
	for i := range stakes {
		s.Keys = append(s.Keys, s.validatorKey(i))
		s.CandidateRules = append(s.CandidateRules, CandidateRule{Chance: 1})
		stakes[i] = 1
	}
	s.Adversaries = make([]Adversary, n)
	s.Epochs = []Epoch{{From: 1, Set: s.makeSet(stakes)}}
	return s
}

// validatorKey returns the public key of a node.
func (s *Scenario) validatorKey(i int) types.PublicKey {
	if s.Engines != nil {
		return s.privateKey("validator", i).Public()
	}
	return s.deriveKey("validator", i)
}

// privateKey derives a key from the seed, a purpose and a number.
func (s *Scenario) privateKey(purpose string, i int) types.PrivateKey {
	return types.NewPrivateKey(s.deriveKey(purpose, i))
}

func (s *Scenario) deriveKey(purpose string, i int) types.PublicKey {
	return types.PublicKey(types.SumHash([]byte(purpose), binary.BigEndian.AppendUint64(nil, s.Seed), []byte{byte(i)}))
}
