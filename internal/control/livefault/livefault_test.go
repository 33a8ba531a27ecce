package livefault_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

var (
	names = []string{"a", "b", "c", "d"}
	start = time.Unix(1_800_000_000, 0)
)

func newNetwork(stakes ...int64) livefault.Network {
	n := &v1alpha1.PosNetwork{}
	n.Name = "net"
	for i, stake := range stakes {
		n.Spec.Validators = append(n.Spec.Validators, v1alpha1.Validator{Name: names[i], Stake: stake})
		n.Status.ValidatorStatuses = append(n.Status.ValidatorStatuses,
			v1alpha1.ValidatorStatus{Name: names[i], Stake: stake, EffectiveStake: stake, Online: true, Voting: true, ExecutedFrom: 1})
	}
	return livefault.Network{PosNetwork: n, IsDisposable: true}
}

func drawNetwork(t *rapid.T) livefault.Network {
	return newNetwork(rapid.SliceOfN(rapid.Int64Range(1, 9), len(names), len(names)).Draw(t, "stakes")...)
}

// drawFault returns a command, and the same fault as a step in YAML.
func drawFault(t *rapid.T) (command, step string) {
	some := rapid.SliceOfNDistinct(rapid.SampledFrom(names), 1, len(names), rapid.ID).Draw(t, "validators")
	list := strings.Join(some, ",")

	kinds := []string{"disconnect", "partition", "cut", "stop", "wipe", "equivocate", "withhold", "censor", "delay"}
	switch kind := rapid.SampledFrom(kinds).Draw(t, "kind"); kind {
	case "partition":
		return "partition " + list, "partition: [[" + list + "]]"
	case "cut":
		return "cut " + list + ":", "cut: [{from: [" + list + "]}]"
	case "delay":
		return "delay 1s " + list, "delay: {by: 1s, validators: [" + list + "]}"
	default:
		return kind + " " + list, kind + ": [" + list + "]"
	}
}

func TestSameLimitsAsTests(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := drawNetwork(t)
		command, step := drawFault(t)

		var test v1alpha1.PosTest
		if err := yaml.UnmarshalStrict([]byte("spec: {network: net, steps: [{name: one, "+step+"}]}"), &test); err != nil {
			t.Fatal(err)
		}
		compiled, errs := nettest.New(&test)
		if len(errs) > 0 {
			t.Fatal(errs)
		}

		want := compiled.CheckNetwork(&n.Spec)
		_, got := n.Admit(nil, livefault.NewRequest(command, start, time.Minute), start)
		if (got == nil) != (want == nil) {
			t.Fatalf("%s: the command has the error %v, the test %v", command, got, want)
		}
	})
}

// Faults add up while stakes, permissions and nodes change. Some are written to the annotation without a check.
func TestRandomCommands(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := drawNetwork(t)
		n.IsDisposable = false
		n.Spec.Disruption.AllowDestructiveTests = true
		now := start
		var requests []livefault.Request

		drawRequest := func(t *rapid.T) livefault.Request {
			command, _ := drawFault(t)
			return livefault.NewRequest(command, now, time.Duration(rapid.IntRange(1, 100).Draw(t, "seconds"))*time.Second)
		}
		drawValidator := func(t *rapid.T) *v1alpha1.ValidatorStatus {
			return &n.Status.ValidatorStatuses[rapid.IntRange(0, len(names)-1).Draw(t, "validator")]
		}

		t.Repeat(map[string]func(*rapid.T){
			"command": func(t *rapid.T) {
				if a, err := n.Admit(requests, drawRequest(t), now); err == nil {
					checkWipe(t, n, n.Plan(requests, now), a.Wipe)
					requests = a.Requests
				}
			},
			"annotate": func(t *rapid.T) { requests = append(requests, drawRequest(t))[max(0, len(requests)-9):] },
			"wait":     func(t *rapid.T) { now = now.Add(20 * time.Second) },
			"delegate": func(t *rapid.T) { drawValidator(t).EffectiveStake += 5 },
			"crash":    func(t *rapid.T) { v := drawValidator(t); v.Online, v.Voting = !v.Online, !v.Online },
			"permit":   func(t *rapid.T) { n.Spec.Disruption.AllowDestructiveTests = rapid.Bool().Draw(t, "allowed") },
			"":         func(t *rapid.T) { checkPlan(t, n, n.Plan(requests, now), now) },
		})
	})
}

func stakeOf(n livefault.Network, counts func(v1alpha1.ValidatorStatus) bool) (part, total int64) {
	for _, v := range n.Status.ValidatorStatuses {
		if total += v.EffectiveStake; counts(v) {
			part += v.EffectiveStake
		}
	}
	return part, total
}

func checkWipe(t *rapid.T, n livefault.Network, p livefault.Plan, wiped []string) {
	for _, name := range wiped {
		intact, total := stakeOf(n, func(v v1alpha1.ValidatorStatus) bool {
			order := p.Orders[v.Name]
			isFaulty := order.Withhold || order.Equivocate || slices.Contains(order.Disconnect, name)
			return v.Voting && !isFaulty && !slices.Contains(wiped, v.Name) && !slices.Contains(p.Stop, v.Name)
		})
		if 3*intact <= 2*total || !n.Spec.Disruption.AllowDestructiveTests {
			t.Fatalf("%s is wiped, with %d of %d stake intact", name, intact, total)
		}
	}
}

func checkPlan(t *rapid.T, n livefault.Network, p livefault.Plan, now time.Time) {
	lying, total := stakeOf(n, func(v v1alpha1.ValidatorStatus) bool { return p.Orders[v.Name].Equivocate })
	if 3*lying >= total || lying > 0 && !n.Spec.Disruption.AllowDestructiveTests {
		t.Fatalf("%d of %d stake equivocates", lying, total)
	}

	for name, order := range p.Orders {
		if order.Withhold && (order.Equivocate || order.Censor) || slices.Contains(p.Stop, name) {
			t.Fatalf("%s cannot follow %+v", name, order)
		}
		for _, other := range order.Disconnect {
			if !slices.Contains(p.Orders[other].Disconnect, name) || slices.Contains(order.Cut, other) {
				t.Fatalf("the ends of the link from %s to %s disagree", name, other)
			}
		}
		for _, notice := range order.Notices {
			if int64(notice.Until) <= now.UnixNano() {
				t.Fatalf("%s has ended", notice.Fault)
			}
		}
	}

	// Nodes that have no faults confirm none.
	healthy := map[string]*message.Status{}
	for _, name := range names {
		healthy[name] = &message.Status{StartedAt: 1}
	}
	hasEffect := len(p.Stop) > 0
	for _, order := range p.Orders {
		order.Notices = nil
		hasEffect = hasEffect || !order.IsEmpty()
	}
	for _, s := range p.Status(healthy, nil) {
		if s.State == v1alpha1.FaultActive && hasEffect {
			t.Fatalf("%s is active without a confirmation", s.Fault)
		}
	}
}

// obey returns the statuses of nodes that follow their orders.
func obey(p livefault.Plan) map[string]*message.Status {
	nodes := map[string]*message.Status{}
	for name, order := range p.Orders {
		f := &message.FaultStatus{Test: order.Test}
		for _, other := range order.Disconnect {
			f.Links = append(f.Links, message.LinkFault{Validator: other, Disconnected: true})
		}
		for _, other := range order.Cut {
			f.Links = append(f.Links, message.LinkFault{Validator: other, Cut: true})
		}
		if order.Withhold {
			f.Withhold = &message.FaultEffect{}
		}
		nodes[name] = &message.Status{StartedAt: 1, Faults: f}
	}
	return nodes
}

func TestExpectations(t *testing.T) {
	for faults, want := range map[string]string{
		"partition a,b":            "no group has a quorum: the chain halts",
		"disconnect d":             "the chain continues without d",
		"stop d; withhold c":       "the validators that vote have no quorum: the chain halts",
		"cut a:b":                  "the chain continues",
		"cut a,b:":                 "no group has a quorum in both directions: the chain can halt",
		"partition d; partition c": "no group has a quorum: the chain halts",
	} {
		var requests []livefault.Request
		for fault := range strings.SplitSeq(faults, "; ") {
			requests = append(requests, livefault.NewRequest(fault, start, time.Minute))
		}

		p := newNetwork(30, 27, 23, 20).Plan(requests, start)
		if got := p.Status(obey(p), nil)[0]; got.State != v1alpha1.FaultActive || got.Message != want {
			t.Errorf("%s: got %+v, want %q", faults, got, want)
		}

		ended := newNetwork(30, 27, 23, 20).Plan(requests, start.Add(time.Minute))
		if got := ended.Status(obey(p), nil); len(got) != 1 || got[0].State != v1alpha1.FaultEnding || ended.Status(nil, nil) != nil {
			t.Errorf("%s: after its end, the status is %+v", faults, got)
		}
	}
}

func FuzzAnnotation(f *testing.F) {
	for _, fault := range []string{"stop a", "wipe a", "delay 1s", "equivocate x", "\x1b"} {
		f.Add(fmt.Sprintf(`[{"fault":%q,"until":%q}]`, fault, start.Add(time.Hour).Format(time.RFC3339)))
	}

	f.Fuzz(func(t *testing.T, text string) {
		n := newNetwork(1, 1, 1, 1)
		n.Annotations = map[string]string{v1alpha1.AnnotationFaults: text}
		requests, _ := livefault.Stored(n.PosNetwork)

		statuses := n.Plan(requests, start).Status(nil, nil)
		for _, s := range statuses {
			if len(statuses) > livefault.MaxRequests || len(s.Fault) > message.MaxFaultNoticeBytes || len(s.Message) > 1000 {
				t.Fatalf("the status is too large: %+v", statuses)
			}
		}
	})
}

// A node that does not respond holds up exactly the faults that only it can apply.
func TestSilentNode(t *testing.T) {
	for fault, want := range map[string]v1alpha1.FaultState{
		"cut d:": v1alpha1.FaultPending, "withhold d": v1alpha1.FaultPending,
		"cut :d": v1alpha1.FaultActive, "disconnect d": v1alpha1.FaultActive, "withhold c": v1alpha1.FaultActive,
	} {
		requests := []livefault.Request{livefault.NewRequest(fault, start, time.Minute)}
		if !strings.HasPrefix(fault, "withhold d") {
			requests = append(requests, livefault.NewRequest("withhold d", start, time.Minute))
		}

		p := newNetwork(30, 27, 23, 20).Plan(requests, start)
		nodes := obey(p)
		delete(nodes, "d")
		if got := p.Status(nodes, nil)[0]; got.State != want {
			t.Errorf("%s: got %+v, want %s", fault, got, want)
		}
	}
}

func TestPendingDelegations(t *testing.T) {
	for pending, isAllowed := range map[int64]bool{19: true, 20: false} {
		n := newNetwork(30, 27, 23, 20)
		n.Status.Staking = &v1alpha1.StakingStatus{Pending: pending}
		for i, v := range n.Status.ValidatorStatuses {
			n.Status.ValidatorStatuses[i].Staking.OwnStake = v.Stake
		}

		if _, err := n.Admit(nil, livefault.NewRequest("equivocate d", start, time.Minute), start); (err == nil) != isAllowed {
			t.Errorf("%d pending tokens: got %v", pending, err)
		}
	}
}

// A node that has missed a fault causes a gap only if it has a part in it. The gap outlasts the report.
func TestGaps(t *testing.T) {
	for fault, hasGap := range map[string]bool{
		"withhold d": true, "cut :a": true, "disconnect d": true,
		"withhold a": false, "cut a:": false, "partition a,b": false,
	} {
		n := newNetwork(30, 27, 23, 20)
		for _, missed := range []map[string][]string{nil, {"c": {fault}, "d": {fault}}, nil} {
			p := n.Plan([]livefault.Request{livefault.NewRequest(fault, start, time.Minute)}, start)
			n.Status.Faults = p.Status(obey(p), missed)
		}

		if got := n.Status.Faults[0]; got.State != v1alpha1.FaultActive || strings.Contains(got.Message, "gap") != hasGap {
			t.Errorf("%s: got %+v", fault, got)
		}
	}
}

func TestRestored(t *testing.T) {
	for name, tt := range map[string]struct {
		wiped      v1alpha1.ValidatorStatus
		others     int64 // their height
		diverged   metav1.ConditionStatus
		isRestored bool
	}{
		"votes":         {v1alpha1.ValidatorStatus{Height: 5, EffectiveStake: 20, Voting: true}, 6, "False", true},
		"has no weight": {v1alpha1.ValidatorStatus{Height: 5}, 5, "False", true},
		"does not vote": {v1alpha1.ValidatorStatus{Height: 5, EffectiveStake: 20}, 5, "False", false},
		"lacks a block": {v1alpha1.ValidatorStatus{Height: 4, Voting: true}, 5, "False", false},
		"is ahead":      {v1alpha1.ValidatorStatus{Height: 6, Voting: true}, 5, "False", false},
		"not compared":  {v1alpha1.ValidatorStatus{Height: 5, Voting: true}, 15, "False", false},
		"has forked":    {v1alpha1.ValidatorStatus{Height: 5, Voting: true}, 5, "True", false},
	} {
		n := newNetwork(30, 27, 23, 20)
		n.Status.Height = 5
		a, err := n.Admit(nil, livefault.NewRequest("wipe d", start, time.Minute), start)
		if err != nil {
			t.Fatal(err)
		}

		tt.wiped.Name = "d"
		tt.wiped.Online = true
		n.Status.ValidatorStatuses = []v1alpha1.ValidatorStatus{{Name: "a", Online: true, Height: tt.others}, tt.wiped}
		n.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionDiverged, Status: tt.diverged}}

		if waiting, err := a.CheckRestored(n.PosNetwork); (waiting == "" && err == nil) != tt.isRestored {
			t.Errorf("%s: got %q, %v", name, waiting, err)
		}
	}
}

func TestValidatorWithoutWeightIsNoFullNode(t *testing.T) {
	n := newNetwork(30, 27, 23, 20)
	n.Status.ValidatorStatuses[3].EffectiveStake = 0

	_, err := n.Admit(nil, livefault.NewRequest("equivocate d", start, time.Minute), start)
	if err == nil || !strings.Contains(err.Error(), "does not count yet") {
		t.Errorf("got %v", err)
	}
}

func TestAwaitsEvidence(t *testing.T) {
	p := newNetwork(1, 1, 1, 1).Plan([]livefault.Request{livefault.NewRequest("equivocate d", start, time.Minute)}, start)
	nodes := obey(p)
	nodes["d"].Faults.Equivocate = &message.FaultEffect{}

	reworded := p.Status(nodes, nil)[0]
	reworded.Message = "other words"
	if !livefault.LacksEvidence(&reworded) {
		t.Errorf("%+v awaits no evidence", reworded)
	}

	nodes["a"].Equivocators = []message.Equivocator{{Name: "d"}}
	if s := p.Status(nodes, nil)[0]; livefault.LacksEvidence(&s) {
		t.Errorf("%+v still awaits evidence", s)
	}
}
