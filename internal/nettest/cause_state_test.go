package nettest

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

func (f viewFixture) delegates(delegations ...message.Delegation) viewFixture {
	f.Ledger.Accounts = map[string]Account{"dev0": {Delegations: delegations}}
	return f
}

func TestCauseNamesTheMostSevereWait(t *testing.T) {
	warned := func() viewFixture { return viewOf("").warns("bob", "disk full") }
	awaited := func(f viewFixture) { f.Staking.Awaited = []string{"eve"} }

	viewCases[string]{
		{"nothing", viewOf("").staking(), ""},
		{"a warning", warned().down("alice"), "bob reports: disk full"},
		{"not ready", viewOf("").reports("bob", func(s *message.Status) { s.NotReadyReason = "syncing" }), "reports: syncing"},
		{"a rule that fails", viewOf("").reports("bob", func(s *message.Status) { s.RuleError = "overflow" }), "reports: overflow"},
		{"a long warning is cut", viewOf("").warns("bob", "a\nb"+strings.Repeat("c", 200)), "a b" + strings.Repeat("c", 157) + "…"},
		{"a punished node is not quoted", warned().punished("bob", v1alpha1.ValidatorJailed), ""},
		{"a lag precedes a warning", warned().behind("dave", 1), "dave is 1 block behind, with 3 peers"},
		{"silence precedes a lag", warned().behind("dave", 1).votes(20, 20, 0, 20), "a precommit of carol"},
		{"a halt precedes all", warned().votes(20, 0, 20, 20).down("carol", "dave"), "no quorum"},
		{"new stakes", viewOf("").staking().with(awaited), "changes of stake wait for eve"},
	}.expectText(t, func(f viewFixture) string { return viewFacts(explainer(f).waitFacts()) })
}

func TestCauseNamesWhatTheTokensOfAnAccountWaitFor(t *testing.T) {
	unbonding := message.Delegation{Unbonding: []message.Unbonding{{Amount: 4, Due: 50}, {Amount: 9, Due: 60}}}

	viewCases[string]{
		{"nothing", viewOf("").staking().delegates(message.Delegation{Tokens: 5}), ""},
		{
			"the epoch", viewOf("").staking().delegates(message.Delegation{Pending: 5, Exiting: 2}),
			"a change of 7 tokens for dev0 waits for the end of the epoch, with block 40",
		},
		{"an unknown epoch", viewOf("").delegates(message.Delegation{Pending: 5}), ""},
		{"the first payout", viewOf("").staking().delegates(unbonding), "dev0 gets 4 tokens back at height 50"},
	}.expect(t, func(f viewFixture) string { return viewFacts(explainer(f).subjectFacts("dev0")) })
}

func TestCauseNamesTheStateOfAPool(t *testing.T) {
	pool := func(p message.StakingValidator) viewFixture {
		f := viewOf("").staking()
		p.Name, p.ConfiguredStake = "dave", 20
		f.Staking.Validators[3] = p
		return f
	}
	signed := func(blocks int64) viewFixture {
		f := viewOf("").staking()
		f.row("dave").Staking = v1alpha1.ValidatorStaking{SignedBlocks: blocks, CountedBlocks: 10}
		return f
	}

	viewCases[string]{
		{"all is slashed", pool(message.StakingValidator{Slashed: 20}), "the pool of dave is empty after slashes of 20 tokens"},
		{"a part is slashed", pool(message.StakingValidator{OwnStake: 5, DelegatedStake: 5, Slashed: 20}), ""},
		{"empty without a slash", pool(message.StakingValidator{}), ""},
		{"jailed", viewOf("").staking().jailed("dave", 70), "dave is jailed until height 70"},
		{"banned", viewOf("").staking().punished("dave", v1alpha1.ValidatorBanned), "banned for double signing: dave"},
		{"changes wait", pool(message.StakingValidator{PendingStake: 3, ExitingStake: 3}), "a change of 6 tokens for dave waits"},
		{"a missed block", signed(9), "dave has signed 9 of 10 counted blocks, and downtime.windowBlocks is 50"},
		{"no missed block", signed(10), ""},
		{"no jail", signed(9).with(func(f viewFixture) { f.Network.Spec.Staking.Downtime.MinSignedPercent = nil }), ""},
	}.expectText(t, func(f viewFixture) string { return viewFacts(explainer(f).subjectFacts("dave")) })
}

func TestCauseNamesTheSettingsBehindAnInput(t *testing.T) {
	const until = `until: "slashed.dave == 9"`
	read := func(steps string) viewFixture { return viewOf(steps).staking().read() }
	slash := func(f viewFixture) { f.chain().Slashed = map[string]int64{"dave": 1} }

	viewCases[bool]{
		{"during an outage", read("{stop: [dave], " + until + "}"), true},
		{"after an outage", read("{stop: [dave]}, {" + until + "}"), true},
		{"before an outage", read("{" + until + "}, {name: later, stop: [dave]}"), false},
		{"equivocation is no outage", read("{equivocate: [dave], " + until + "}"), false},
		{"nor is censorship", read("{censor: [dave], " + until + "}"), false},
		{"the value has changed", read("{stop: [dave], " + until + "}").with(slash).read(), false},
	}.expect(t, causeMentions("downtime burns nothing"))

	viewCases[bool]{
		{"the end of the term is awaited", read(`{until: "won.dave > 0"}`).jailed("dave", 70), true},
		{"nothing is awaited", read(`{always: "won.dave > 0"}`).jailed("dave", 70), false},
		{"the input is about another node", read(`{until: "won.bob > 0 || heights.dave == 0"}`).jailed("dave", 70), false},
	}.expect(t, causeMentions("jailBlocks"))
}

func TestCauseNamesWhatTheBlocksWaitedFor(t *testing.T) {
	const interval = "at the minBlockInterval of 1.6s"

	// 10 blocks and the wait for the next one take 22 seconds, so the mean is a quarter above the interval.
	paced := func(steps string) viewFixture {
		return viewOf(steps).minInterval(1600*time.Millisecond).advance(2*time.Second, 0)
	}
	lasted := func(d time.Duration) func(viewFixture) { return func(f viewFixture) { f.span().Duration.Duration = d } }
	missed := func(f viewFixture) { f.span().Missed = map[string]int64{"dave": 1, "bob": 2} }

	viewCases[string]{
		{"missed turns", paced("").with(missed), "turns were missed by bob, dave"},
		{"rounds", paced("").with(func(f viewFixture) { f.span().MaxRound = 1 }), "a height took 2 rounds, and proposeTimeout is 1s"},
		{"the interval", paced(""), interval},
		{"a longer mean", paced("").with(lasted(23 * time.Second)), ""},
		{"a longer pause", paced("").advance(time.Millisecond, 0).with(lasted(20 * time.Second)), ""},
		{"a fault may outweigh the interval", paced("{stop: [dave]}"), ""},
		{"no time has passed", paced("").with(lasted(0)), ""},
		{"a pause of idle validators", viewOf("").paused(0, time.Second), "the builder rule of alice"},
		{"no pause", viewOf("").paused(0, time.Second-1), ""},
	}.expectText(t, func(f viewFixture) string { return explainer(f).pace(f.span()) })
}

func TestCauseNamesAPauseOfMoreThanTwiceTheCurrentOne(t *testing.T) {
	pauses := func(earlier, current time.Duration) viewFixture {
		return viewOf("{}, {}, {}").paused(1, earlier).paused(2, current)
	}

	viewCases[string]{
		{"twice as long", pauses(6*time.Second, 3*time.Second), ""},
		{"longer", pauses(7*time.Second, 3*time.Second), `step "b" had no block for 7s`},
		{"two seconds are too short to matter", pauses(2*time.Second, 0), ""},
	}.expectText(t, func(f viewFixture) string { return explainer(f).earlierPause() })
}

func TestCauseNamesAFullBlockThatLeftRecords(t *testing.T) {
	block := func(records int64, pool int) viewFixture {
		f := viewOf("").allReport(func(s *message.Status) { s.PoolSize = 3 })
		f.Nodes["bob"].Status.PoolSize = pool
		return f.winners(
			v1alpha1.Winner{Height: 19, Validator: "alice", Records: 100},
			v1alpha1.Winner{Height: 20, Validator: "bob", Records: records},
		)
	}

	viewCases[string]{
		{"full", block(100, 1), "block 20 has reached the builder.maxRecords of 100, and bob has 1 record in its pool"},
		{"room for one more", block(99, 1), ""},
		{"nothing is left", block(100, 0), ""},
		{"the winner is down", block(100, 1).down("bob"), ""},
		{"no block", viewOf(""), ""},
	}.expectText(t, func(f viewFixture) string { return explainer(f).fullBlock() })
}
