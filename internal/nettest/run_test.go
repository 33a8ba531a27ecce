package nettest_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// runForgetsEdit is an operator that has crashed after it applied the edit of the first step, but before it recorded that.
func runForgetsEdit(n *network, _ *nettest.Observation) {
	n.test.Status.Steps[0].Generation = 0
	n.test.Status.Network.Generation = 1
}

func TestRunEndsAtInterference(t *testing.T) {
	const calm, edit = "steps: [{name: a}]", "steps: [{name: a, apply: {image: new}}]"
	const deleted, edited = `Error: step "a": network quickstart was deleted`, `Error: step "a": network quickstart was edited`

	edits := func(_ *network, o *nettest.Observation) { o.Network.Generation++ }
	deletes := func(_ *network, o *nettest.Observation) { o.Network.DeletionTimestamp = &metav1.Time{Time: start} }

	for name, tt := range map[string]struct {
		spec   string
		change hook
		want   string
	}{
		"a deletion":                {calm, deletes, deleted},
		"a new network of the name": {calm, func(_ *network, o *nettest.Observation) { o.Network.UID = "2" }, deleted},
		"an edit":                   {calm, edits, edited},
		"the edit of the step":      {edit, nil, "Running"},
		"that edit, not recorded":   {edit, runForgetsEdit, "Running"},
		"a second edit":             {edit, edits, edited},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, tt.spec)
			p.begin("a")

			p.change = tt.change
			p.poll(pollInterval)
			p.want(tt.want)
		})
	}
}

func TestRunNeedsAnObservationEvery25Seconds(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	p.begin("a")

	p.poll(25 * time.Second)
	p.want("Running")

	p.poll(25*time.Second + time.Millisecond)
	p.want(`Error: step "a": the network was not observed for 25s`)
}

func TestRunNeedsTheSameLoadGenerator(t *testing.T) {
	totals := nettest.LoadTotals{Instance: "first"}
	p := newPollFixture(t, "load: {rate: 1}\nsteps: [{name: a}]")
	p.change = loadWithTotals(&totals)
	p.begin("a")

	p.poll(pollInterval)
	p.want("Running")

	totals.Instance = "second"
	p.poll(pollInterval)
	p.want(`Error: step "a": the load generator was replaced`)
}

func TestRunIgnoresAnObservationThatIsNotNew(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, stop: [dave]}]")
	p.begin("a")
	p.change = func(_ *network, o *nettest.Observation) { o.Violation = "a fork" }

	for _, after := range []time.Duration{0, time.Nanosecond, -time.Second} {
		p.poll(after)
		p.want("Running")
		if !slices.Equal(p.orders.Stop, []string{"dave"}) {
			t.Errorf("after %v, the stopped nodes are %v", after, p.orders.Stop)
		}
	}
}

func TestRunReportsItsSteps(t *testing.T) {
	p := newPollFixture(t, `steps: [{name: a, for: 1s}, {name: b, for: 1s, after: "false"}, {name: c, until: "true"}]`)
	p.begin("a")
	p.want(`Running: step "a"$`)

	p.finish()
	p.want(`Failed: step "b": after "false" is false`, "c/until Unknown: the test ended before this was decided",
		"/agreement Held: until the test ended, ")

	a, b := p.result.Steps[0], p.result.Steps[1]
	if a.Verdict != v1alpha1.VerdictPassed || b.Verdict != v1alpha1.VerdictFailed || !strings.HasPrefix(b.Message, "after ") {
		t.Errorf("the verdicts are %s and %s, with the message %q", a.Verdict, b.Verdict, b.Message)
	}
	if !b.EndTime.Time.Equal(p.now) || !p.result.CompletionTime.Time.Equal(p.now) {
		t.Errorf("the step ended at %v and the test at %v, want %v", b.EndTime, p.result.CompletionTime, p.now)
	}
	if want := []string{"c", "final check"}; !slices.Equal(p.result.SkippedSteps, want) || p.result.Cause == "" {
		t.Errorf("the skipped steps are %v, want %v; the cause is %q", p.result.SkippedSteps, want, p.result.Cause)
	}
}

func TestRunDoesNotReportABrokenInvariantAsHeld(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	p.begin("a")

	p.change = func(_ *network, o *nettest.Observation) { o.Violation = "a fork" }
	p.poll(pollInterval)
	p.want("/agreement Violated: a fork", "/exits Unknown")
}

func TestRunDoesNotPassWithAnUndecidedCheck(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, for: 1s}]")
	p.begin("a")
	p.result.Checks = append(p.result.Checks, v1alpha1.TestCheck{Name: "program", Result: v1alpha1.CheckUnknown})

	p.finish()
	p.want("Error: .*the check program was not decided")
}

func TestRunDropsItsWorkingStateAtTheEnd(t *testing.T) {
	p := newPollFixture(t, "load: {rate: 1}\n"+`steps: [{name: a, censor: [dave], always: "height >= 0"}]`)
	p.change = loadWithTotals(&nettest.LoadTotals{})
	p.begin("a")
	p.result.Network.Record = []byte{1}
	p.result.Network.Nonces = map[string]int64{"dev0": 1}

	nettest.Abort(p.result, p.now, "interrupted")
	p.want(`Error: step "a": interrupted`)

	seen := p.result.Network
	for _, state := range []any{seen.Counters, seen.Chain, seen.Load, seen.Counted, seen.Inputs, seen.Record, seen.Nonces} {
		if !reflect.ValueOf(state).IsNil() {
			t.Errorf("the status still has %T", state)
		}
	}
}

func TestRunLimitsItsMessages(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	p.begin("a")
	nettest.Abort(p.result, p.now, strings.Repeat("x", 40_000))

	for _, message := range []string{p.step().Message, p.result.Conditions[0].Message} {
		if len(message) < 4000 || len(message) > 4200 {
			t.Errorf("a message has %d bytes, want about 4 KiB", len(message))
		}
	}
}

func TestRunRestoresAVerdict(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	nettest.Wait(p.result, p.now, "another test runs")
	p.want("Waiting: another test runs")

	nettest.Restore(p.result, p.now, v1alpha1.VerdictFailed, "it ran before")
	p.poll(pollInterval)
	p.want("Failed: it ran before")
	if len(p.result.Steps) != 0 {
		t.Errorf("the test has run again: %+v", p.result.Steps)
	}
}

func TestRunTakesAnOutsideCheck(t *testing.T) {
	for _, tt := range []struct {
		verdict v1alpha1.Verdict
		result  v1alpha1.CheckResult
		want    string
	}{
		{"Passed", "Held", "Passed: as before"},
		{"Passed", "Violated", "Failed: command: it ran"},
		{"Passed", "Unknown", "Error: command: it ran"},
		{"Failed", "Unknown", "Failed: as before"},
		{"Error", "Violated", "Error: as before"},
	} {
		p := newPollFixture(t, "steps: [{name: a}]")
		nettest.Restore(p.result, p.now, tt.verdict, "as before")
		nettest.AddCheck(p.result, p.now, v1alpha1.TestCheck{Name: "command", Result: tt.result, Evidence: "it ran"})

		p.want(tt.want, "/command "+string(tt.result))
		if isCause := strings.Contains(p.result.Cause, "the check command"); isCause != (p.result.Verdict != tt.verdict) {
			t.Errorf("%s: the cause is %q", tt.want, p.result.Cause)
		}
		if got := p.result.Checks[0].Time; got == nil || !got.Time.Equal(p.now) {
			t.Errorf("%s: the time of the check is %v, want %v", tt.want, got, p.now)
		}
	}
}

func TestRunIgnoresWhatHappenedBeforeIt(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	p.addBlocks(5)
	p.Status.Evidence = 1
	p.Status.ValidatorStatuses[1].Won = 5
	p.Status.ValidatorStatuses[1].Missed = 5
	p.change = pollChanges(evidence("bob", "dave"), func(_ *network, o *nettest.Observation) {
		o.ReadsBlocks, o.Ledger.Blocks = false, nil
	})
	p.poll(pollInterval)

	p.addBlocks(1)
	p.begin("a")
	p.addBlocks(1)
	p.poll(pollInterval)

	p.want("Running")
	for _, sample := range p.result.Timeline {
		if sample.Won["bob"] != 0 {
			t.Errorf("an earlier block of bob counts: %+v", sample)
		}
	}
	if s := p.step(); s.FromHeight != 6 || s.Height != 7 || s.Missed["bob"] != 0 {
		t.Errorf("the step has the blocks after %d up to %d, and the missed turns %v", s.FromHeight, s.Height, s.Missed)
	}
}
