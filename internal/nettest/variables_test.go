package nettest

import (
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

func (f viewFixture) exited() viewFixture {
	f.hasExit = true
	return f
}

// latency gives a step a load with committed transfers, and a p99 of twice its median.
func (f viewFixture) latency(step int, p50 time.Duration, committed int64) viewFixture {
	load := v1alpha1.TestLoadStatus{Sent: 9, Committed: committed, Rejected: 2}
	load.P50.Duration = p50
	load.P99.Duration = 2 * p50
	return f.measured(step, load)
}

func TestVariablesHaveTheValuesOfTheManual(t *testing.T) {
	f := viewOf(`{}, {until: "balance.dev1 < balance.dev0"}`).staking().jailed("bob", 70).punished("carol", v1alpha1.ValidatorBanned)
	f.latency(0, time.Second, 1).latency(1, 3*time.Second, 5).paused(1, 4*time.Second).behind("dave", 6).down("dave")
	f.delegates(
		message.Delegation{Tokens: 5, Pending: 100, Unbonding: []message.Unbonding{{Amount: 1}, {Amount: 2}}},
		message.Delegation{Tokens: 6, Unbonding: []message.Unbonding{{Amount: 4}}},
	)
	account := f.Ledger.Accounts["dev0"]
	account.Balance.Balance = math.MaxUint64
	f.Ledger.Accounts["dev0"] = account

	f.span().MaxRound = 2
	f.span().Won = map[string]int64{"alice": 7}
	f.span().Missed = map[string]int64{"dave": 3}
	f.chain().Slashed = map[string]int64{"carol": 4}
	f.chain().Rewards = map[string]int64{"alice": 8}
	f.chain().Burned = 9
	f.status.Network.Equivocations = 1
	f.row("dave").Restarts = 2
	f.row("dave").Height = 24
	f.row("alice").Staking.OwnStake = 12
	f.reports("alice", func(s *message.Status) { s.PoolSize = 6 })
	f.reports("bob", func(s *message.Status) { s.PoolSize, s.PoolQueued = 4, 3 })

	for _, condition := range []string{
		"height == 30 && blocks == 10 && maxRound == 2 && maxBlockTime == duration('4s')",
		"won.alice == 7 && won.dave == 0 && missed.dave == 3 && stake.bob == 27",
		"onlineStake == 0.8 && heights.dave == 24 && lag == 6 && restarts.dave == 2 && pool == 7 && equivocations == 1",
		"load.sent == 9 && load.committed == 5 && load.rejected == 2",
		"load.p50 == duration('3s') && load.p99 == duration('6s') && load.slowdown == 3.0",
		"jailed.bob && !jailed.carol && banned.carol && !banned.bob && burned == 9 && slashed.carol == 4",
		"rewards.alice == 8 && ownStake.alice == 12",
		"balance.dev0 == 9223372036854775807 && delegated.dev0 == 11 && unbonding.dev0 == 7",
	} {
		if r := f.values().eval(viewExpression(condition)); !r.isTrue {
			t.Errorf("%s is not true: %s; %s", condition, r.values(), r.missing)
		}
	}
}

func TestVariablesAreMissingRatherThanOutdated(t *testing.T) {
	const counters = "blockTime blocks failedRounds height maxBlockTime maxRound missed "
	edited := func(steps string) viewFixture { return viewOf(steps).requested().edited() }
	const edit = "{apply: {image: x}, stop: [dave]}"

	for _, tt := range []struct {
		rule      string
		fixture   viewFixture
		hasEvents bool
		want      string
	}{
		{"between polls", viewOf("").staking(), false, counters + "won wonByEntry"},
		{"with events", viewOf(""), true, "blockTime blocks failedRounds height largestStake maxBlockTime maxRound missed stake won wonByEntry"},
		{"with staking", viewOf("").staking().requested(), true, "banned burned height jailed largestStake slashed stake"},
		{"at an exit", viewOf("").exited(), false, counters + "onlineStake won wonByEntry"},
		{"before the start of the step", viewOf("").requested().exited(), false, "height"},

		{"an early edit restarts a node", edited(edit).down("dave").exited(), false, "height onlineStake"},
		{"it has restarted none", edited(edit).down("dave"), false, "height"},
		{"the stop is still to come", edited(edit).exited(), false, "height"},
		{"the previous stop has not ended", edited("{stop: [bob]}, "+edit).down("bob", "dave").exited(), false, "height"},
		{"it has ended", edited("{stop: [bob]}, " + edit).down("dave").exited(), false, "height onlineStake"},
		{"the stop waits for a return", edited("{stop: [bob]}, " + edit).guarded().exited(), false, "height"},
	} {
		known := variables{view: tt.fixture.view, hasEvents: tt.hasEvents}.of(tt.fixture.span(), false).known

		if got := strings.Join(slices.Sorted(maps.Keys(known)), " "); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.rule, got, tt.want)
		}
	}
}

func TestVariablesAreUnknownWithoutTheirSource(t *testing.T) {
	draws := func(n int64) func(viewFixture) {
		return func(f viewFixture) { f.Network.Status.Fairness = &v1alpha1.Fairness{Draws: n} }
	}

	viewCases[string]{
		{"a draw", viewOf(`{until: fair}`).with(draws(1)), ""},
		{"no draw", viewOf(`{until: fair}`).with(draws(0)), "fair is not known"},
		{"no response", viewOf(`{until: "pool > 0"}`).down("alice", "bob", "carol", "dave"), "pool is not known"},
		{"no staking", viewOf(`{until: "rewards.bob > 0"}`), "rewards.bob is not known"},
		{"an account", viewOf(`{until: "balance.dev0 > 0"}`).delegates(), ""},
		{"another account", viewOf(`{until: "balance.dev1 > 0"}`).delegates(), "balance.dev1 is not known"},
		{"an old account", viewOf(`{until: "balance.dev0 > 0"}`).delegates().stateAt(19), "balance.dev0 is not known"},
		{"no load", viewOf(`{until: "load.sent > 0"}`), "load.sent is not known"},
		{
			"no earlier commit", viewOf(`{}, {until: "load.slowdown > 1.0"}`).latency(0, time.Second, 0).latency(1, time.Second, 1),
			"load.slowdown is not known",
		},
	}.expectText(t, func(f viewFixture) string {
		r, _ := f.result()
		return r.missing
	})
}
