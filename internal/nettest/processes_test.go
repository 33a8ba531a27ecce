package nettest_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func processesInCluster(_ *network, o *nettest.Observation) { o.Disposable = false }

// processEvents describes the events of a test, with their times after another one.
func processEvents(p *pollFixture, since time.Time) string {
	var list []string
	for _, e := range p.result.Events {
		list = append(list, fmt.Sprint(e.Node, " ", e.Kind, " ", e.Time.Sub(since)))
	}
	return strings.Join(list, ", ")
}

// Dave had crashed twice before the test. Its edit explains a new instance.
func TestProcessCrashesFailTheTest(t *testing.T) {
	const crashed = "/exits Violated: a node exited although the test did not stop it: "

	for name, tt := range map[string]struct {
		dave     nettest.Process
		restarts int64
		want     string
	}{
		"no new crash":     {nettest.Process{Instance: "first", Crashes: 2}, 0, "Running"},
		"a new crash":      {nettest.Process{Instance: "first", Crashes: 3, Exit: "exit code 2"}, 1, crashed + "dave (exit code 2)"},
		"two new crashes":  {nettest.Process{Instance: "first", Crashes: 4}, 2, crashed + "dave (reason unknown)"},
		"no instance":      {nettest.Process{}, 0, "Running"},
		"a new instance":   {nettest.Process{Instance: "second"}, 1, "Running"},
		"that one crashes": {nettest.Process{Instance: "second", Crashes: 1}, 2, crashed + "dave"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, "steps: [{name: a, apply: {image: new}}]")
			p.change = pollChanges(processesInCluster, process(nettest.Process{Instance: "first", Crashes: 2}))
			p.begin("a")

			p.change = process(tt.dave)
			p.poll(pollInterval)
			p.poll(pollInterval)

			p.want(tt.want)
			if got := p.result.Nodes[3].Restarts; got != tt.restarts {
				t.Errorf("dave has %d restarts, want %d", got, tt.restarts)
			}
		})
	}
}

func TestProcessCrashBeforeTheFirstStep(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	p.change = process(nettest.Process{Instance: "first", Crashes: 1, Exit: "exit code 2"})

	p.poll(pollInterval)
	p.want("Failed: a node exited although the test did not stop it: dave (exit code 2)$")
	if len(p.result.Nodes) != 4 {
		t.Errorf("the report has the nodes %+v", p.result.Nodes)
	}
}

func TestProcessMayBeReplacedOnlyByTheTest(t *testing.T) {
	const (
		foreign = "Error: .*something other than the test restarted dave$"
		edit    = "{name: a, apply: {image: new}}"
		stop    = "{name: z, stop: [dave], for: 1s}, {name: a}"
	)

	for name, tt := range map[string]struct {
		steps  string
		polls  int  // after the request of step a, which starts with the first
		change hook // of these
		want   string
	}{
		"no fault":                        {"{name: a}", 1, nil, foreign},
		"before the start":                {"{name: a}", 0, nil, foreign},
		"another node is stopped":         {"{name: a, stop: [bob]}", 1, nil, foreign},
		"another node is wiped":           {"{name: a, wipe: [bob]}", 0, nil, foreign},
		"it is to be stopped":             {"{name: a, stop: [dave]}", 0, nil, "Running"},
		"it was stopped":                  {stop, 0, nil, "Running"},
		"it was starting":                 {stop, 1, pollWithout("dave"), "Running"},
		"it has returned":                 {stop, 1, nil, foreign},
		"it is to be wiped":               {"{name: a, wipe: [dave]}", 0, nil, "Running"},
		"it is restored":                  {"{name: a, wipe: [dave]}", 2, nil, foreign},
		"an edit is due":                  {edit, 0, nil, "Running"},
		"an edit is rolling out":          {edit, 2, rollout("RollingOut"), "Running"},
		"an edit is rolled out":           {edit, 2, nil, foreign},
		"it had no instance for a moment": {"{name: a}", 1, process(nettest.Process{}), foreign},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPollFixture(t, "steps: ["+tt.steps+"]")
			p.request("a")

			p.change = tt.change
			for range tt.polls {
				p.poll(pollInterval)
			}

			p.change = process(nettest.Process{Instance: "second"})
			p.poll(pollInterval)
			p.want(tt.want)
		})
	}
}

func TestProcessMayBeReplacedByAnEditThatIsNotRecorded(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, apply: {image: new}}]")
	p.begin("a")

	p.change = pollChanges(runForgetsEdit, process(nettest.Process{Instance: "second"}))
	p.poll(pollInterval)
	p.want("Running")
}

func TestProcessThatAppearsIsNoRestart(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a}]")
	p.change = process(nettest.Process{})
	p.begin("a")

	p.change = nil
	p.poll(pollInterval)
	p.want("Running")
}

func TestProcessIsReplacedAfterAGapIfTheDriverCannotSeeIt(t *testing.T) {
	blind := func(_ *network, o *nettest.Observation) { o.Processes = nil }
	p := newPollFixture(t, "steps: [{name: a}]")
	p.change = blind
	p.begin("a")

	p.change = pollChanges(blind, pollWithout("dave"))
	p.poll(pollInterval)
	p.poll(pollInterval)
	p.want("Running")

	p.change = blind
	p.poll(pollInterval)
	p.want("Error: .*something other than the test restarted dave$")
}

// An observation has the transitions from the time of the previous one, until before its own time.
func TestProcessTransitionsCountOnce(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, apply: {image: new}}]")
	p.begin("a")
	begin := p.now

	var transitions []nettest.Transition
	for seconds := -1; seconds <= 4; seconds++ {
		at := begin.Add(time.Duration(seconds) * time.Second)
		transitions = append(transitions, nettest.Transition{Time: at, IsStart: seconds%2 != 0})
	}
	p.change = pollChanges(process(nettest.Process{Instance: "third"}), func(_ *network, o *nettest.Observation) {
		o.Transitions = map[string][]nettest.Transition{"dave": transitions}
	})

	const twice = "dave stopped 0s, dave started 1s, dave stopped 2s, dave started 3s"
	p.poll(4 * time.Second)
	if got := processEvents(p, begin); got != twice || p.result.Nodes[3].Restarts != 2 {
		t.Errorf("the events are %q, with %d restarts", got, p.result.Nodes[3].Restarts)
	}

	p.poll(time.Second)
	if got := processEvents(p, begin); got != twice+", dave stopped 4s" {
		t.Errorf("the events are %q", got)
	}
}

// Two observations follow the request of the step, after one and two seconds.
func TestProcessTransitionsAreDerivedFromResponses(t *testing.T) {
	const calm, edit = "for: 1m", "apply: {image: new}, censor: [bob]"

	absent := pollWithout("dave")
	startedAt := func(after time.Duration) hook {
		return func(n *network, o *nettest.Observation) {
			o.Processes["dave"] = nettest.Process{Instance: "second"}
			o.Nodes["dave"].Status.StartedAt = message.Timestamp(types.TimeOf(n.test.Status.StartTime.Add(after)))
		}
	}
	early, late := startedAt(300*time.Millisecond), startedAt(1500*time.Millisecond)
	oldNode := pollChanges(early, func(_ *network, o *nettest.Observation) { o.Nodes["dave"].Status.StartedAt = 0 })
	crash := pollChanges(absent, process(nettest.Process{Instance: "first", Crashes: 1}))

	for name, tt := range map[string]struct {
		fields        string
		first, second hook
		want          string
	}{
		"no change":                   {calm, nil, nil, ""},
		"a gap is no exit":            {calm, absent, nil, ""},
		"a stop":                      {"stop: [dave]", nil, nil, "dave stopped 1s"},
		"a crash":                     {calm, crash, nil, "dave stopped 1s"},
		"a restart in a rollout":      {edit, absent, late, "dave stopped 1s, dave started 1.5s"},
		"a restart between polls":     {edit, early, early, "dave stopped 300ms, dave started 300ms"},
		"a clock that is behind":      {edit, absent, early, "dave stopped 1s, dave started 1s"},
		"a node without a start time": {edit, oldNode, oldNode, "dave stopped 1s, dave started 1s"},
	} {
		p := newPollFixture(t, "steps: [{name: a, "+tt.fields+"}]")
		p.request("a")
		begin := p.now

		for _, change := range []hook{tt.first, tt.second} {
			p.change = change
			p.poll(time.Second)
		}
		if got := processEvents(p, begin); got != tt.want {
			t.Errorf("%s: the events are %q, want %q", name, got, tt.want)
		}
	}
}
