package nettest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// commandExit is long after all time limits of the final check.
const commandExit = 5 * time.Minute

type disturbance func(*network, *nettest.Observation)

// between applies a disturbance during a period of the test.
func between(from, to time.Duration, disturb disturbance) disturbance {
	return func(n *network, o *nettest.Observation) {
		if at := n.now.Sub(start); at >= from && at < to {
			disturb(n, o)
		}
	}
}

// recordInPool gives alice a record with a time of arrival.
func recordInPool(arrival message.Timestamp) disturbance {
	return func(_ *network, o *nettest.Observation) {
		alice := o.Nodes["alice"]
		alice.Status = &message.Status{Voting: true, PoolSize: 1, PoolOldest: arrival}
		o.Nodes["alice"] = alice
	}
}

func TestFinalCheckOutlastsCommand(t *testing.T) {
	suitetest.Long(t)

	const end = time.Hour
	var (
		beforeExit = recordInPool(message.Timestamp(types.TimeOf(start.Add(commandExit - time.Second))))
		afterExit  = recordInPool(message.Timestamp(types.TimeOf(start.Add(commandExit + time.Second))))

		loseDave = func(_ *network, o *nettest.Observation) { delete(o.Nodes, "dave") }
		halt     = func(n *network, _ *nettest.Observation) { n.interval = 0 }
		fork     = func(_ *network, o *nettest.Observation) { o.Violation = "a fork" }
		expire   = func(_ *network, o *nettest.Observation) { o.Command = nettest.CommandNone }
	)

	for name, tt := range map[string]struct {
		always  string
		disturb disturbance
		verdict v1alpha1.Verdict
		minutes int // until the verdict
	}{
		"always":                   {"height < 90", between(0, 0, nil), "Failed", 3},
		"agreement":                {"true", between(3*time.Minute, end, fork), "Failed", 3},
		"a short absence":          {"true", between(3*time.Minute, 210*time.Second, loseDave), "Passed", 5},
		"a long absence":           {"true", between(3*time.Minute, end, loseDave), "Failed", 4},
		"a halt":                   {"true", between(3*time.Minute, end, halt), "Failed", 6},
		"an expired lease":         {"true", between(2*time.Minute, end, expire), "Passed", 2},
		"a stuck record":           {"true", beforeExit, "Passed", 6},
		"a stuck payment":          {"true || balance.dev0 > 0", beforeExit, "Error", 6},
		"records of the load":      {"true", afterExit, "Passed", 5},
		"a payment without a time": {"true || balance.dev0 > 0", recordInPool(0), "Error", 6},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t, `always: "`+tt.always+`"`+"\nsteps: [{name: a, for: 1s}]")
			n.Spec.Builder.When = "true"
			n.Spec.Ledger.DevAccounts = &v1alpha1.DevAccounts{Count: 1}
			n.restart = true
			n.observe = func(n *network, o *nettest.Observation) {
				o.Processes = map[string]nettest.Process{}
				o.Command = nettest.CommandRunning
				if n.now.Sub(start) >= commandExit {
					o.Command = nettest.CommandExited
				}
				tt.disturb(n, o)
			}

			result := n.run(t)
			minutes := int(n.now.Sub(start).Round(time.Minute).Minutes())
			if n.test.Status.Verdict != tt.verdict || minutes != tt.minutes {
				t.Errorf("after %d minutes: %s\nwant %s after %d", minutes, result, tt.verdict, tt.minutes)
			}

			want := tt.verdict == "Passed" && n.now.Sub(start) > commandExit
			if got := nettest.HasAwaitedCommand(&n.test.Status); got != want {
				t.Errorf("HasAwaitedCommand is %v, want %v", got, want)
			}
		})
	}
}

func TestCommandFailureInCause(t *testing.T) {
	crash := between(5*time.Second, time.Hour, func(_ *network, o *nettest.Observation) {
		o.Processes = map[string]nettest.Process{"dave": {Instance: "1", Crashes: 1}}
	})
	edit := between(5*time.Second, time.Hour, func(_ *network, o *nettest.Observation) { o.Network.Generation++ })

	for name, tt := range map[string]struct {
		disturb disturbance
		exit    time.Duration // after the verdict
		isFirst bool
	}{
		"before the violation":      {nil, -time.Second, true},
		"after the violation":       {nil, time.Second, false},
		"before a crash is noticed": {crash, -100 * time.Millisecond, false},
		"before an edit is noticed": {edit, -100 * time.Millisecond, false},
	} {
		n := newNetwork(t, `steps: [{name: a, until: "false", for: 10s}]`)
		n.observe = tt.disturb
		n.run(t)

		status := &n.test.Status
		old := status.Cause
		nettest.AddCommandFailure(status, n.now.Add(tt.exit), 7)

		isFirst := strings.HasPrefix(status.Cause, "the command failed with exit code 7")
		if isFirst != tt.isFirst || !strings.HasSuffix(status.Cause, old) {
			t.Errorf("%s: the cause is %q", name, status.Cause)
		}
	}
}

// The first step lasts for its whole time after a slow command has connected, and later steps are not extended.
func TestExtendFirstStep(t *testing.T) {
	const connects = time.Minute

	n := newNetwork(t, "steps: [{name: a, for: 10s}, {name: b, for: 10s}]")
	n.observe = func(n *network, _ *nettest.Observation) {
		if n.now.Sub(start) < connects || len(n.test.Status.Steps) > 1 {
			nettest.ExtendFirstStep(&n.test.Status)
		}
	}
	result := n.run(t)

	if n.test.Status.Verdict != v1alpha1.VerdictPassed {
		t.Fatal(result)
	}
	a, b := n.test.Status.Steps[0], n.test.Status.Steps[1]
	if a.EndTime.Sub(start) < connects+5*time.Second || b.Duration.Duration > 15*time.Second {
		t.Errorf("the steps took %v and %v", a.Duration, b.Duration)
	}
}

func TestExtendFirstStepLeavesOtherSteps(t *testing.T) {
	p := newPollFixture(t, "steps: [{name: a, for: 1s}, {name: b}]")
	p.begin("b")
	nettest.ExtendFirstStep(p.result)

	ended := newPollFixture(t, `steps: [{name: a, for: 1s, until: "false"}]`)
	ended.finish()
	nettest.ExtendFirstStep(ended.result)

	for _, s := range append(p.result.Steps, ended.result.Steps...) {
		if s.Extension.Duration != 0 {
			t.Errorf("step %s is extended by %v", s.Name, s.Extension)
		}
	}
}

// commandExited returns a test whose command has exited at height 1, during the final check.
func commandExited(t *testing.T, always string) *pollFixture {
	t.Helper()

	p := newPollFixture(t, `always: "`+always+`"`+"\nsteps: [{name: a, for: 1s}]")
	state := nettest.CommandRunning
	observe := p.observe
	p.observe = func(n *network, o *nettest.Observation) {
		o.Command = state
		observe(n, o)
	}

	p.begin("final check")
	if nettest.HasRecovered(p.result) {
		t.Error("the network has recovered before the final check")
	}

	p.addBlocks(1)
	p.poll(pollInterval)
	p.want("Running: the final check waits for the command")
	if !nettest.HasRecovered(p.result) || nettest.HasAwaitedCommand(p.result) {
		t.Errorf("while the command runs, the checks are %v", p.summary())
	}

	state = nettest.CommandExited
	p.poll(pollInterval)
	p.want("Running: block 2 is due")

	return p
}

func TestCommandSettlesWhenNoPoolHasItsRecords(t *testing.T) {
	const open, settled = "/settlement Unknown", "/settlement Held: the command has exited, and no pool has an earlier record"

	for name, tt := range map[string]struct {
		arrival   time.Duration // of a record, after the exit
		lacksTime bool          // the node does not report that time
		blocks    int           // after the exit
		want      string
	}{
		"a record from the exit":  {0, false, 3, open},
		"a later record":          {time.Millisecond, false, 1, settled},
		"a record without a time": {0, true, 3, open},
	} {
		t.Run(name, func(t *testing.T) {
			p := commandExited(t, "true")
			p.change = recordInPool(message.Timestamp(types.TimeOf(p.now.Add(tt.arrival))))
			if tt.lacksTime {
				p.change = recordInPool(0)
			}

			p.addBlocks(tt.blocks)
			p.poll(pollInterval)
			p.want(tt.want, "Running")
		})
	}

	p := commandExited(t, "true")
	p.finish()
	p.want("Passed", settled)
	if !nettest.HasAwaitedCommand(p.result) {
		t.Error("a test that has passed has not awaited its command")
	}
}

func TestCommandRecordsGetAMinute(t *testing.T) {
	const stuck = "1m0s after the exit of the command, the pool of alice still has earlier records"

	for always, want := range map[string]string{
		"true":                     "/settlement Held: " + stuck + ", but spec.always reads no tokens",
		"true || balance.dev0 > 0": "Error: .*" + stuck + ", so spec.always has not seen their effect",
	} {
		p := commandExited(t, always)
		p.change = recordInPool(message.Timestamp(types.TimeOf(start)))
		p.addBlocks(1)

		p.wantChangeAfter(p.now.Add(time.Minute-time.Millisecond), "Running: the final check waits for the command", want)
	}
}

func TestCommandFailureIsComparedWithTheViolation(t *testing.T) {
	const failed = "the command failed with exit code 7, "

	// The step has a block after one second, and the test ends after five.
	for name, tt := range map[string]struct {
		fields string
		exit   time.Duration
		want   string // precedes the cause
	}{
		"before the violation":   {`always: "height == 0"`, 750 * time.Millisecond, failed + "250ms earlier; "},
		"at its time":            {`always: "height == 0"`, time.Second, ""},
		"before it is noticed":   {`always: "height == 0", stop: [dave]`, 2 * time.Second, ""},
		"before an open check":   {`after: "fair", for: 5s`, 2 * time.Second, failed + "3s earlier; "},
		"the test has not ended": {"for: 1m", 2 * time.Second, ""},
	} {
		p := newPollFixture(t, "steps: [{name: a, "+tt.fields+"}]")
		p.begin("a")
		exit := p.now.Add(tt.exit)
		p.addBlock(time.Second, nettest.Block{})
		p.poll(5 * time.Second)

		want := tt.want + p.result.Cause
		nettest.AddCommandFailure(p.result, exit, 7)
		if p.result.Cause != want {
			t.Errorf("%s: the cause is %q, want %q", name, p.result.Cause, want)
		}
	}
}
