package nettest

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
	"github.com/posnet/posnet/node/rpc/message"
)

// viewFixture is a running test at one moment. Its methods change it, and return it for the next change.
// It puts one rule at its limit, whereas the tests in package testrun_test run from the first step to the verdict.
type viewFixture struct{ *view }

// viewTime returns a time after the start of the first step.
func viewTime(d time.Duration) metav1.MicroTime {
	return metav1.NewMicroTime(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC).Add(d))
}

// viewOf returns a test with a list of steps in YAML; empty: one step without faults. They are named a, b, c and so on.
// The test began at height 10, and each step has lasted 20 seconds and 10 blocks. A step named "later" has not begun.
// Alice, bob, carol and dave have the stakes 30, 27, 23 and 20. They are connected, idle, and have all blocks.
func viewOf(steps string) viewFixture {
	var spec v1alpha1.PosTest
	if err := yaml.UnmarshalStrict([]byte("["+cmp.Or(steps, "{}")+"]"), &spec.Spec.Steps); err != nil {
		panic(err)
	}
	for i := range spec.Spec.Steps {
		s := &spec.Spec.Steps[i]
		s.Name = cmp.Or(s.Name, string(rune('a'+i)))
		s.For.Duration = cmp.Or(s.For.Duration, time.Minute)
	}
	if strings.Contains(steps, "load.") || strings.Contains(steps, "probe:") {
		spec.Spec.Load = &v1alpha1.TestLoad{Rate: 10}
	}

	test, errs := New(&spec)
	if len(errs) > 0 {
		panic(errs.ToAggregate())
	}

	f := viewBeforeSteps(test)
	for _, s := range spec.Spec.Steps {
		if s.Name != "later" {
			f.next()
		}
	}
	return f
}

func viewBeforeSteps(test *Test) viewFixture {
	network := &v1alpha1.PosNetwork{}
	network.Spec.Builder = v1alpha1.Builder{When: "true", MaxRecords: 100}
	network.Spec.Consensus.ProposeTimeout.Duration = time.Second
	status := &v1alpha1.PosTestStatus{Network: &v1alpha1.TestedNetwork{
		Chain: &v1alpha1.TestedChain{}, Counters: map[string]v1alpha1.TestNodeCounters{},
	}}
	test.Plan(status)

	nodes := map[string]Node{}
	for _, name := range []string{"alice", "bob", "carol", "dave"} {
		network.Spec.Validators = append(network.Spec.Validators, v1alpha1.Validator{Name: name})
		network.Status.ValidatorStatuses = append(network.Status.ValidatorStatuses, v1alpha1.ValidatorStatus{Name: name})
		status.Nodes = append(status.Nodes, v1alpha1.TestedNode{Name: name, Responds: true, Step: stateIdle, Peers: 3})
		nodes[name] = Node{IsCaughtUp: true, Status: &message.Status{Voting: true, OnlineStake: 100, TotalStake: 100}}
	}

	f := viewFixture{newView(test, status, Observation{Time: viewTime(0).Time, Network: network, Nodes: nodes})}
	return f.stakes(30, 27, 23, 20).advance(0, 10)
}

// begin starts the next step, or the final check.
func (f viewFixture) begin() viewFixture {
	height := f.status.Network.Height
	f.status.Steps = append(f.status.Steps, v1alpha1.TestStepStatus{
		Name: f.test.steps[len(f.status.Steps)].Name, RequestTime: *f.now(), StartTime: f.now(), FromHeight: height, Height: height,
	})
	inputLog(f).beginStep()
	return f
}

// next starts the next step, and lets 20 seconds and 10 blocks pass.
func (f viewFixture) next() viewFixture { return f.begin().advance(20*time.Second, 10) }

// advance lets time pass. The last of the blocks is committed at its end.
func (f viewFixture) advance(d time.Duration, blocks int64) viewFixture {
	seen := f.status.Network
	f.poll(d, seen.Height+blocks)
	seen.Time = *f.now()
	seen.Height += blocks
	if blocks > 0 {
		seen.BlockTime = seen.Time
	}

	for name, n := range f.Nodes {
		n.Status.Height = uint64(seen.Height)
		f.row(name).Height = seen.Height
	}
	if len(f.status.Steps) > 0 {
		s := f.span()
		s.Duration.Duration += d
		s.Height = seen.Height
	}
	return f
}

// poll makes a later observation, which the status has not taken in.
func (f viewFixture) poll(d time.Duration, height int64) viewFixture {
	f.Time = f.Time.Add(d)
	f.at = f.Time
	f.Network.Status.Height = height
	return f
}

func (f viewFixture) span() *v1alpha1.TestStepStatus { return &f.status.Steps[len(f.status.Steps)-1] }

func (f viewFixture) with(change func(viewFixture)) viewFixture {
	change(f)
	return f
}

// reports changes the response of a node.
func (f viewFixture) reports(name string, change func(*message.Status)) viewFixture {
	change(f.Nodes[name].Status)
	return f
}

// lists changes the entry of a node in the status.
func (f viewFixture) lists(name string, change func(*v1alpha1.TestedNode)) viewFixture {
	change(f.row(name))
	return f
}

// down makes nodes stop responding. They count as stopped if the current step stops them.
func (f viewFixture) down(names ...string) viewFixture {
	current, _ := f.step()
	for _, name := range names {
		delete(f.Nodes, name)
		f.row(name).Responds = false
		f.row(name).Step = stateUnreachable
		if current.stops(name) {
			f.row(name).Step = stateStopped
		}
	}
	return f
}

// stakes sets those of alice, bob, carol and dave.
func (f viewFixture) stakes(stakes ...int64) viewFixture {
	for i, stake := range stakes {
		f.Network.Spec.Validators[i].Stake = stake
		f.status.Nodes[i].Stake = stake
		set(&f.status.Network.Chain.Weights, f.status.Nodes[i].Name, stake)
	}
	return f
}

func (f viewFixture) behind(name string, blocks int64) viewFixture {
	f.slowest, f.lag = name, blocks
	return f
}

func (f viewFixture) rule(when string) viewFixture {
	f.Network.Spec.Builder.When = when
	return f
}

func (f viewFixture) minInterval(d time.Duration) viewFixture {
	f.Network.Spec.Consensus.MinBlockInterval = &metav1.Duration{Duration: d}
	return f
}

func (f viewFixture) rate(perSecond int32) viewFixture {
	f.test.load = &v1alpha1.TestLoad{Rate: perSecond}
	return f
}

func (f viewFixture) disposable() viewFixture {
	f.Disposable = true
	return f
}

// edited applies the edit of the current step. It is not rolled out.
func (f viewFixture) edited() viewFixture {
	f.span().Generation = 2
	f.check(f.span().Name, checkApply).Evidence = "a pod is old"
	return f
}

// staking enables staking, with a window of 50 blocks for downtime. Dave's pool is the last one.
func (f viewFixture) staking() viewFixture {
	f.Network.Spec.Staking = &v1alpha1.Staking{Downtime: v1alpha1.DowntimePenalty{WindowBlocks: 50, MinSignedPercent: new(int32(50))}}
	f.Staking = &message.Staking{EpochEnd: 40}
	for _, n := range f.status.Nodes {
		pool := message.StakingValidator{Name: n.Name, ConfiguredStake: uint64(n.Stake), OwnStake: uint64(n.Stake)}
		f.Staking.Validators = append(f.Staking.Validators, pool)
	}
	return f
}

func (f viewFixture) punished(name string, state v1alpha1.ValidatorState) viewFixture {
	set(&f.status.Network.Chain.Penalties, name, state)
	f.row(name).Staking.State = state
	return f
}

// jailed jails a validator of a network with staking.
func (f viewFixture) jailed(name string, until int64) viewFixture {
	delegator(f).findPool(name).JailedUntil = uint64(until)
	f.row(name).Staking.JailedUntil = until
	return f.punished(name, v1alpha1.ValidatorJailed)
}

// values returns those of the current step, with all that an observation has.
func (f viewFixture) values() values { return variables{view: f.view}.of(f.span(), true) }

func viewExpression(text string) *expression.Expression {
	e, err := expressions.Compile(text)
	if err != nil {
		panic(err)
	}
	return e
}

// viewOutcome describes an outcome, such as "Failed agreement: a fork"; empty: the step continues.
func viewOutcome(o outcome) string {
	if o.check == nil {
		return string(o.verdict)
	}

	text := fmt.Sprintf("%s %s: %s", o.verdict, o.check.Name, o.message)
	if o.isTimeout {
		text += " (timeout)"
	}
	return text
}

// viewCases are examples of rules.
type viewCases[T any] []struct {
	rule    string
	fixture viewFixture
	want    T
}

// expect checks that a function returns exactly what each case wants.
func (cases viewCases[T]) expect(t *testing.T, get func(viewFixture) T) {
	t.Helper()

	for _, c := range cases {
		if got := get(c.fixture); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s:\n got %+v\nwant %+v", c.rule, got, c.want)
		}
	}
}

// expectText checks that a text contains what each case wants. If a case wants nothing, the text must be empty.
func (cases viewCases[T]) expectText(t *testing.T, get func(viewFixture) string) {
	t.Helper()

	for _, c := range cases {
		got, want := get(c.fixture), fmt.Sprint(c.want)
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s:\n got %q\nwant %q", c.rule, got, want)
		}
	}
}

// viewFacts joins the facts that are not empty.
func viewFacts(facts []string) string {
	return strings.Join(slices.DeleteFunc(facts, func(fact string) bool { return fact == "" }), "; ")
}
