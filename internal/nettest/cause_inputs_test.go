package nettest

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// read logs the inputs of the expressions now.
func (f viewFixture) read() viewFixture {
	inputLog(f).observe(f.values())
	return f
}

// pools lets a second and a block pass for each size, and then reads it as the size of the largest pool.
func (f viewFixture) pools(sizes ...int) viewFixture {
	for _, size := range sizes {
		f.Nodes["alice"].Status.PoolSize = size
		f.advance(time.Second, 1).read()
	}
	return f
}

// event logs an event now.
func (f viewFixture) event(kind message.EventKind, node, account string) viewFixture {
	log := eventLog{view: f.view}
	log.add(v1alpha1.TestEvent{Kind: string(kind), Node: node, Account: account})
	return f
}

// result evaluates the expression of the current step.
func (f viewFixture) result() (r result, isAlways bool) {
	current, _ := f.step()
	return f.values().eval(cmp.Or(current.always, current.until)), current.always != nil
}

// cause explains that the expression of the current step is false.
func (f viewFixture) cause() string {
	r, isAlways := f.result()
	check := &v1alpha1.TestCheck{Name: checkUntil}
	if isAlways {
		check.Name = checkAlways
	}
	return explainer(f).explain(outcome{verdict: v1alpha1.VerdictFailed, check: check, failed: &r})
}

func causeMentions(text string) func(viewFixture) bool {
	return func(f viewFixture) bool { return strings.Contains(f.cause(), text) }
}

func TestCauseDescribesTheHistoryOfAnInput(t *testing.T) {
	const (
		calm    = `{until: "pool > 9"}`
		stop    = `{stop: [dave], until: "pool > 9"}`
		twoStop = `{stop: [dave]}, {name: later, stop: [carol], until: "pool > 9"}`
		changed = "pool changed from 0 to 4 at height 22"
	)

	viewCases[string]{
		{"never read", viewOf(calm), "no cause is known"},
		{"read once", viewOf(stop).pools(0), "pool was 0 from the start (stop: dave)"},
		{"constant", viewOf(calm).pools(0).advance(3*time.Second, 2), "pool stayed 0 for 3s and 2 blocks"},
		{"constant without blocks", viewOf(calm).pools(0).advance(time.Millisecond, 0), "pool stayed 0 for 1ms"},
		{"a constant counts from the step", viewOf(twoStop).pools(0, 0).next(), "pool stayed 0 for 20s and 10 blocks (stop: carol)"},

		{"a recent change", viewOf(calm).pools(0, 4).advance(time.Second-1, 1), changed},
		{"an older change", viewOf(stop).pools(0, 4, 4), changed + " (stop: dave), and then stayed for 1s and 1 block"},
		{
			"a change in an earlier step", viewOf(twoStop).pools(0, 4).next(),
			changed + ` (in step "a", stop: dave), and then stayed for 20s and 10 blocks (stop: carol)`,
		},
		{
			"a change counts from its own time", viewOf(twoStop).pools(0, 4, 4).next(),
			changed + ` (in step "a", stop: dave), and then stayed for 21s and 11 blocks (stop: carol)`,
		},
		{"two changes", viewOf(stop).pools(0, 4, 5), "pool changed 2 times since it was 0, last from 4 to 5 at height 23 (stop: dave)"},
		{
			"changes in two steps", viewOf(twoStop).pools(0, 4).next().pools(5),
			`pool changed 2 times since it was 0 (in step "a", stop: dave), last from 4 to 5 at height 33 (stop: carol)`,
		},
	}.expect(t, viewFixture.cause)
}

func TestCauseNamesTheTwoInputsThatChangedLast(t *testing.T) {
	const (
		until  = `{until: "equivocations > 9 || maxRound > 9 || pool > 9"}`
		always = `{always: "equivocations > 9 || maxRound > 9 || pool > 9"}`
	)
	round := func(f viewFixture) { f.span().MaxRound = 1 }

	viewCases[string]{
		{"none has changed", viewOf(always).pools(0, 0), "equivocations maxRound"},
		{"a changed one comes first", viewOf(until).pools(0, 1), "pool equivocations"},
		{"the newest change comes first", viewOf(until).pools(0).with(round).pools(0, 1), "pool maxRound"},
		{"only the last change breaks always", viewOf(always).pools(0).with(round).pools(0, 1), "pool"},
		{"two can change at once", viewOf(always).pools(0).with(round).pools(1), "maxRound pool"},
		{"a true operand is no cause", viewOf(`{until: "pool > 0 && maxRound > 0"}`).pools(0, 1), "maxRound"},
	}.expect(t, func(f viewFixture) string {
		var names []string
		for _, h := range explainer(f).decisiveInputs(f.result()) {
			names = append(names, h.Name)
		}
		return strings.Join(names, " ")
	})
}

func TestCauseNamesThePaceOnlyIfItLimitsAnInput(t *testing.T) {
	const pool = `{until: "pool > 9"}`
	const second = `{}, {name: later, until: "pool > 9"}`

	viewCases[bool]{
		{"a value that was set and reset", viewOf(pool).pools(0, 1, 0), false},
		{"a value that moves", viewOf(pool).pools(0, 1, 2, 3), true},
		{"a counter that moves", viewOf(`{until: "blocks > 99"}`).pools(0, 0), true},
		{"a counter that stands still", viewOf(`{until: "maxRound > 9"}`).pools(0, 0), false},
		{"one block proves nothing", viewOf(second).begin().pools(0), true},
		{"two blocks have left it alone", viewOf(second).begin().pools(0, 0), false},
		{"a halt outweighs the pace", viewOf(pool).pools(0, 1, 2, 3).down("carol", "dave"), false},
	}.expect(t, func(f viewFixture) bool {
		f.span().Missed = map[string]int64{"bob": 1}
		return causeMentions("turns were missed by bob")(f)
	})
}

func TestCausePrefersAFullBlockToThePace(t *testing.T) {
	f := viewOf(`{until: "pool == 0"}`).pools(1, 2, 3, 4).winners(v1alpha1.Winner{Height: 24, Validator: "alice", Records: 100})
	f.span().Missed = map[string]int64{"bob": 1}

	if got := f.cause(); !strings.Contains(got, "builder.maxRecords") || strings.Contains(got, "missed") {
		t.Error(got)
	}
}

func TestCauseOmitsWaitsIfAnEventBrokeAlways(t *testing.T) {
	changed := func(step string) viewFixture { return viewOf(step).warns("bob", "disk full").pools(0, 1) }

	viewCases[bool]{
		{"always, with an event", changed(`{always: "pool == 0"}`).event(message.EventJoin, "eve", ""), false},
		{"always, without one", changed(`{always: "pool == 0"}`), true},
		{"until, with an event", changed(`{until: "pool > 9"}`).event(message.EventJoin, "eve", ""), true},
	}.expect(t, causeMentions("disk full"))
}

func TestCauseNamesEarlierStepsOnlyIfTheyAffectAnInput(t *testing.T) {
	viewCases[bool]{
		{"the height was awaited", causeBacklog(`{until: "height > 99"}`).pools(0, 0, 0, 0), true},
		{"it was not awaited", causeBacklog(`{always: "height > 99"}`).pools(0, 0, 0, 0), false},
		{"the blocks of this step", causeBacklog(`{until: "blocks > 99"}`).pools(0, 0, 0, 0), false},
		{"a value that stands still", causeBacklog(`{until: "pool > 9"}`).pools(0, 0, 0, 0), false},
	}.expect(t, causeMentions(`step "a" had no block for 9s`))

	viewCases[bool]{
		{"a counter of the step", causeBacklog(`{until: "load.committed > 0"}`).p99(time.Minute).read(), true},
		{"a state of the network", causeBacklog(`{until: "pool > 9"}`).p99(time.Minute).read(), false},
	}.expect(t, causeMentions("left 6 transfers"))
}

// The input was last read at second 14, and had changed at second 15 and height 15. The current step began at second 20.
func TestCauseSelectsTheEventsOfAnInput(t *testing.T) {
	event := func(second, height int64, kind, node, account string) v1alpha1.TestEvent {
		return v1alpha1.TestEvent{Time: viewTime(time.Duration(second) * time.Second), Height: height, Kind: kind, Node: node, Account: account}
	}
	jail := event(3, 3, "jail", "dave", "")
	deposit := event(2, 2, "deposit", "dave", "dev0")
	type events = []v1alpha1.TestEvent

	for _, tt := range []struct {
		rule, subject string
		events        events
		want          int // how many of the newest events
	}{
		{"no subject: between the two reads", "", events{event(14, 1, "jail", "dave", ""), event(15, 15, "ban", "bob", "")}, 2},
		{"no subject: before them", "", events{event(13, 14, "jail", "dave", "")}, 0},
		{"no subject: after the change", "", events{event(16, 15, "jail", "dave", "")}, 0},

		{"a node: at any time", "dave", events{jail}, 1},
		{"a node: not those of another", "bob", events{jail, event(15, 15, "stopped", "dave", "")}, 0},
		{"at most three", "dave", events{deposit, jail, jail, jail}, 3},
		{"a restart in this step", "dave", events{event(20, 20, "started", "dave", "")}, 1},
		{"a restart in an earlier step", "dave", events{event(19, 19, "stopped", "dave", "")}, 0},
		{"a restart two blocks before the change", "dave", events{event(12, 13, "stopped", "dave", "")}, 1},
		{"a restart three blocks before it", "dave", events{event(12, 12, "stopped", "dave", "")}, 0},

		{"an account shares those of its pool", "dev0", events{deposit, jail}, 2},
		{"but not of other pools", "dev0", events{jail}, 0},
		{"nor of other accounts", "dev1", events{deposit, event(3, 3, "deposit", "dave", "dev1")}, 1},
	} {
		f := viewOf("{}, {}")
		f.status.Events = tt.events
		input := &v1alpha1.TestedInput{Time: viewTime(15 * time.Second), Height: 15, PreviousTime: new(viewTime(14 * time.Second))}

		got := explainer(f).eventsOf(inputHistory{input, tt.subject})
		if want := tt.events[len(tt.events)-tt.want:]; describeEvents(got) != describeEvents(want) {
			t.Errorf("%s: got %q, want %q", tt.rule, describeEvents(got), describeEvents(want))
		}
	}
}

func TestCauseDescribesTheSubjectOfAnInput(t *testing.T) {
	const heights = `{until: "heights.dave > 99"}`

	viewCases[string]{
		{"its stake", viewOf(heights).read().behind("bob", 2), "from the start; dave has 20 of 100 stake"},
		{"its lag", viewOf(heights).read().behind("dave", 2).down("bob", "carol"), "from the start; dave is 2 blocks behind"},
		{"its events", viewOf(heights).read().event(message.EventJoin, "dave", ""), "from the start; dave joined at height 20"},
		{"its jail term", viewOf(heights).staking().jailed("dave", 70).read(), "dave is jailed until height 70"},
	}.expectText(t, viewFixture.cause)
}

func TestCauseNamesTheTransferThatChangedABalance(t *testing.T) {
	key, _ := topology.DevKeyByName("dev1")
	dev1, stranger := types.KeyedAccount(key.Public()), types.KeyedAccount(types.PublicKey{1})
	changed := func(height uint64, r *types.Record, balance uint64) viewFixture {
		f := viewOf(`{until: "balance.dev1 > 9"}`)
		f.Ledger.Accounts = map[string]Account{"dev1": {}}
		f.read()

		account := Account{Balance: message.Balance{Balance: balance}}
		if height > 0 {
			account.LastRecord = &message.CommittedRecord{Height: height, Record: message.Item{Record: r}}
		}
		f.Ledger.Accounts["dev1"] = account
		return f.pools(0)
	}
	funding := &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: dev1, Amount: 5}
	payment := &types.Record{Type: types.Transfer, Sender: dev1, Receiver: stranger, Amount: 1}

	viewCases[string]{
		{"from the faucet", changed(11, funding, 5), "in block 11, a transfer of 5 tokens from the faucet to dev1"},
		{"to another account", changed(11, payment, 5), "1 token from dev1 to " + stranger.String()[:12] + "…"},
	}.expectText(t, viewFixture.cause)

	viewCases[bool]{
		{"the balance has not changed", changed(11, funding, 0), false},
		{"the transfer precedes the test", changed(10, funding, 5), false},
		{"the account has no record", changed(0, nil, 5), false},
		{"the record is of an unknown type", changed(11, nil, 5), false},
		{"the record is no transfer", changed(11, &types.Record{Type: types.Delegate}, 5), false},
	}.expect(t, causeMentions("the last record"))
}
