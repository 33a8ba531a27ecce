package nettest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

// hook changes an observation.
type hook = func(*network, *nettest.Observation)

// report adds what current drivers observe: the status and process of each node, and misbehavior that has
// its effect at once.
func report(n *network, o *nettest.Observation) {
	o.Disposable = true
	o.Network.Spec.Builder.When = "idle >= duration('2s')"
	o.Processes = map[string]nettest.Process{}
	for _, name := range n.orders.Wipe {
		nettest.RecordWipe(&n.test.Status, name)
	}

	effect := map[bool]*message.FaultEffect{true: {Votes: 2, LastHeight: uint64(n.Status.Height) + 1}}
	for name, node := range o.Nodes {
		f := n.orders.Faults[name]
		node.Faults.Misbehavior = message.Misbehavior{
			Equivocate: effect[f.Equivocate], Withhold: effect[f.Withhold], Censor: effect[f.Censor],
		}
		node.Status = &message.Status{
			StartedAt: 1, Voting: true, Step: "idle", Peers: 3, OnlineStake: 100, TotalStake: 100,
			Height: uint64(n.Status.Height),
		}
		o.Nodes[name] = node
		o.Processes[name] = nettest.Process{Instance: "first"}
	}
}

// later applies a hook from the third second of a test on.
func later(h hook) hook {
	return func(n *network, o *nettest.Observation) {
		if n.now.Sub(start) >= 3*time.Second {
			h(n, o)
		}
	}
}

func process(p nettest.Process) hook {
	return func(_ *network, o *nettest.Observation) { o.Processes["dave"] = p }
}

func evidence(witness string, names ...string) hook {
	return func(_ *network, o *nettest.Observation) {
		status := o.Nodes[witness].Status
		for _, name := range names {
			status.Equivocators = append(status.Equivocators, message.Equivocator{Name: name, Height: 2})
		}
	}
}

func allNodes(change func(nettest.Node)) hook {
	return func(_ *network, o *nettest.Observation) {
		for _, node := range o.Nodes {
			change(node)
		}
	}
}

func rollout(reason string) hook {
	return func(_ *network, o *nettest.Observation) {
		if o.Network.Spec.Image == "new" {
			c := meta.FindStatusCondition(o.Network.Status.Conditions, v1alpha1.ConditionProgressing)
			c.Reason = reason
			c.Message = "it is stuck"
		}
	}
}

// canary is a reconciled network, in which dave has no process from an edit until some time after the start.
func canary(until time.Duration) hook {
	return func(n *network, o *nettest.Observation) {
		switch {
		case o.Network.Spec.Image != "new":
		case n.now.Sub(start) < until:
			delete(o.Nodes, "dave")
			delete(o.Processes, "dave")
		default:
			o.Processes["dave"] = nettest.Process{Instance: "second"}
		}
	}
}

// halted is a network with a builder rule that commits no block.
func halted(rule string) hook {
	return func(n *network, o *nettest.Observation) {
		n.interval = 0
		o.Network.Spec.Builder.When = rule
	}
}

// transfers is a load of 10 per second on a chain with a limited size of blocks.
func transfers(perBlock int) hook {
	var totals nettest.LoadTotals
	var waiting []time.Time
	var height int64

	return func(n *network, o *nettest.Observation) {
		for ; height < n.Status.Height; height++ {
			for range min(perBlock, len(waiting)) {
				totals.Latency.Add(n.now.Sub(waiting[0]), 1)
				totals.Committed++
				waiting = waiting[1:]
			}
			totals.Blocks = append(totals.Blocks, nettest.LoadBlock{Height: height + 1, Committed: totals.Committed})
		}
		if !n.orders.StopLoad {
			waiting = append(waiting, slices.Repeat([]time.Time{n.now}, 5)...)
			totals.Due += 5
			totals.Sent += 5
		}

		totals.Waiting = nil
		for _, due := range waiting {
			totals.Waiting.Add(n.now.Sub(due), 1)
		}
		o.Load = &nettest.Load{Totals: &totals, Pending: len(waiting), Done: len(waiting) == 0}
	}
}

func TestChecks(t *testing.T) {
	const (
		calm       = `steps: [{name: a, for: 10s}]`
		equivocate = `steps: [{name: a, equivocate: [dave], for: 10s}]`
		wipe       = `steps: [{name: a, wipe: [dave], for: 1s}]`
		load       = "load: {rate: 10}\n"
		fast       = `always: "load.p99 < duration('5s')"`
	)
	ignoreMisbehavior := allNodes(func(n nettest.Node) { n.Faults.Misbehavior = message.Misbehavior{} })
	crash := process(nettest.Process{Instance: "first", Crashes: 1, Exit: "exit code 2"})
	replaced := later(process(nettest.Process{Instance: "second"}))

	for name, tt := range map[string]struct {
		spec    string
		observe hook
		verdict v1alpha1.Verdict
		want    string // a part of the message, the cause or some evidence
	}{
		"a crash":                       {calm, later(crash), "Failed", "dave (exit code 2)"},
		"a crash before the first step": {calm, crash, "Failed", "dave (exit code 2)"},
		"an earlier crash in a cluster": {
			calm,
			func(n *network, o *nettest.Observation) {
				crash(n, o)
				o.Disposable = false
			},
			"Passed", "no node crashed",
		},
		"an evicted pod": {calm, replaced, "Error", "something other than the test restarted dave"},
		"a restart": {
			`steps: [{name: a, stop: [dave], for: 5s}, {name: b, until: "restarts.dave == 1 && restarts.bob == 0"}]`,
			replaced, "Passed", "the test caused 1 restart",
		},

		"no quorum": {
			`steps: [{name: a, partition: [[alice], [bob]], until: "blocks > 1"}]`, nil,
			"Failed", "no quorum: 43 of 100 stake is connected, 67 is needed",
		},
		"no votes": {
			`steps: [{name: a, withhold: [carol, dave], until: "blocks > 1"}]`, halted("true"),
			"Failed", "57 of 100 stake votes, 67 is needed, and no votes come from carol, dave",
		},
		"links that the test did not break": {
			`steps: [{name: a, always: "onlineStake > 0.9"}]`,
			allNodes(func(n nettest.Node) { n.Status.OnlineStake = 57 }),
			"Failed", "57 of 100 stake is connected",
		},
		"a disconnected node lags at once": {
			`steps: [{name: a, disconnect: [dave], until: "blocks >= 1 && lag == 0"}]`, nil, "Failed", "blocks behind",
		},
		"a connected node that is polled before each block": {
			`steps: [{name: a, stop: [carol], until: "blocks >= 3", always: "lag == 0"}]`,
			func(n *network, o *nettest.Observation) {
				n.interval = 500 * time.Millisecond
				o.Network.Status.ValidatorStatuses[3].Height--
			},
			"Passed", "lag = 0",
		},
		"a full node that lags": {
			`steps: [{name: a, disconnect: [dave], always: "lag < 3"}]`,
			func(_ *network, o *nettest.Observation) { o.Network.Status.ValidatorStatuses[3].Stake = 0 },
			"Failed", "dave is 3 blocks behind",
		},
		"the counter of a validator that leaves": {
			`steps: [{name: a, for: 10s, always: "blocks == 0 || won.alice >= 1"}]`,
			later(func(_ *network, o *nettest.Observation) { o.Network.Status.ValidatorStatuses[0].Won = 0 }),
			"Passed", "won.alice = 1",
		},
		"rounds and pools": {
			`steps: [{name: a, until: "maxRound == 2 && pool == 7 && heights.bob == 3 && missed.bob == 3"}]`,
			func(n *network, o *nettest.Observation) {
				o.Winners = []message.Winner{{Height: 2, Round: 2, Validator: "carol"}}
				o.Nodes["bob"].Status.PoolSize = 7
				o.Network.Status.ValidatorStatuses[1].Missed = 40 + n.Status.Height
			},
			"Passed", "maxRound = 2",
		},
		"always is unknown when until is true": {
			`steps: [{name: a, always: fair, until: "true"}]`, nil, "Error", "fair is not known",
		},
		"until is never known": {`steps: [{name: a, until: fair}]`, nil, "Error", "fair is not known"},

		"a blocked rollout": {
			`steps: [{name: a, apply: {image: new}, until: "true"}]`, rollout("RolloutBlocked"),
			"Failed", "it is stuck",
		},
		"a blocked rollout without until": {
			`steps: [{name: a, apply: {image: new}, for: 1s}]`, rollout("RolloutBlocked"), "Failed", "it is stuck",
		},
		"a blocked rollout that is reverted": {
			`steps: [{name: a, apply: {image: new}, for: 1s}, {name: b, apply: {image: old}}]`,
			rollout("RolloutBlocked"),
			"Error", `the edit of step "a" is not rolled out`,
		},
		"a canary that starts late": {
			`steps: [{name: a, apply: {image: new}, until: "true"}]`, canary(8 * time.Second), "Passed", "1 restart",
		},
		"a canary that never starts": {
			`steps: [{name: a, apply: {image: new}, until: "true"}]`, canary(time.Hour),
			"Failed", "did not match its new spec within 1m0s: dave does not respond",
		},
		"an edit while a node is stopped": {
			`steps: [{name: a, stop: [dave], apply: {image: new}, until: "true"}]`, nil, "Passed", "matches generation",
		},
		"a removed validator that still counts": {
			`steps: [{name: a, apply: {image: new}, until: "true"}]`,
			func(_ *network, o *nettest.Observation) { o.Network.Status.TotalStake = 110 },
			"Failed", "the total effective stake is 110, not 100",
		},
		"an invalid spec": {`steps: [{name: a, apply: {image: new}}]`, rollout("InvalidSpec"), "Error", "was rejected"},

		"a dead chain":            {calm, halted("true"), "Failed", "block 1 is due, but was not committed"},
		"a failing rule":          {calm, halted("1 / (height - 1) > 0"), "Failed", "division by zero"},
		"an idle chain":           {calm, halted("pool.size >= 3"), "Passed", "no builder rule asks for a block"},
		"no steps, idle chain":    {"", halted("pool.size >= 3"), "Passed", "onlineStake = 1"},
		"no steps, never a block": {"", halted("false"), "Failed", "no validator has proposed a block"},
		"a rule that is never true": {
			calm, halted("false"), "Error", `never commit a block again: the builder rule "false"`,
		},
		"no block for the funds of a load": {
			load + calm,
			func(n *network, o *nettest.Observation) {
				halted("false")(n, o)
				o.Load = nil
			},
			"Error", `the builder rule "false"`,
		},
		"an old first observation": {
			load + calm,
			func(n *network, o *nettest.Observation) {
				if n.now.Sub(start) <= time.Second {
					o.Time = start.Add(-time.Hour)
				}
				if n.now.Sub(start) <= 3*time.Second {
					o.Load = nil
				}
			},
			"Passed", "all steps passed",
		},
		"an old first observation without load": {
			calm,
			func(n *network, o *nettest.Observation) {
				if n.now.Sub(start) <= time.Second {
					o.Time = start.Add(-time.Hour)
				}
			},
			"Passed", "all steps passed",
		},
		"a stored status without checks and counters": {
			noQuorum,
			func(n *network, _ *nettest.Observation) {
				if n.now.Sub(start) == 30*time.Second {
					n.test.Status.Checks = nil
					n.test.Status.Nodes = nil
					n.test.Status.Network.Counters = nil
				}
			},
			"Error", "the check until was not decided",
		},

		"equivocation": {equivocate, later(evidence("bob", "dave")), "Passed", "with evidence at height 2"},
		"no evidence":  {equivocate, nil, "Error", "no other node has evidence against dave"},
		"own evidence": {equivocate, later(evidence("dave", "dave")), "Error", "no other node has evidence"},
		"old evidence": {calm, evidence("bob", "dave"), "Passed", "no node has new evidence"},
		"another equivocator": {
			equivocate, later(evidence("bob", "carol", "dave")), "Failed", "order: carol at height 2",
		},
		"no consent": {
			wipe, func(_ *network, o *nettest.Observation) { o.Disposable = false }, "Error", "allowDestructiveTests",
		},
		"a censor without a turn": {
			`steps: [{name: a, censor: [dave], until: "true"}]`,
			func(_ *network, o *nettest.Observation) { o.Nodes["dave"].Faults.Censor = &message.FaultEffect{} },
			"Error", "censor had no effect",
		},
		"until is true only before the effect": {
			`steps: [{name: a, equivocate: [dave], until: "blocks == 0"}]`, later(evidence("bob", "dave")),
			"Failed", "did not become true",
		},
		"until is true only before the censored block": {
			`steps: [{name: a, censor: [alice], until: "won.alice == 0"}]`, nil, "Failed", "did not become true",
		},
		"a wipe": {wipe, nil, "Passed", "dave started without data"},
		"a wipe that fails": {
			wipe,
			func(n *network, _ *nettest.Observation) {
				for i := range n.test.Status.Steps {
					n.test.Status.Steps[i].Wiped = nil
				}
			},
			"Error", "the data of dave was not deleted",
		},
		"a node that is not restored": {
			wipe, func(n *network, _ *nettest.Observation) { n.blocks["dave"] = 1 }, "Failed", "was not restored",
		},
		"nodes that ignore an order to misbehave": {equivocate, ignoreMisbehavior, "Error", "dave has not accepted the order"},

		"fast transfers": {load + `steps: [{name: a, ` + fast + `}]`, transfers(1000), "Passed", "none twice"},
		"transfers that wait": {
			load + `steps: [{name: a, stop: [carol, dave], for: 8s, ` + fast + `}]`, transfers(1000),
			"Failed", "no quorum",
		},
		"transfers that are committed between two steps": {
			load + `steps: [{name: a, stop: [carol, dave], for: 8500ms}, {name: b, ` + fast + `}]`, transfers(1000),
			"Failed", `step "a" left 95 transfers of the test's own load waiting`,
		},
		"young transfers prove no latency": {
			load + `steps: [{name: a, stop: [carol, dave], for: 2s, until: "load.p99 < duration('5s')"}]`,
			transfers(1000),
			"Error", "load.p99 is not known",
		},
		"a slow chain": {load + `steps: [{name: a, for: 30s}]`, transfers(10), "Passed", "committed only 5 per second"},
		"a slow chain is not a slow load": {
			load + `steps: [{name: a, for: 30s}]`, transfers(10), "Passed", "was sent at its rate of 10 per second, but",
		},
		"a lost generator": {
			load + calm, later(func(_ *network, o *nettest.Observation) { o.Load = nil }),
			"Error", "the load generator does not respond",
		},
		"a replaced generator": {
			load + calm,
			func(n *network, o *nettest.Observation) {
				o.Load = &nettest.Load{Totals: &nettest.LoadTotals{Instance: fmt.Sprint(n.Status.Height)}}
			},
			"Error", "the load generator was replaced",
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNetwork(t, tt.spec)
			n.restart = true
			n.observe = func(n *network, o *nettest.Observation) {
				report(n, o)
				if tt.observe != nil {
					tt.observe(n, o)
				}
			}

			text := n.run(t)
			status := &n.test.Status
			text += "\n" + status.Cause
			for _, c := range status.Checks {
				text += "\n" + c.Name + ": " + c.Evidence
			}
			if status.Verdict != tt.verdict || !strings.Contains(text, tt.want) {
				t.Errorf("want %s with %q, got %s", tt.verdict, tt.want, text)
			}
			checkReport(t, status)
		})
	}
}

// checkReport checks that a verdict follows from the checks, and is explained.
func checkReport(t *testing.T, status *v1alpha1.PosTestStatus) {
	t.Helper()
	want := v1alpha1.VerdictPassed
	for _, c := range status.Checks {
		switch {
		case c.Evidence == "":
			t.Errorf("check %s has no evidence", c.Name)
		case c.Result == v1alpha1.CheckViolated:
			want = v1alpha1.VerdictFailed
		case c.Result == v1alpha1.CheckUnknown && want == v1alpha1.VerdictPassed:
			want = v1alpha1.VerdictError
		}
	}

	if status.Verdict != want {
		t.Errorf("the verdict is %s with the checks %+v", status.Verdict, status.Checks)
	}
	if want == v1alpha1.VerdictFailed && (status.Cause == "" || len(status.Nodes) == 0) {
		t.Errorf("the failure has the cause %q and the nodes %v", status.Cause, status.Nodes)
	}
}

func TestAddCheck(t *testing.T) {
	for _, always := range []string{"true", "false"} {
		for _, result := range []v1alpha1.CheckResult{"Held", "Violated", "Unknown"} {
			n := newNetwork(t, `steps: [{name: a, for: 1s, always: "`+always+`"}]`)
			n.run(t)

			nettest.AddCheck(&n.test.Status, n.now,
				v1alpha1.TestCheck{Name: "command", Result: result, Evidence: "it ran"})
			checkReport(t, &n.test.Status)
		}
	}
}

// The timeline of a long test is short, and still has every block and transfer.
func TestTimeline(t *testing.T) {
	n := newNetwork(t, "load: {rate: 10}\n"+`steps: [{name: a, for: 20m}, {name: b, stop: [dave], for: 5m}]`)
	var due int64
	load := transfers(1000)
	n.observe = func(n *network, o *nettest.Observation) {
		load(n, o)
		due = o.Load.Totals.Due
	}
	n.run(t)

	var blocks, inSamples, inSteps int64
	for _, s := range n.test.Status.Timeline {
		blocks += s.Won["alice"]
		inSamples += s.Committed
	}
	for _, s := range n.test.Status.Steps {
		inSteps += s.Load.Committed
	}

	// The final check has no block of its own, so it does not count the one before its start.
	const transfersPerBlock = 20
	betweenSteps := transfersPerBlock * (n.test.Status.Steps[2].FromHeight - n.test.Status.Steps[1].Height)

	if samples := len(n.test.Status.Timeline); samples < 100 || samples > 200 || blocks != n.Status.Height {
		t.Errorf("%d samples have %d of %d blocks", samples, blocks, n.Status.Height)
	}
	if due < 15000 || inSamples != due || inSteps != due-betweenSteps {
		t.Errorf("of %d transfers, the samples have %d and the steps %d", due, inSamples, inSteps)
	}
}
