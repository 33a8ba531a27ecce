package nettest

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

func (f viewFixture) host(overload string) viewFixture {
	f.Host = &Host{Overload: overload}
	return f
}

func (f viewFixture) extended(d time.Duration) viewFixture {
	f.span().Extension.Duration = d
	return f
}

func TestPaceExtendsAStepWhileAllNodesAdvance(t *testing.T) {
	const until = `{until: "false"}`

	// The step has made 10 blocks in 20 seconds, and has a limit of one minute.
	slow := func(step string) viewFixture { return viewOf(step).host("").minInterval(time.Second) }
	advanced := func(f viewFixture) { f.Nodes["alice"].Status.Height++ }
	lags := func(n *v1alpha1.TestedNode) { n.Height-- }
	stuck := func(f viewFixture) { f.lists("dave", lags).Nodes["dave"].Status.Height-- }

	viewCases[time.Duration]{
		{"a node has a new block", slow(until).with(advanced), 20 * time.Second},
		{"none has", slow(until), 0},
		{"a probe waits, too", slow("{probe: dave}").with(advanced), 20 * time.Second},
		{"a step with a fixed duration", slow("").with(advanced), 0},
		{"a step that has not started", slow(until).requested().with(advanced), 0},
		{"a test of speed", viewOf(until).minInterval(time.Second).with(advanced), 0},
		{"a fast host would make more blocks", slow(until).minInterval(6*time.Second - 1).with(advanced), 20 * time.Second},
		{"it would make as many", slow(until).minInterval(6 * time.Second).with(advanced), 0},
		{"its pace is unknown", viewOf(until).host("").with(advanced), 0},
		{"at most five minutes", slow(until).advance(time.Hour, 0).with(advanced), 5 * time.Minute},
		{"a longer extension stays", slow(until).extended(time.Hour).with(advanced), time.Hour},

		{"a node is stuck", slow(until).with(stuck).with(advanced), 0},
		{"a node catches up", slow(until).lists("dave", lags), 20 * time.Second},
		{"it is cut off", slow(`{disconnect: [dave], until: "false"}`).with(stuck).with(advanced), 20 * time.Second},
		{"it is stopped", slow(`{stop: [carol, dave], until: "false"}`).with(stuck).down("carol", "dave").with(advanced), 20 * time.Second},
	}.expect(t, func(f viewFixture) time.Duration {
		paceWatch(f).observe()
		return f.span().Extension.Duration
	})
}

func TestPaceExcusesOnlyTimeouts(t *testing.T) {
	const tooSlow = "Error liveness: the host is too slow for this test: "

	viewCases[string]{
		{"a test of speed", viewOf("").extended(time.Hour), "Failed liveness: late"},
		{"a fast host", viewOf("").host("").extended(5*time.Minute - 1), "Failed liveness: late"},
		{"five minutes of progress", viewOf("").host("").extended(5 * time.Minute), tooSlow + "the step has made only 10 blocks in 5m0s"},
		{"an overload", viewOf("").host("busy").extended(5 * time.Minute), tooSlow + "busy; run it again with less load (late)"},
	}.expectText(t, func(f viewFixture) string {
		return viewOutcome(paceWatch(f).excuse(f.timeOut(f.check("", checkLiveness), "late")))
	})

	f := viewOf("").host("busy")
	if o := paceWatch(f).excuse(f.violate(f.check("", checkAgreement), "a fork")); o.verdict != v1alpha1.VerdictFailed {
		t.Errorf("an overload excuses a fork: %s", viewOutcome(o))
	}
}
