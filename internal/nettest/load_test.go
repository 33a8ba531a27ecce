package nettest_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

func TestLoadWithoutNodeIsNoFailure(t *testing.T) {
	const excused = "the test's own load reaches no node, which says nothing about the network: no such host"

	for step, want := range map[string]string{
		`until: "load.committed >= 1"`: `Error: step "a": ` + excused,
		`until: "blocks >= 100"`:       `Error: step "a": ` + excused,
		`until: "true"`:                `Error: step "final check": ` + excused,

		`until: "stake.bob == 1"`:                           `Failed: step "a": until`,
		`until: "load.committed >= 1", stop: [carol, dave]`: `Failed: step "a": until`,
	} {
		n := newNetwork(t, "load: {rate: 10}\nsteps: [{name: a, for: 5s, "+step+"}]")
		n.observe = func(_ *network, o *nettest.Observation) {
			o.Load = &nettest.Load{Totals: &nettest.LoadTotals{}, Pending: 1, Unreachable: "no such host"}
		}

		if got := n.run(t); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q, want %q", step, got, want)
		}
	}
}

// loadWithTotals is a generator that reports whatever the totals are at each observation.
func loadWithTotals(totals *nettest.LoadTotals) hook {
	return func(n *network, o *nettest.Observation) {
		o.Load = &nettest.Load{Totals: totals, Pending: int(totals.Sent - totals.Committed), Done: n.orders.StopLoad}
	}
}

func TestLoadCountsForTheStepAndTheWholeTest(t *testing.T) {
	whole := v1alpha1.TestLoadStatus{Due: 25, Sent: 21, Committed: 8, CommittedInStep: new(int64(8)), Rejected: 3, Waiting: 17}

	// Transfers before the faults of a step are confirmed do not count for it.
	for fields, want := range map[string]v1alpha1.TestLoadStatus{
		"for: 1m":      whole,
		"stop: [dave]": {Due: 13, Sent: 11, Committed: 8, CommittedInStep: new(int64(8)), Rejected: 2, Waiting: 17},
	} {
		totals := nettest.LoadTotals{Due: 12, Sent: 10, Rejected: 1}
		p := newPollFixture(t, "load: {rate: 10}\n"+`always: "true"`+"\nsteps: [{name: a, "+fields+"}]")
		p.change = loadWithTotals(&totals)
		p.begin("a")

		totals = nettest.LoadTotals{Due: 25, Sent: 21, Committed: 8, Rejected: 3}
		totals.Blocks = []nettest.LoadBlock{{Height: 1, Committed: 8}}
		p.addBlocks(1)
		p.poll(time.Second)

		if got := *p.step().Load; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: the step has %+v, want %+v", fields, got, want)
		}
		if got := *p.result.Network.Overall.Load; !reflect.DeepEqual(got, whole) || recorderSample(p).Committed != 8 {
			t.Errorf("%s: the test has %+v, and its last sample %+v", fields, got, recorderSample(p))
		}
	}
}

func TestLoadLatencies(t *testing.T) {
	var totals nettest.LoadTotals
	p := newPollFixture(t, "load: {rate: 10}\n"+`always: "true"`+"\nsteps: [{name: a, for: 4s}, {name: b}]")
	p.change = loadWithTotals(&totals)
	p.begin("a")

	// The percentiles 50 and 99, in seconds.
	type percentiles = [2]float64
	want := func(sample, step, whole percentiles) {
		t.Helper()
		p.poll(time.Second)

		seconds := func(p50, p99 time.Duration) percentiles {
			return percentiles{p50.Round(time.Second).Seconds(), p99.Round(time.Second).Seconds()}
		}
		a, b, c := recorderSample(p), p.step().Load, p.result.Network.Overall.Load
		got := [3]percentiles{
			seconds(a.P50.Duration, a.P99.Duration), seconds(b.P50.Duration, b.P99.Duration), seconds(c.P50.Duration, c.P99.Duration),
		}
		if want := [3]percentiles{sample, step, whole}; got != want {
			t.Errorf("the latencies of sample, step and test are %v, want %v", got, want)
		}
	}

	// Young transfers that wait do not lower a percentile.
	totals.Latency.Add(2*time.Second, 90)
	totals.Latency.Add(4*time.Second, 10)
	totals.Waiting.Add(time.Second, 10_000)
	want(percentiles{2, 4}, percentiles{2, 4}, percentiles{2, 4})

	// Old ones raise it.
	totals.Waiting = nil
	totals.Waiting.Add(9*time.Second, 2)
	want(percentiles{9, 9}, percentiles{2, 9}, percentiles{2, 9})

	totals.Waiting = nil
	p.begin("b")
	totals.Latency.Add(time.Second, 10)
	want(percentiles{1, 1}, percentiles{1, 1}, percentiles{2, 4})
}

// The step takes 10 s at a rate of 10, and its longest pause is 2 s. So 40 transfers can be on their way into a block.
func TestLoadShortfall(t *testing.T) {
	const (
		reached   = "the test's own load sent .* during the steps"
		below     = `in step "a", the test's own load stayed below its rate of 10 per second, with `
		generator = " transfers sent: the nodes or the generator were too slow"
	)

	for name, tt := range map[string]struct {
		due, sent, committed, rejected int64
		height                         int64 // of the block with the transfers; the step has five
		want                           string
	}{
		"all are sent":           {100, 100, 100, 0, 5, "the test's own load sent 100 of 100 transfers"},
		"one second is missing":  {100, 90, 90, 0, 5, "the test's own load sent 90 of 100 transfers"},
		"more is missing":        {100, 89, 89, 0, 5, below + "89 of 100" + generator},
		"5 percent are missing":  {1000, 950, 950, 0, 5, reached},
		"more percent":           {1000, 949, 949, 0, 5, below + "949 of 1000" + generator},
		"rejections":             {100, 80, 80, 2, 5, below + ".*the nodes were overloaded, and rejected 2 transfers"},
		"a short backlog":        {100, 80, 71, 0, 5, below + "80 of 100" + generator},
		"a backlog of a second":  {100, 80, 70, 0, 5, below + ".*the chain committed only 7 per second"},
		"transfers on their way": {100, 100, 50, 0, 5, reached},
		"a block ahead":          {100, 100, 100, 0, 6, reached},
		"a slow chain": {
			100, 100, 49, 0, 5,
			`in step "a", .*was sent at its rate of 10 per second, but 49 of 100 transfers were committed: .*only 5 per second`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var totals nettest.LoadTotals
			p := newPollFixture(t, "load: {rate: 10}\nsteps: [{name: a, for: 10s}]")
			p.change = loadWithTotals(&totals)
			p.begin("a")

			for _, seconds := range []int{2, 4, 6, 8, 9} {
				p.addBlock(time.Duration(seconds)*time.Second, nettest.Block{})
			}
			totals = nettest.LoadTotals{Due: tt.due, Sent: tt.sent, Committed: tt.committed, Rejected: tt.rejected}
			totals.Blocks = []nettest.LoadBlock{{Height: tt.height, Committed: tt.committed}}
			p.poll(10 * time.Second)

			totals.Due += 1000 // the final check has no rate
			totals.Sent += 1000
			p.finish()
			p.want("Passed", "/rate Held: "+tt.want)

			for _, c := range p.result.Checks {
				want := c.Name == "rate" && strings.HasPrefix(tt.want, "in step")
				if got := nettest.IsBelowRate(p.result, &c); got != want {
					t.Errorf("check %s: IsBelowRate is %v, want %v", c.Name, got, want)
				}
			}
		})
	}
}

func TestLoadShortfallNamesAHalt(t *testing.T) {
	var totals nettest.LoadTotals
	p := newPollFixture(t, "load: {rate: 10}\nsteps: [{name: a, for: 10s, stop: [carol, dave]}]")
	p.change = loadWithTotals(&totals)
	p.begin("a")

	totals = nettest.LoadTotals{Due: 100, Sent: 50, Rejected: 1}
	p.poll(10 * time.Second)

	if got := p.result.Steps[0].Message; !strings.Contains(got, "50 of 100 transfers sent: no quorum") {
		t.Errorf("the message is %q", got)
	}
}

// All transfers are sent, and the chain stands still for the last 8 of 12 s.
func TestLongPauseDoesNotExcuseAShortfall(t *testing.T) {
	var totals nettest.LoadTotals
	p := newPollFixture(t, "load: {rate: 10}\nsteps: [{name: a, for: 12s}]")
	p.change = loadWithTotals(&totals)
	p.begin("a")

	p.addBlock(4*time.Second, nettest.Block{})
	totals = nettest.LoadTotals{Due: 120, Sent: 120, Committed: 40, Blocks: []nettest.LoadBlock{{Height: 1, Committed: 40}}}
	p.poll(12 * time.Second)

	if got := p.result.Steps[0].Message; !strings.Contains(got, "40 of 120 transfers were committed") {
		t.Errorf("the message is %q", got)
	}
}

func TestLoadNeedsACommittedTransfer(t *testing.T) {
	var totals nettest.LoadTotals
	p := newPollFixture(t, "load: {rate: 10}\nsteps: [{name: a, for: 1s}]")
	p.change = loadWithTotals(&totals)
	p.begin("final check")

	p.poll(pollInterval)
	p.want("/transfers Unknown: no transfer of the test's own load was committed")

	totals.Committed = 1
	p.poll(pollInterval)
	p.want("/transfers Held: the test's own load has 1 transfer in blocks")
}

func TestLoadWithoutNodeExcusesOnlyWhatItCanCause(t *testing.T) {
	const excused, needsBlock = "Error: .*reaches no node", `until: "blocks >= 1"`

	// The step has the seconds 1 to 6.
	startsAt := func(at time.Duration) hook {
		return func(_ *network, o *nettest.Observation) {
			o.Transitions = map[string][]nettest.Transition{"dave": {{Time: start.Add(at), IsStart: true}}}
		}
	}
	nothing := pollChanges()

	for name, tt := range map[string]struct {
		fields string
		change hook
		want   string
	}{
		"no block in the step":    {needsBlock, nothing, excused},
		"no block after it":       {`until: "true"`, nothing, excused},
		"a node that is absent":   {`until: "true"`, pollWithout("dave"), "Failed: .*dave does not respond"},
		"a start 2 s ago":         {needsBlock, startsAt(4 * time.Second), excused},
		"a more recent start":     {needsBlock, startsAt(4001 * time.Millisecond), "Failed: .*did not become true"},
		"a lost transfer":         {needsBlock, func(_ *network, o *nettest.Observation) { o.Load.Error = "lost" }, "Failed: .*lost"},
		"a generator with a node": {needsBlock, func(_ *network, o *nettest.Observation) { o.Load.Unreachable = "" }, "Failed"},
	} {
		t.Run(name, func(t *testing.T) {
			unreachable := func(_ *network, o *nettest.Observation) {
				o.Load = &nettest.Load{Totals: &nettest.LoadTotals{Committed: 1}, Done: true, Unreachable: "no such host"}
			}
			p := newPollFixture(t, "load: {rate: 10}\nsteps: [{name: a, for: 5s, "+tt.fields+"}]")
			p.change = unreachable
			p.begin("a")

			p.change = pollChanges(unreachable, tt.change)
			p.poll(5 * time.Second)
			p.pollUntil(p.now.Add(2 * time.Minute))
			p.want(tt.want)
		})
	}
}
