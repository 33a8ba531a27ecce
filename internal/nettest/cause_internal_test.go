package nettest

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

func (f viewFixture) warns(name, text string) viewFixture {
	f.Nodes[name].Status.Warning = text
	return f
}

// paused sets the longest time without a block in a step.
func (f viewFixture) paused(step int, d time.Duration) viewFixture {
	f.status.Steps[step].MaxBlockTime.Duration = d
	return f
}

func (f viewFixture) measured(step int, load v1alpha1.TestLoadStatus) viewFixture {
	f.status.Steps[step].Load = &load
	return f
}

func (f viewFixture) p99(d time.Duration) viewFixture {
	var load v1alpha1.TestLoadStatus
	load.P99.Duration = d
	return f.measured(len(f.status.Steps)-1, load)
}

func TestCauseOfABuiltInCheck(t *testing.T) {
	const noQuorum = "no quorum: 57 of 100 stake is connected, 67 is needed"
	halted := func() viewFixture { return viewOf("{disconnect: [carol, dave]}").behind("dave", 2) }
	slow := func() viewFixture { return viewOf("").behind("dave", 2).warns("bob", "disk full") }
	crashed := viewOf("").down("dave").with(func(f viewFixture) { f.violate(f.check("", checkExits), "dave crashed") })

	for _, tt := range []struct {
		rule, check string
		verdict     v1alpha1.Verdict
		fixture     viewFixture
		want        string
	}{
		{"an invariant explains itself", checkAgreement, "Failed", slow(), "the evidence"},
		{"so does a check without other facts", checkRecovery, "Failed", viewOf(""), "the evidence"},
		{"an error names a halt", checkRecovery, "Error", halted(), noQuorum},
		{"an error names nothing else", checkRecovery, "Error", slow(), ""},
		{"recovery names a halt first", checkRecovery, "Failed", halted(), noQuorum},
		{"recovery", checkRecovery, "Failed", slow(), "dave is 2 blocks behind, with 3 peers; bob reports: disk full"},
		{"a wipe", "wipe", "Failed", slow(), "dave is 2 blocks behind, with 3 peers; bob reports: disk full"},
		{"a jail term", checkRecovery, "Failed", viewOf("").staking().jailed("dave", 70), "dave is jailed until height 70"},
		{"liveness", checkLiveness, "Failed", halted(), noQuorum},
		{"transfers", checkTransfers, "Failed", halted(), noQuorum},
		{"an edit", checkApply, "Failed", halted(), noQuorum},

		{"a crash comes first", checkAgreement, "Failed", crashed, "dave crashed; the evidence"},
		{"so does a lost node", checkAgreement, "Failed", viewOf("").down("dave"), "dave does not respond; the evidence"},
		{"a stopped node is not lost", checkAgreement, "Failed", viewOf("{stop: [dave]}").down("dave"), "the evidence"},
		{"nor is one in a rollout", checkAgreement, "Failed", viewOf("{apply: {image: x}}").edited().down("dave"), "the evidence"},
		{"a fact appears once", checkRecovery, "Failed", viewOf("").down("dave").behind("dave", 1), "dave does not respond"},
	} {
		o := outcome{verdict: tt.verdict, check: &v1alpha1.TestCheck{Name: tt.check, Evidence: "the evidence"}}
		if got := explainer(tt.fixture).explain(o); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.rule, got, tt.want)
		}
	}
}

func TestCauseNamesAMissingQuorum(t *testing.T) {
	abstains := func(s *message.Status) { s.Voting = false }
	silent := func() viewFixture { return viewOf("").reports("carol", abstains).reports("dave", abstains) }
	faults := func(withhold *message.FaultEffect) func(viewFixture) {
		return func(f viewFixture) {
			f.Nodes["alice"] = Node{Faults: &message.FaultStatus{Misbehavior: message.Misbehavior{Withhold: withhold}}}
		}
	}

	viewCases[string]{
		{"67 are connected", viewOf("").down("carol", "dave").stakes(40, 27, 13, 20), ""},
		{"66 are connected", viewOf("").down("carol", "dave").stakes(39, 27, 14, 20), "no quorum: 66 of 100 stake is connected, 67 is"},
		{"cut links may carry votes", viewOf("{cut: [{from: [carol, dave]}]}"), "only 57 of 100 stake is connected in both directions"},
		{"67 vote", silent().stakes(40, 27, 13, 20), ""},
		{"66 vote", silent().stakes(39, 27, 14, 20), "66 of 100 stake votes, 67 is needed, and no votes come from carol, dave"},
		{"withheld votes", viewOf("").down("dave").with(faults(&message.FaultEffect{})), "50 of 100 stake votes"},
		{"other faults", viewOf("").down("dave").with(faults(nil)), ""},
	}.expectText(t, func(f viewFixture) string { return explainer(f).halt() })
}

func TestCauseNamesTheRuleOfIdleValidators(t *testing.T) {
	const waits = `no validator has proposed a block for 3s: the builder rule of alice is "pool.size >= 3", with 2 records in its pool`
	pool := func(s *message.Status) { s.BuilderRule, s.PoolSize = "pool.size >= 3", 2 }
	idle := func(d time.Duration) viewFixture { return viewOf("").allReport(pool).advance(d, 0) }
	proposing := func(n *v1alpha1.TestedNode) { n.Step = "propose" }
	holds := func(isTrue bool) func(*message.Status) { return func(s *message.Status) { s.RuleHolds = &isTrue } }

	viewCases[string]{
		{"less than a second is no pause", idle(time.Second - 1), ""},
		{"a second is one", idle(time.Second), "for 1s"},
		{"the longest pause of the step", idle(3*time.Second).paused(0, 3*time.Second), waits},
		{"another pause was longer", idle(3*time.Second).paused(0, 4*time.Second), ""},
		{"a validator is busy", idle(3*time.Second).lists("dave", proposing), ""},
		{"a full node is busy", idle(3*time.Second).stakes(30, 27, 43, 0).lists("dave", proposing), waits},
		{"a validator is down", idle(3 * time.Second).down("dave"), waits},
		{"a rule is true", idle(3*time.Second).reports("bob", holds(true)), ""},
		{"a rule is false", idle(3*time.Second).reports("bob", holds(false)), waits},
		{"a rule fails", idle(time.Second).reports("alice", func(s *message.Status) { s.RuleError = "overflow" }), "at alice, overflow"},
	}.expectText(t, func(f viewFixture) string { return explainer(f).halt() })
}

// causeBacklog has a first step that left more transfers waiting than it committed. The second has lasted 20 seconds.
func causeBacklog(second string) viewFixture {
	return viewOf("{}, "+second).measured(0, v1alpha1.TestLoadStatus{Waiting: 6, Committed: 5}).paused(0, 9*time.Second)
}

func TestCauseBlamesAnEarlierStepForALatencyThatExceedsThisOne(t *testing.T) {
	const backlog = `step "a" left 6 transfers of the test's own load waiting, and had no block for 9s`

	viewCases[string]{
		{"older than the step", causeBacklog("{}").p99(20*time.Second + 1), backlog},
		{"as old as the step", causeBacklog("{}").p99(20 * time.Second), ""},
		{"no latency", causeBacklog("{}"), ""},
		{"no earlier step", viewOf("").p99(time.Minute), ""},
		{"no earlier load", viewOf("{}, {}").p99(time.Minute), ""},
		{"half was committed", viewOf("{}, {}").measured(0, v1alpha1.TestLoadStatus{Waiting: 5, Committed: 5}).p99(time.Minute), ""},
	}.expectText(t, func(f viewFixture) string { return explainer(f).backlog() })
}

func TestCauseNamesTheOrdersAtATime(t *testing.T) {
	const stops = "{stop: [dave]}, {stop: [carol], censor: [bob]}"
	rollout := func() viewFixture { return viewOf("{apply: {image: x}}, {name: later}").edited().next() }

	for _, tt := range []struct {
		rule    string
		fixture viewFixture
		at      time.Duration
		want    string
	}{
		{"no orders", viewOf(""), 5 * time.Second, ""},
		{"the start of the test", viewOf(stops), 0, ` (in step "a", stop: dave)`},
		{"the observation that ends a step", viewOf(stops), 20 * time.Second, ` (in step "a", stop: dave)`},
		{"just after it", viewOf(stops), 20*time.Second + 1, " (stop: carol, censor: bob)"},
		{"a step that begins now", viewOf("{}, {name: later, stop: [bob]}").begin(), 20 * time.Second, " (stop: bob)"},
		{"an edit that is not applied", viewOf("{apply: {image: x}}"), 20 * time.Second, ""},
		{"an edit", viewOf("{apply: {image: x}}").edited(), 20 * time.Second, ` (apply: {"image":"x"})`},
		{"a rollout that lasts", rollout(), 40 * time.Second, ` (during the rollout of step "a")`},
		{"a rollout is known only for now", rollout(), 30 * time.Second, ""},
	} {
		if got := explainer(tt.fixture).describeOrders(viewTime(tt.at).Time); got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.rule, got, tt.want)
		}
	}
}
