package sim

import (
	"math/rand/v2"
	"time"

	"github.com/posnet/posnet/node/genesis"
)

// livenessScenario returns a network for livenessMode. Scenario.Heights counts from the recovery of the core.
func livenessScenario(seed uint64, hasStaking bool) *Scenario {
	rng := seeded(seed, 11)
	n := 3 + rng.IntN(5)

	s := faultFree(seed, 30, n, randomEngines(rng))
	s.Engines.liveness = true
	s.Engines.Clients = 1 + rng.IntN(3)
	s.Engines.Spam = 0
	s.Engines.rule = []string{alwaysBuild, alwaysBuild, buildOnDemand}[rng.IntN(3)]
	s.Start = Range{0, 300 * time.Millisecond}
	s.DownNotice = []Range{promptNotice, lateNotice}[rng.IntN(2)]
	s.MaxStall = maxEngineStall

	s.setTiming(rng)
	if hasStaking {
		s.setStakingRules(rng)
	}
	s.setUnequalStakes(rng)
	if rng.IntN(6) == 0 {
		s.addFullNode()
	}

	s.addPrefix(rng, n)
	return s
}

// setTiming chooses delays within the timeouts, which the promise of liveness assumes.
func (s *Scenario) setTiming(rng *rand.Rand) {
	const defaultInterval, defaultProposeTimeout = time.Second, 3 * time.Second

	// Without an interval, a validator that is a quorum by itself would make endless blocks in no virtual time.
	const fast = 20 * time.Millisecond

	s.Interval = []time.Duration{fast, fast, 100 * time.Millisecond, 250 * time.Millisecond, defaultInterval}[rng.IntN(5)]
	s.Delay.To = Range{2 * time.Millisecond, 40 * time.Millisecond}.pick(rng)

	if rng.IntN(4) == 0 {
		s.Engines.farDelay = Range{0, 100 * time.Millisecond}.pick(rng)
	}

	shortest := 200*time.Millisecond + messagesPerRound*(s.Delay.To+s.Engines.farDelay)
	s.ProposeTimeout = []time.Duration{shortest, 2 * shortest, defaultProposeTimeout}[rng.IntN(3)]
}

// setStakingRules chooses short epochs and windows, and sometimes the defaults, which need a long run.
func (s *Scenario) setStakingRules(rng *rand.Rand) {
	rules := genesis.DefaultStaking()

	if rng.IntN(16) > 0 {
		rules.EpochBlocks = 1 + rng.Uint64N(10)
		rules.UnbondingBlocks = 15 + rng.Uint64N(10)
		rules.MaxDelegationPercent = []uint64{10, 100, 1000}[rng.IntN(3)]
		rules.Downtime = genesis.Downtime{
			WindowBlocks:     2 + rng.Uint64N(24),
			MinSignedPercent: []uint64{0, 50, 50, 1 + rng.Uint64N(100)}[rng.IntN(4)],
			SlashPercent:     rng.Uint64N(2),
			JailBlocks:       1 + rng.Uint64N(10),
		}
	}

	s.Engines.staking = rules
	s.Heights = rules.EpochBlocks + rules.UnbondingBlocks + rules.Downtime.WindowBlocks
}

// setUnequalStakes chooses equal, similar or tiny stakes. The authority changes one of them from time to time, and
// may remove a validator and add it again.
func (s *Scenario) setUnequalStakes(rng *rand.Rand) {
	const usual = 2 * initialBalance
	spread := []uint64{1, usual, 4 * usual}[rng.IntN(3)]

	stakes := make([]uint64, len(s.Keys))
	for i := range stakes {
		stakes[i] = usual + rng.Uint64N(spread)
		if i > 0 && rng.IntN(8) == 0 {
			stakes[i] = 1
		}
	}

	s.Epochs = nil
	for from := uint64(1); from <= 2*s.Heights; from += 5 + rng.Uint64N(2*s.Heights) {
		s.Epochs = append(s.Epochs, Epoch{From: from, Set: s.makeSet(stakes)})
		stakes[1+rng.IntN(len(stakes)-1)] = rng.Uint64N(3) * rng.Uint64N(2*usual)
	}
}

// addPrefix adds the faults before the choice of the core. Some networks have just started then, or restarted, and
// in some a validator has just lost its disk.
func (s *Scenario) addPrefix(rng *rand.Rand, validators int) {
	if rng.IntN(8) == 0 {
		return
	}

	s.HealTime = s.Start.To + time.Duration(1+rng.IntN(20))*(s.Interval+4*s.Delay.To)
	if rng.IntN(2) == 0 {
		s.addFaults(rng)
	}

	untilHealed := Span{Range{s.Start.To, s.HealTime}.pick(rng), s.HealTime}
	switch rng.IntN(4) {
	case 0:
		s.Faults = append(s.Faults, powerCut(untilHealed, 0))
	case 1, 2:
		s.Faults = append(s.Faults, recoverableDiskLoss(untilHealed, rng.IntN(validators)))
	}
}
