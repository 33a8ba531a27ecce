package sim

import "time"

const (
	// falsePOLEvery is N: about one of N seeds is a network with FalsePOLProposers in which
	// they can do harm.
	falsePOLEvery = 16
	// idleEvery is N: one of N seeds is an idle network with FalseAnnouncers.
	idleEvery = 40
	// idleTime is how long an idle network has no candidate at a height: hundreds of rounds.
	idleTime = 3 * time.Minute
	// idleWait limits how long a late candidate waits for its block: the longest pause between
	// two schedules, and some rounds.
	idleWait = 20 * time.Second
)

// falsePOLScenario returns the scenario of a seed in which node 0 decides blocks and cannot
// send the others anything, who are locked on them. FalsePOLProposers try to unlock them.
func falsePOLScenario(seed, heights uint64) *Scenario {
	s := attackScenario(seed, heights, FalsePOLProposer{})
	s.HealTime = 60 * s.ProposeTimeout
	s.DropMessage = func(w *Simulation, from, _ int, _ any) bool { // for some rounds each time
		return from == 0 && w.now < s.HealTime && w.now%(10*s.ProposeTimeout) < 8*s.ProposeTimeout
	}
	return s
}

// idleScenario returns the scenario of a seed in which FalseAnnouncers let an idle network
// vote. Only node 0 has a candidate, late at each height.
func idleScenario(seed uint64) *Scenario {
	const heights = 2
	s := attackScenario(seed, heights, FalseAnnouncer{})
	for i := range s.CandidateRules {
		s.CandidateRules[i].Chance = 0
	}
	s.CandidateRules[0] = CandidateRule{Chance: 1, Delay: Range{idleTime, idleTime}}
	s.MaxStall = idleTime + idleWait
	return s
}

// attackScenario returns a network without faults, with random delays. Nearly a third of the
// validators are adversaries of one kind.
func attackScenario(seed, heights uint64, a Adversary) *Scenario {
	rng := seeded(seed, 7)
	s := faultFree(seed, heights, 4+rng.IntN(maxNodes-3), nil)
	s.ProposeTimeout, s.Delay.To = Range{60 * time.Millisecond, 500 * time.Millisecond}.pick(rng), Range{2 * time.Millisecond, 25 * time.Millisecond}.pick(rng)
	s.assignAdversaries(rng, func() Adversary { return a })
	s.addTwins()
	return s
}
