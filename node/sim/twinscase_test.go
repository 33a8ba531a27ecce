package sim

import (
	"fmt"
	"io"
	"math/bits"
	"slices"
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/types"
)

// The Twins method (Bano et al., arXiv:2004.10617): four validators, one of which runs twice, go
// through some rounds. Each round has a leader, and a partition of the nodes. All such scenarios are
// enumerated.

const (
	twinsValidators = 4
	twinsNodes      = twinsValidators + 1 // nodes 3 and 4 run the same validator
	twinsHealTime   = 2 * time.Second     // the partitions end, if the rounds are not over before
)

// TwinsRound is one round of a Twins scenario: its leader, and the group of each node.
// Messages of the round reach the own group only, except votes for nil, which end rounds.
type TwinsRound struct {
	Leader int
	Groups Sides
}

// TwinsCase is a Twins scenario.
type TwinsCase struct {
	Rounds []TwinsRound
	// RegroupBeforePrecommit: the groups of a round apply from the precommits of the round
	// before. This creates locks that only some nodes know.
	RegroupBeforePrecommit bool
}

func (c TwinsCase) String() string {
	out := fmt.Sprintf("twins: regroup before precommits: %v", c.RegroupBeforePrecommit)
	for _, r := range c.Rounds {
		out += fmt.Sprintf(", n%d leads %0*b", r.Leader, twinsNodes, r.Groups)
	}
	return out
}

func (c TwinsCase) scenario() *Scenario {
	s := faultFree(0, 2, twinsValidators, nil)
	s.ProposeTimeout, s.Delay, s.Sync = 100*time.Millisecond, Range{time.Millisecond, time.Millisecond}, Range{}
	s.DownNotice, s.MaxStall = noNotice, 20*time.Second
	s.Adversaries[twinsValidators-1] = Twin{}
	s.addTwins()
	for _, r := range c.Rounds {
		s.Leaders = append(s.Leaders, r.Leader)
	}
	s.Leaders = append(s.Leaders, 0, 1, 2, 3)
	return s
}

// Run runs the case. It returns how many of its rounds started: the others do not matter.
func (c TwinsCase) Run(out io.Writer) (r Result, started int) {
	s := c.scenario()
	s.DropMessage = func(w *Simulation, from, to int, message any) bool {
		height, round, ok := c.roundOf(message)
		if !ok || height != 1 || round >= len(c.Rounds) || c.isHealed(w) {
			return false
		}
		started = max(started, round+1)
		groups := c.Rounds[round].Groups
		return groups.has(from) != groups.has(to)
	}
	return Run(s, out), started
}

// roundOf returns the height of a message, and the round whose groups apply to it.
func (c TwinsCase) roundOf(message any) (height uint64, round int, ok bool) {
	switch m := message.(type) {
	case *types.Proposal:
		return m.Height, int(m.Round), true
	case *types.Vote:
		round = int(m.Round)
		if c.RegroupBeforePrecommit && m.Kind == types.Precommit {
			round++
		}
		return m.Height, round, !m.Block.IsZero()
	case consensus.RoundStatus:
		return m.Height, int(m.Round), true
	}
	return 0, 0, false
}

// isHealed reports whether the partitions are over: all honest nodes are past the rounds of
// the case, or it is twinsHealTime.
func (c TwinsCase) isHealed(w *Simulation) bool {
	if w.now >= twinsHealTime {
		return true
	}
	for _, n := range w.nodes {
		p, up := n.process.(*coreProcess)
		if n.adversary == nil && n.head == 0 && (!up || p.core.Status().Round < uint32(len(c.Rounds))) {
			return false
		}
	}
	return true
}

// twinsRounds returns all different rounds. The two groups are equivalent: the first one has at least
// half of the nodes.
func twinsRounds() (list []TwinsRound) {
	for leader := range twinsValidators {
		for groups := range Sides(1 << twinsNodes) {
			if 2*bits.OnesCount64(uint64(groups)) <= twinsNodes {
				list = append(list, TwinsRound{leader, groups})
			}
		}
	}
	return list
}

// explore calls run for this case and for those that continue it, up to a number of rounds in all. Run
// returns how many rounds started. A case is not continued if its last round did not start, because
// further rounds do not matter either.
func (c TwinsCase) explore(rounds int, run func(TwinsCase) (started int)) (isComplete bool) {
	if !c.isCanonical() {
		return true
	}
	if run(c) < len(c.Rounds) {
		return false
	}
	if len(c.Rounds) < rounds {
		for _, next := range twinsRounds() {
			longer := c
			longer.Rounds = append(slices.Clone(c.Rounds), next)
			if !longer.explore(rounds, run) {
				break // it would not start with another leader or other groups
			}
		}
	}
	return true
}

// isCanonical reports whether the case comes first among those that differ only in the order of
// equivalent nodes: the three validators that run once, and the two nodes of the other.
func (c TwinsCase) isCanonical() bool {
	roles := func(node int) (list []Sides) { // by round: the group, and whether the node leads
		for _, r := range c.Rounds {
			role := r.Groups >> node & 1
			if r.Leader == node {
				role += 2
			}
			list = append(list, role)
		}
		return list
	}
	groups := func(node int) (list []Sides) {
		for _, r := range c.Rounds {
			list = append(list, r.Groups>>node&1)
		}
		return list
	}
	return slices.Compare(roles(0), roles(1)) <= 0 && slices.Compare(roles(1), roles(2)) <= 0 && slices.Compare(groups(3), groups(4)) <= 0
}
