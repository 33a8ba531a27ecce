package nettest_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

// network is a network that obeys all orders. Tests change its behavior in hooks.
type network struct {
	*v1alpha1.PosNetwork
	test     *v1alpha1.PosTest
	compiled *nettest.Test
	orders   nettest.Orders
	now      time.Time
	load     *nettest.Load
	blocks   map[string]int64 // missing blocks by validator
	messages uint64           // that cross disconnected connections
	interval time.Duration    // between blocks; 0: the chain stands still without a quorum
	restart  bool             // the status is encoded and decoded before each update

	observe func(*network, *nettest.Observation) // changes an observation
}

var start = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func newNetwork(t *testing.T, spec string) *network {
	t.Helper()
	n := &network{PosNetwork: &v1alpha1.PosNetwork{}, test: &v1alpha1.PosTest{}, now: start, interval: 2 * time.Second, blocks: map[string]int64{}}
	n.Name, n.UID, n.Generation = "quickstart", "1", 1
	for i, name := range []string{"alice", "bob", "carol", "dave"} {
		stake := []int64{30, 27, 23, 20}[i]
		n.Spec.Validators = append(n.Spec.Validators, v1alpha1.Validator{Name: name, Stake: stake})
		n.Status.ValidatorStatuses = append(n.Status.ValidatorStatuses, v1alpha1.ValidatorStatus{Name: name, Stake: stake, EffectiveStake: stake, Online: true})
	}
	n.Status.TotalStake, n.Spec.Faucet.Enabled = 100, ptr.To(true)
	n.setCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, "")
	n.setCondition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, "")
	n.test.Name = "test"
	if err := yaml.UnmarshalStrict([]byte("network: quickstart\n"+spec), &n.test.Spec); err != nil {
		t.Fatal(err)
	}
	for i := range n.test.Spec.Steps {
		if s := &n.test.Spec.Steps[i]; s.For.Duration == 0 {
			s.For.Duration = time.Minute
		}
	}
	compiled, errs := nettest.New(n.test)
	if len(errs) > 0 {
		t.Fatal(errs.ToAggregate())
	}
	n.compiled = compiled
	return n
}

func (n *network) setCondition(name string, status metav1.ConditionStatus, message string) {
	n.Status.ObservedGeneration = n.Generation
	meta.SetStatusCondition(&n.Status.Conditions, metav1.Condition{
		Type: name, Status: status, Reason: "Reconciled", Message: message, LastTransitionTime: metav1.NewTime(n.now),
	})
}

// run updates the test every 500 ms until it has a verdict.
func (n *network) run(t *testing.T) string {
	t.Helper()
	for range 4000 {
		if status := &n.test.Status; status.Verdict != "" {
			finished := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionFinished)
			return fmt.Sprintf("%s: %s", status.Verdict, finished.Message)
		}
		n.advance(t)
	}
	t.Fatalf("no verdict; the status is %+v", n.test.Status)
	return ""
}

func (n *network) advance(t *testing.T) {
	t.Helper()
	n.now = n.now.Add(500 * time.Millisecond)
	n.commit()
	o := nettest.Observation{Time: n.now, Network: n.PosNetwork.DeepCopy(), Nodes: n.nodes(), Load: n.load}
	if n.observe != nil {
		n.observe(n, &o)
	}
	if n.restart {
		text, err := json.Marshal(n.test.Status)
		if err == nil {
			n.test.Status = v1alpha1.PosTestStatus{}
			err = json.Unmarshal(text, &n.test.Status)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	n.orders = n.compiled.Update(&n.test.Status, o)
	n.obey()
}

// commitTransfers puts all transfers of the load into the newest block. Their latency is one second per step so far.
func (n *network) commitTransfers() {
	totals := n.load.Totals
	totals.Latency.Add(time.Duration(len(n.test.Status.Steps))*time.Second, totals.Sent-totals.Committed)
	totals.Committed = totals.Sent
	totals.Blocks = append(totals.Blocks, nettest.LoadBlock{Height: n.Status.Height, Committed: totals.Committed})
}

// commit commits a block after each interval, if a quorum is connected.
func (n *network) commit() {
	var stake int64
	for _, v := range n.Status.ValidatorStatuses {
		if v.Online && len(n.orders.Faults[v.Name].Disconnect) < 2 {
			stake += v.EffectiveStake
		}
	}
	if n.interval > 0 && 3*stake > 2*n.Status.TotalStake && n.now.Sub(start)%n.interval == 0 {
		n.Status.Height++
		n.Status.ValidatorStatuses[0].Won++
		if n.load != nil {
			n.commitTransfers()
		}
	}
	for i := range n.Status.ValidatorStatuses {
		if v := &n.Status.ValidatorStatuses[i]; v.Online && len(n.orders.Faults[v.Name].Disconnect) < 2 {
			v.Height = n.Status.Height - n.blocks[v.Name]
		}
	}
}

func (n *network) nodes() map[string]nettest.Node {
	nodes := map[string]nettest.Node{}
	for _, v := range n.Status.ValidatorStatuses {
		if !v.Online {
			continue
		}
		status := &message.FaultStatus{Test: "test"}
		faults := n.orders.Faults[v.Name]
		for _, other := range faults.Disconnect {
			status.Links = append(status.Links, message.LinkFault{Validator: other, Disconnected: true, Received: n.messages})
		}
		for _, other := range slices.Sorted(maps.Keys(faults.Delay)) {
			status.Links = append(status.Links, message.LinkFault{Validator: other, Delay: faults.Delay[other]})
		}
		nodes[v.Name] = nettest.Node{IsCaughtUp: v.Height == n.Status.Height, Faults: status}
	}
	return nodes
}

func (n *network) obey() {
	for i := range n.Status.ValidatorStatuses {
		v := &n.Status.ValidatorStatuses[i]
		v.Online = !slices.Contains(n.orders.Stop, v.Name)
	}
	if n.orders.Edit != nil && json.Unmarshal(n.orders.Edit, &n.Spec) == nil {
		n.Generation++
		n.Status.ObservedGeneration = n.Generation
		nettest.RecordEdit(&n.test.Status, n.Generation)
	}
	if !n.orders.Load {
		n.load = nil
		return
	}
	if n.load == nil {
		n.load = &nettest.Load{Totals: &nettest.LoadTotals{}}
	}
	n.load.Totals.Due += 10
	n.load.Totals.Sent += 10
	n.load.Done = n.orders.StopLoad
}

const noQuorum = `
load: {rate: 200}
steps:
- {name: warm up, until: "height >= 10"}
- {name: one away, disconnect: [dave], for: 30s, always: "maxBlockTime < duration('10s')"}
- {name: no quorum, disconnect: [carol, dave], for: 20s, always: "blocks <= 1"}
- {name: recovery, until: "blocks >= 5 && lag == 0", for: 30s}
`

func TestVerdicts(t *testing.T) {
	stalledPolls := 0
	for name, tt := range map[string]struct {
		spec    string
		observe func(*network, *nettest.Observation)
		want    string // the beginning of the result
	}{
		"no quorum": {spec: noQuorum, want: "Passed: all steps passed, up to height"},
		"no steps":  {want: "Passed"},
		"a violated expression": {
			spec: `steps: [{name: one, disconnect: [carol, dave], always: "maxBlockTime < duration('10s')"}]`,
			want: `Failed: step "one": always "maxBlockTime < duration('10s')" is false at height 0: maxBlockTime = 10s`,
		},
		"a timeout": {
			spec: `steps: [{name: one, for: 10s, until: "blocks >= 50 || won.alice < 0"}]`,
			want: `Failed: step "one": until "blocks >= 50 || won.alice < 0" did not become true within 10s: at height 5, blocks = 5, won.alice = 5`,
		},
		"all variables": {
			spec: "load: {rate: 1}\n" + `steps: [{name: one, for: 10s}, {name: two, stop: [dave], for: 10s, ` +
				`until: "height == 10 && blocks == 4 && lag == 0 && equivocations == 0 && onlineStake == 0.8 && fair && maxBlockTime < duration('3s') && won['alice'] == 4 && ` +
				`load.sent > 80 && load.committed > 0 && load.rejected == 0 && ` +
				`load.p50 > duration('1.9s') && load.p99 < duration('2.1s') && load.slowdown > 1"}]`,
			observe: func(_ *network, o *nettest.Observation) {
				o.Network.Status.Fairness = &v1alpha1.Fairness{Draws: 1, Fair: true}
			},
			want: "Passed",
		},
		"a division by zero": {
			spec: `steps: [{name: one, always: "10 / blocks < 5"}]`,
			want: `Error: step "one": always: expression "10 / blocks < 5": division by zero`,
		},
		"a value that is never known": {
			spec: `steps: [{name: one, for: 2s, always: fair}]`,
			want: `Error: step "one": always "fair" was not checked: fair is not known yet`,
		},
		"an unknown validator": {
			spec: `steps: [{name: one, stop: [daev]}]`,
			want: `Error: step "one": network quickstart has no validator daev, only alice, bob, carol, dave`,
		},
		"a load without a faucet": {
			spec: noQuorum, observe: func(_ *network, o *nettest.Observation) { o.Network.Spec.Faucet.Enabled = nil },
			want: "Error: the faucet of network quickstart is disabled, and the load needs tokens",
		},
		"all disconnected": {
			spec: `steps: [{name: one, disconnect: [alice, bob, carol, dave]}]`,
			want: `Error: step "one": disconnect has no effect with all validators`,
		},
		"different blocks": {
			observe: func(n *network, o *nettest.Observation) {
				if n.Status.Height == 3 {
					meta.SetStatusCondition(&o.Network.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionDiverged, Status: metav1.ConditionTrue, Message: "alice and bob"})
				}
			},
			want: `Failed: step "blocks": two different blocks at one height: alice and bob`,
		},
		"an equivocation": {
			observe: func(n *network, o *nettest.Observation) { o.Network.Status.Evidence = n.Status.Height },
			want:    `Failed: step "blocks": validators equivocated 1 times`,
		},
		"a lost transfer": {
			spec: noQuorum,
			observe: func(n *network, o *nettest.Observation) {
				if n.Status.Height == 3 {
					o.Load = &nettest.Load{Error: "block 3 has it twice"}
				}
			},
			want: `Failed: step "warm up": the test's own load has failed: block 3 has it twice`,
		},
		"transfers that are never committed": {
			spec: noQuorum,
			observe: func(_ *network, o *nettest.Observation) {
				if o.Load != nil {
					o.Load.Done, o.Load.Pending = false, 7
				}
			},
			want: `Failed: step "final check": the network did not recover within 1m0s: 7 transfers of the test's own load are not committed`,
		},
		"a node that does not vote": {
			observe: func(_ *network, o *nettest.Observation) { o.Nodes["bob"] = nettest.Node{} },
			want:    `Failed: step "final check": the network did not recover within 1m0s: bob does not vote, or lacks blocks`,
		},
		"a network that never becomes ready": {
			observe: func(_ *network, o *nettest.Observation) {
				meta.SetStatusCondition(&o.Network.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Message: "no image"})
			},
			want: "Error: network quickstart is not ready: no image",
		},
		"a damaged network, for which no test waits": {
			observe: func(_ *network, o *nettest.Observation) {
				since := metav1.NewTime(o.Time.Add(-time.Minute))
				o.Network.Status.Conditions = []metav1.Condition{
					{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Message: "a ban"},
					{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionTrue, LastTransitionTime: since},
					{Type: v1alpha1.ConditionProgressing, Reason: "Reconciled"},
				}
				if stalledPolls++; stalledPolls <= 3 { // until then, the test must wait
					o.Network.Status.Conditions[0].Message = "a slow volume"
					o.Network.Status.Conditions[2].Reason = "VolumeUnavailable"
				} else if stalledPolls > 5 {
					o.Network.Status.Conditions[0].Message = "the test has waited too long"
				}
			},
			want: "Error: network quickstart is not ready: a ban",
		},
		"no network": {observe: func(_ *network, o *nettest.Observation) { o.Network = nil }, want: "Error: network quickstart does not exist"},
		"a load without funds": {
			spec: noQuorum, observe: func(_ *network, o *nettest.Observation) { o.Load, o.LoadError = nil, "no faucet" },
			want: "Error: the test's own load has not started: no faucet",
		},
		"a deleted network": {
			observe: func(n *network, o *nettest.Observation) {
				if n.Status.Height > 2 {
					o.Network = nil
				}
			},
			want: `Error: step "blocks": network quickstart was deleted during the test`,
		},
		"a hibernated network": {
			observe: func(n *network, o *nettest.Observation) { o.Network.Spec.Hibernate = n.Status.Height > 2 },
			want:    `Error: step "blocks": network quickstart was hibernated during the test`,
		},
		"an edited network": {
			observe: func(n *network, o *nettest.Observation) { o.Network.Generation += n.Status.Height / 3 },
			want:    `Error: step "blocks": network quickstart was edited during the test: edit it in a step, with apply`,
		},
		"a network that a known manager has edited": {
			observe: func(n *network, o *nettest.Observation) {
				o.Network.Generation += n.Status.Height / 3
				o.Editors = []string{"flux"}
			},
			want: `Error: step "blocks": network quickstart was edited during the test by the field manager flux: ` +
				`if that is a deployment tool, suspend its sync until the test ends`,
		},
		"a runner that was away": {
			observe: func(n *network, o *nettest.Observation) {
				if n.Status.Height == 3 {
					o.Time = o.Time.Add(time.Minute)
				}
			},
			want: `Error: step "blocks": the network was not observed for 1m1s, in which its faults have ended`,
		},
		"a node that keeps sending": {
			spec: noQuorum, observe: func(n *network, _ *nettest.Observation) { n.messages++ },
			want: `Error: step "one away": the step had no effect: disconnected validators still exchange messages`,
		},
		"a node without faults": {
			spec: noQuorum, observe: func(_ *network, o *nettest.Observation) { o.Nodes["dave"] = nettest.Node{IsCaughtUp: true} },
			want: `Error: step "one away": the step had no effect: dave is not disconnected from alice`,
		},
		"a node that does not stop": {
			spec:    `steps: [{name: one, stop: [dave]}]`,
			observe: func(_ *network, o *nettest.Observation) { o.Nodes["dave"] = nettest.Node{IsCaughtUp: true} },
			want:    `Error: step "one": the step had no effect: dave was not stopped`,
		},
		"an edit": {
			spec: `steps: [{name: one, apply: {image: new}, until: "blocks >= 1"}]`, want: "Passed",
		},
		"an edit that is not rolled out": {
			spec: `steps: [{name: one, for: 10s, apply: {image: new}, until: "blocks >= 1"}]`,
			observe: func(_ *network, o *nettest.Observation) {
				if o.Network.Spec.Image == "new" {
					meta.SetStatusCondition(&o.Network.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue, Message: "1 of 4 pods restarted"})
				}
			},
			want: `Failed: step "one": the network did not match its new spec within 10s: 1 of 4 pods restarted`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, restart := range []bool{false, true} {
				n := newNetwork(t, tt.spec)
				n.observe, n.restart = tt.observe, restart
				if got := n.run(t); !strings.HasPrefix(got, tt.want) {
					t.Errorf("with restarts: %v, the result is\n  %s\nwant\n  %s", restart, got, tt.want)
				}
				if o := n.orders; o.Faults != nil || o.Stop != nil || o.Load {
					t.Errorf("after the test, the orders are %+v", o)
				}
				if got := n.compiled.Update(&n.test.Status, nettest.Observation{Time: n.now}); got.Faults != nil || got.Load {
					t.Errorf("a finished test continues: %+v", got)
				}
			}
		})
	}
}

// The conditions follow kstatus: a test that passed is ready, another one is stalled.
func TestConditions(t *testing.T) {
	n := newNetwork(t, `steps: [{name: one, for: 2s}, {name: two, until: "height > 1"}]`)
	check := func(verdict v1alpha1.Verdict, want string) {
		t.Helper()
		var got []string
		for _, c := range n.test.Status.Conditions {
			got = append(got, fmt.Sprintf("%s=%s/%s", c.Type, c.Status, c.Reason))
		}
		if text := strings.Join(got, " "); text != want || n.test.Status.Verdict != verdict {
			t.Errorf("the verdict is %q with the conditions\n  %s\nwant\n  %s", n.test.Status.Verdict, text, want)
		}
	}
	nettest.Wait(&n.test.Status, n.now, "another test runs")
	check("", "Finished=False/Waiting Ready=False/Waiting Stalled=False/Waiting")
	n.advance(t)
	check("", "Finished=False/Running Ready=False/Running Stalled=False/Running")
	n.run(t)
	check(v1alpha1.VerdictPassed, "Finished=True/Passed Ready=True/Passed Stalled=False/Passed")
	n.test.Status = v1alpha1.PosTestStatus{}
	nettest.Abort(&n.test.Status, n.now, "the edit was rejected")
	check(v1alpha1.VerdictError, "Finished=True/Error Ready=False/Error Stalled=True/Error")
}

// Disconnected validators exchange messages with each other only. A stopped one cannot return before the next orders.
func TestFaults(t *testing.T) {
	n := newNetwork(t, `steps: [{name: one, disconnect: [carol, dave], stop: [bob]}]`)
	n.advance(t)
	text, err := json.Marshal(n.orders.Faults)
	const want = `{"alice":{"test":"test","disconnect":["carol","dave","bob"]},` +
		`"carol":{"test":"test","disconnect":["alice","bob"]},"dave":{"test":"test","disconnect":["alice","bob"]}}`
	if err != nil || string(text) != want {
		t.Errorf("the faults are\n  %s\nwant\n  %s", text, want)
	}
	n = newNetwork(t, `steps: [{name: one, delay: {by: 1ms, validators: [alice]}}]`)
	n.advance(t)
	if f := n.orders.Faults; len(f["alice"].Delay) != 3 || len(f["bob"].Delay) != 1 || f["bob"].Delay["alice"] != time.Millisecond {
		t.Errorf("the delays are %+v", f)
	}
}

func TestInvalidTests(t *testing.T) {
	for spec, want := range map[string]string{
		`steps: [{name: one, until: "block > 1"}]`:     `spec.steps[0].until: Invalid value: expression "block > 1": column 1: undeclared reference to 'block' (did you mean 'blocks'?); an expression is a CEL condition`,
		`steps: [{name: one, always: "height"}]`:       `spec.steps[0].always: Invalid value: expression "height": the result is of type int: it must be a bool, as in "blocks >= 5 && lag == 0"`,
		`steps: [{name: one, until: "load.sent > 1"}]`: `spec.steps[0].until: Invalid value: expression "load.sent > 1": load.sent requires spec.load`,
		`steps: [{name: one, apply: {validators: 7}}]`: `spec.steps[0].apply: Invalid value: not a part of a PosNetwork's spec: `,
	} {
		var test v1alpha1.PosTest
		if err := yaml.Unmarshal([]byte(spec), &test.Spec); err != nil {
			t.Fatal(err)
		}
		_, errs := nettest.New(&test)
		if len(errs) != 1 || !strings.HasPrefix(errs[0].Error(), want) {
			t.Errorf("%s:\n  %v\nwant\n  %s", spec, errs, want)
		}
	}
}

func TestDefault(t *testing.T) {
	n := newNetwork(t, "")
	for _, faucet := range []bool{false, true} {
		n.Spec.Faucet.Enabled = &faucet
		test := nettest.Default(n.PosNetwork)
		if _, errs := nettest.New(test); len(errs) > 0 || (test.Spec.Load != nil) != faucet || test.Spec.Network != "quickstart" {
			t.Errorf("with faucet %v the default is %+v: %v", faucet, test.Spec, errs)
		}
	}
}

// Full nodes win no blocks, and are not part of won.
func TestFullNodes(t *testing.T) {
	n := newNetwork(t, `steps: [{name: one, until: "blocks > 1"}]`)
	dave := &n.Status.ValidatorStatuses[3]
	dave.Stake, dave.EffectiveStake, dave.FullNode, n.Status.TotalStake = 0, 0, true, 80
	if got := n.run(t); !strings.HasPrefix(got, "Passed") {
		t.Error(got)
	}
	if won := n.test.Status.Steps[0].Won; len(won) != 3 || won["alice"] == 0 {
		t.Errorf("the winners are %v", won)
	}
}
