package sim

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/engine/duties"
	"github.com/posnet/posnet/node/types"
)

// paceChecker checks that outsiders cost the core no more than the rounds in which they propose. It compares sums,
// because a single height can take longer: a node may have to fetch a vote that an outsider has sent only to others.
type paceChecker struct {
	w *Simulation

	parentAt  time.Duration // when the newest block was committed first
	startedAt time.Duration // when a member of the core first signed at the next height; 0: not yet

	ofCore, ofOutsiders timeBudget // of the heights without and with a round of an outsider
}

// timeBudget is the time that some heights have taken, and the time that they may take.
type timeBudget struct {
	heights       int
	used, allowed time.Duration
}

const (
	// messagesPerRound is the number of message delays in a round: the end of the previous one, the announcement, the
	// proposal, two to fetch its records, and two votes.
	messagesPerRound = 7
	// localDelays is what a node adds to a round: with up to 25 validators, it batches votes for 100 ms.
	localDelays = 100 * time.Millisecond
	// paceTolerance covers a few slow heights in a short run, in addition to one propose timeout.
	paceTolerance = 3 * time.Second
)

// observeSigned notes a message that a member of the core has signed.
func (c *paceChecker) observeSigned(m types.SignedMessage) {
	if height, _, _ := m.Signed(); c.startedAt == 0 && height == c.w.reference.height()+1 {
		c.startedAt = c.w.now
	}
}

// addBlock adds the newest block, given the proposers of its rounds.
func (c *paceChecker) addBlock(proposers []types.PublicKey, counts bool) {
	w := c.w

	// An idle chain begins a height when there is a record.
	begin := c.parentAt + w.Interval
	if w.Engines.rule != alwaysBuild {
		begin = max(begin, c.startedAt)
	}
	c.parentAt = w.now
	c.startedAt = 0

	if !counts {
		return
	}

	budget := &c.ofCore
	if slices.ContainsFunc(proposers, func(key types.PublicKey) bool { return !w.isCoreKey(key) }) {
		budget = &c.ofOutsiders
	}

	budget.heights++
	budget.used += max(0, w.now-begin)
	budget.allowed += c.allowance(proposers)

	if budget.used > budget.allowed+paceTolerance+w.ProposeTimeout {
		w.failRule(timeoutRule, "outsiders slow the chain: %d heights took %v instead of at most %v, with rounds of outsiders: %v%s",
			budget.heights, budget.used, budget.allowed, budget == &c.ofOutsiders, w.nodeStates())
	}
}

// allowance returns the time for rounds with these proposers. That of an outsider may last for all three timeouts,
// which then grow by a quarter. With staking, the propose timeout begins when the proposer has stopped waiting.
func (c *paceChecker) allowance(proposers []types.PublicKey) (sum time.Duration) {
	w := c.w
	timeouts := w.ProposeTimeout * 5 / 3

	if w.pools() != nil && !w.isCoreKey(proposers[0]) {
		sum += max(duties.MaxWait, w.ProposeTimeout)
	}

	for _, key := range proposers {
		sum += messagesPerRound*(w.Delay.To+2*w.Engines.farDelay) + localDelays

		if !w.isCoreKey(key) {
			sum += timeouts
			timeouts += w.ProposeTimeout * 5 / 3 / 4
		}
	}

	return sum
}
