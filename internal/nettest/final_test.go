package nettest

import (
	"cmp"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

// finalFixture has a final check that begins now, at height 20.
func finalFixture() viewFixture { return viewOf("").begin() }

// finalAfterEdit has one that begins during a rollout.
func finalAfterEdit() viewFixture { return viewOf("{apply: {image: x}}").disposable().edited().begin() }

// evaluateFinal returns the outcome of the final check, or what it waits for.
func (f viewFixture) evaluateFinal() string {
	o := finalCheck(f).evaluate(f.span())
	return cmp.Or(viewOutcome(o), "waits: "+f.waitMessage)
}

func (f viewFixture) rolledOut() viewFixture {
	f.record(f.check("a", checkApply), v1alpha1.CheckHeld, "done")
	return f
}

func TestFinalCheckWaitsAMinuteForRecovery(t *testing.T) {
	const slowRule = "idle >= duration('60s')"
	lost := func() viewFixture { return finalFixture().down("dave") }

	viewCases[string]{
		{"a new block", finalFixture().advance(time.Second, 1), "Passed"},
		{"no block yet", finalFixture().advance(time.Minute-1, 0), "waits: block 21 is due"},
		{"no block", finalFixture().advance(time.Minute, 0), "Failed liveness: the network did not recover within 1m0s: block 21"},
		{"that is a timeout", finalFixture().advance(time.Minute, 0), "(timeout)"},
		{"recovery comes before liveness", lost().advance(time.Minute, 0), "Failed recovery"},
		{"the first node is named", lost().down("bob"), "waits: bob does not respond"},
		{"a prompt rule adds no time", lost().rule("idle >= duration('30s')").advance(time.Minute, 0), "within 1m0s"},
		{"a slow rule adds two blocks", lost().rule(slowRule).advance(3*time.Minute-1, 0), "waits: dave"},
		{"but not beyond that", lost().rule(slowRule).advance(3*time.Minute, 0), "within 3m0s"},
		{"a rule that is not due adds none", lost().rule("false").minInterval(time.Hour).advance(time.Minute, 0), "Failed recovery"},

		{"a rule that always fails", finalFixture().rule("1 / (height - 21) > 0"), "Failed liveness: no block can follow"},
		{"a rule that may never be true", finalFixture().rule("false"), "Error liveness: the chain may never commit"},
		{"unknown pools", finalFixture().staking().with(func(f viewFixture) { f.Staking = nil }), "waits: no node has reported"},
		{"a jailed validator", finalFixture().staking().jailed("dave", 15), "dave has not returned from jail, which it can from height 15"},
		{"and a node that lags", finalFixture().staking().jailed("dave", 15).behind("bob", 1), "dave has not returned from jail"},
	}.expectText(t, viewFixture.evaluateFinal)
}

func TestFinalCheckCountsFromTheEndOfARollout(t *testing.T) {
	late := func() viewFixture { return finalAfterEdit().advance(30*time.Second, 5).rolledOut() }

	viewCases[string]{
		{"it waits for the rollout", finalAfterEdit().advance(time.Minute-1, 5), "waits: a pod is old"},
		{"for a minute", finalAfterEdit().advance(time.Minute, 5), "Failed apply: the network did not match its new spec within 1m0s"},
		{"a block must follow the rollout", late().advance(time.Minute-1, 0), "waits: block 26 is due"},
		{"within a minute", late().advance(time.Minute, 0), "Failed liveness"},
		{"it has followed", late().advance(time.Second, 1), "Passed"},
		{"an earlier rollout does not count", viewOf("{apply: {image: x}}").edited().rolledOut().advance(1, 1).begin(), "block 22 is due"},
	}.expectText(t, viewFixture.evaluateFinal)
}

func TestFinalCheckWaitsForACommand(t *testing.T) {
	running := func() viewFixture { return finalFixture().with(func(f viewFixture) { f.Command = CommandRunning }) }
	evaluated := func(f viewFixture) { f.evaluateFinal() }
	oldRecord := func(s *message.Status) { s.PoolSize, s.PoolOldest = 1, 1 }
	isSettled := func(f viewFixture) bool {
		f.evaluateFinal()
		return HasAwaitedCommand(f.status)
	}
	stuck := func() viewFixture {
		return finalFixture().rule("idle >= duration('60s')").commandExited(20).allReport(oldRecord)
	}

	viewCases[string]{
		{"it runs", running().advance(time.Hour, 1), "waits: the final check waits for the command"},
		{"a later outage gets its whole limit", running().advance(time.Hour, 1).with(evaluated).down("dave"), "waits: dave"},
		{"a block must follow its exit", finalFixture().advance(time.Second, 5).commandExited(25), "block 26 is due"},
	}.expectText(t, viewFixture.evaluateFinal)

	viewCases[bool]{
		{"its records get a minute and two slow blocks", stuck().advance(3*time.Minute-1, 1), false},
		{"but not beyond that", stuck().advance(3*time.Minute, 1), true},
	}.expect(t, isSettled)
}

func TestFinalCheckBlamesTheRuleForTransfersThatMakeNoBlock(t *testing.T) {
	pending := func(rule string) viewFixture {
		f := finalFixture().rule(rule).rate(10).advance(time.Minute, 0)
		f.Load = &Load{Pending: 2}
		return f
	}
	busy := func(n *v1alpha1.TestedNode) { n.Step = "prevote" }

	viewCases[string]{
		{"the load cannot meet the rule", pending("pool.size > 5000"), "Error transfers"},
		{"it can", pending("pool.size > 0"), "Failed transfers"},
		{"the validators are not idle", pending("pool.size > 5000").lists("bob", busy), "Failed transfers"},
		{"recovery comes first", pending("pool.size > 5000").down("dave"), "Failed recovery"},
	}.expectText(t, viewFixture.evaluateFinal)
}

func TestFinalCheckOfAnIdleChainRequiresAnIdleQuorum(t *testing.T) {
	idle := func() viewFixture { return finalFixture().rule("pool.size > 0") }
	isolated := func(s *message.Status) { s.OnlineStake = 66 }
	busy := func(n *v1alpha1.TestedNode) { n.Step, n.Round = "prevote", 3 }

	viewCases[string]{
		{"all are idle", idle(), "Held: a quorum is connected and idle"},
		{"a quorum is idle", idle().down("alice"), "Held"},
		{"no quorum", idle().down("alice", "bob"), "Unknown: no quorum"},
		{"a validator lacks peers", idle().reports("bob", isolated), "Unknown: bob is not connected to a quorum"},
		{"a validator is stuck", idle().lists("bob", busy), "Unknown: bob is still in round 3 of height 21"},
		{"a full node does not matter", idle().stakes(57, 0).reports("bob", isolated), "Held"},
		{"a block is enough", idle().lists("bob", busy).advance(time.Second, 1), "Held: block 21 was committed"},
	}.expectText(t, func(f viewFixture) string {
		f.evaluateFinal()
		c := f.check("", checkLiveness)
		return string(c.Result) + ": " + c.Evidence
	})
}

func TestFinalCheckWaitsUpToTenMinutesForATerm(t *testing.T) {
	jailed := func(until int64) viewFixture { return finalFixture().staking().jailed("dave", until) }
	edited := func(height int64) viewFixture {
		return finalAfterEdit().staking().with(func(f viewFixture) { f.status.Network.StakeHeight = height })
	}
	released := func(n *v1alpha1.TestedNode) { n.Staking.JailedUntil = 900 }

	// Ten blocks in 100 seconds are 60 blocks in ten minutes, up to height 80.
	viewCases[string]{
		{"a term within ten minutes", jailed(81).advance(100*time.Second, 10), "waits: dave has not returned"},
		{"a longer term", jailed(82).advance(100*time.Second, 10), "Error recovery: dave can return from jail after height 81"},
		{"nine blocks do not show the pace", jailed(900).advance(100*time.Second, 9), "waits"},
		{"the longest term counts", jailed(40).jailed("bob", 82).advance(100*time.Second, 10), "bob can return"},
		{"an earlier term does not", finalFixture().lists("bob", released).advance(100*time.Second, 10), "Passed"},
		{"the chain halts during the term", jailed(81).advance(time.Minute, 5).advance(time.Minute, 0), "Failed recovery"},
		{"the last block of the term", jailed(27).advance(time.Minute, 5), "waits"},
		{"the term is over", jailed(26).advance(time.Minute, 5), "Failed recovery"},

		{"an epoch within ten minutes", edited(80).advance(100*time.Second, 10), "waits: a pod is old"},
		{"a longer epoch", edited(81).advance(100*time.Second, 10), "Error apply: the edited stakes count after height 81"},
		{"a term that ends with the epoch", edited(81).jailed("dave", 82).advance(100*time.Second, 10), "Error apply"},
		{"a term that ends after it", edited(81).jailed("dave", 83).advance(100*time.Second, 10), "Error recovery"},
		{"the edit is rolled out", edited(900).rolledOut().advance(100*time.Second, 10), "Passed"},
	}.expectText(t, viewFixture.evaluateFinal)
}

func TestFinalCheckReportsPenalties(t *testing.T) {
	const healthy = "4 of 4 nodes are online and have caught up; peers have received new votes of all validators"
	voted := func() viewFixture { return finalFixture().staking().advance(time.Second, 1).votes(21, 21, 21, 21) }

	viewCases[string]{
		{"none", voted(), healthy},
		{"a ban", voted().punished("dave", v1alpha1.ValidatorBanned), healthy + "; banned for double signing: dave"},
	}.expect(t, func(f viewFixture) string {
		f.evaluateFinal()
		return f.check("", checkRecovery).Evidence
	})
}

func TestFinalCheckPassesNoUndecidedCheck(t *testing.T) {
	passed := func(steps string) viewFixture {
		return viewOf(steps).next().with(func(f viewFixture) { f.evaluateFinal() })
	}

	viewCases[string]{
		{"all have held", passed(""), ""},
		{"one is unknown", passed("{stop: [dave]}"), "Error stop: the check stop was not decided"},
	}.expect(t, func(f viewFixture) string { return viewOutcome(finalCheck(f).findUndecided()) })
}
