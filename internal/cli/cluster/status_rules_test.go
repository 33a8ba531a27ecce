package cluster

import (
	"slices"
	"strings"
	"testing"
	"time"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/freshness"
	"github.com/posnet/posnet/internal/control/mining"
)

// matches reports whether an error contains a text, or both are absent.
func matches(err error, text string) bool {
	if err == nil {
		return text == ""
	}
	return text != "" && strings.Contains(err.Error(), text)
}

func networkWith(conditions ...metav1.Condition) *v1alpha1.PosNetwork {
	n := &v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Name: "net"}}
	n.Status.Conditions = conditions
	return n
}

func edited(n *v1alpha1.PosNetwork) *v1alpha1.PosNetwork {
	n.Generation++
	return n
}

func TestReadiness(t *testing.T) {
	const unreported = "the operator has not reported on the newest manifest yet"
	ready, unready := readyConditions()[0], unreadyConditions()[0]
	unknown := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionUnknown, Message: "no poll"}
	terse := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse}
	stalled := metav1.Condition{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionTrue}
	notStalled := metav1.Condition{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionFalse}

	for name, tt := range map[string]struct {
		network     *v1alpha1.PosNetwork
		reason, err string
	}{
		"ready":                        {networkWith(ready), "", ""},
		"ready before an edit":         {edited(networkWith(ready)), unreported, ""},
		"no status":                    {networkWith(), unreported, ""},
		"not ready":                    {networkWith(unready, notStalled), "bob is down", ""},
		"not ready, without a message": {networkWith(terse), "the condition Ready is False", ""},
		"unknown":                      {networkWith(unknown), "no poll", ""},
		"stalled":                      {networkWith(unready, stalled), "bob is down", "network net is stalled: bob is down"},
		"stalled before an edit":       {edited(networkWith(unready, stalled)), unreported, ""},
	} {
		if reason, err := networkPendingReason(tt.network); reason != tt.reason || !matches(err, tt.err) {
			t.Errorf("%s: got %q, %v", name, reason, err)
		}
		if err := readinessError([]v1alpha1.PosNetwork{*networkWith(ready), *tt.network}, new(cluster).title); !matches(err, tt.reason) {
			t.Errorf("%s: next to a ready network, got %v", name, err)
		}
	}
}

func TestMarkUnknown(t *testing.T) {
	networks := []v1alpha1.PosNetwork{*networkWith(readyConditions()...), *networkWith(readyConditions()...)}
	networks[1].Name = "old"
	markUnknown(networks, freshness.StaleError{"old": "no heartbeat"}, new(cluster).title)

	for i, want := range []bool{false, true} {
		status := networks[i].Status
		isKnown := slices.ContainsFunc(status.Conditions, func(c metav1.Condition) bool { return c.Status != metav1.ConditionUnknown })
		if (status.Phase == phaseUnknown) != want || isKnown == want {
			t.Errorf("%s has the status %+v", networks[i].Name, status)
		}
	}
}

func TestFindLastingIssue(t *testing.T) {
	because := func(reason string) *v1alpha1.PosNetwork {
		return networkWith(metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: reason})
	}

	for name, tt := range map[string]struct {
		network *v1alpha1.PosNetwork
		want    bool
	}{
		"jailed":             {because(v1alpha1.ConditionValidatorJailed), true},
		"banned":             {because(v1alpha1.ConditionValidatorBanned), true},
		"out of space":       {because("OutOfSpace"), true},
		"another issue":      {because("RollingOut"), false},
		"before the restart": {edited(because(v1alpha1.ConditionValidatorJailed)), false},
		"no status":          {networkWith(), false},
	} {
		if _, got := findLastingIssue(tt.network); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestRestartAndStart(t *testing.T) {
	for name, tt := range map[string]struct {
		spec                         v1alpha1.PosNetworkSpec
		started                      string
		restartErr, reason, startErr string
	}{
		"it is online":       {started: "alice"},
		"it is offline":      {started: "bob", reason: "waiting until bob has started"},
		"paused":             {spec: v1alpha1.PosNetworkSpec{Paused: true}, started: "bob", restartErr: "paused", startErr: "bob stays down"},
		"hibernated":         {spec: v1alpha1.PosNetworkSpec{Hibernate: true}, started: "bob", restartErr: "paused", startErr: "bob stays down"},
		"paused, but online": {spec: v1alpha1.PosNetworkSpec{Paused: true}, started: "alice", restartErr: "paused"},
	} {
		n := &v1alpha1.PosNetwork{Spec: tt.spec}
		n.Status.ValidatorStatuses = []v1alpha1.ValidatorStatus{{Name: "alice", Online: true}, {Name: "bob"}}

		if err := checkRestart(n); !matches(err, tt.restartErr) {
			t.Errorf("%s: the restart has the error %v", name, err)
		}
		if reason, err := startPendingReason(n, []string{tt.started}); reason != tt.reason || !matches(err, tt.startErr) {
			t.Errorf("%s: got %q, %v", name, reason, err)
		}
	}
}

func TestFindUnfinishedTest(t *testing.T) {
	for name, tt := range map[string]struct {
		test v1alpha1.PosTest
		want bool
	}{
		"it runs":            {testOf("net", ""), true},
		"it has failed":      {testOf("net", v1alpha1.VerdictFailed), false},
		"on another network": {testOf("other", ""), false},
	} {
		if _, got := findUnfinishedTest([]v1alpha1.PosTest{testOf("net", v1alpha1.VerdictPassed), tt.test}, "net"); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestCheckTest(t *testing.T) {
	passed := v1alpha1.PosTestStatus{Verdict: v1alpha1.VerdictPassed}
	running := v1alpha1.PosTestStatus{Conditions: unreadyConditions()}

	for name, tt := range map[string]struct {
		earlierUID types.UID
		status     v1alpha1.PosTestStatus
		waited     time.Duration
		isFinished bool
		err        string
	}{
		"a verdict":              {"a", passed, time.Hour, true, ""},
		"the first read":         {"", passed, 0, true, ""},
		"another test's verdict": {"b", passed, 0, false, "another one has its name"},
		"a long test":            {"a", running, time.Hour, false, ""},
		"no status yet":          {"a", v1alpha1.PosTestStatus{}, operatorTimeout, false, ""},
		"no status in time":      {"a", v1alpha1.PosTestStatus{}, operatorTimeout + 1, false, "no status after 2m0s"},
	} {
		earlier := &v1alpha1.PosTest{ObjectMeta: metav1.ObjectMeta{UID: tt.earlierUID}}
		later := &v1alpha1.PosTest{ObjectMeta: metav1.ObjectMeta{UID: "a"}, Status: tt.status}

		if isFinished, err := checkTest(earlier, later, tt.waited); isFinished != tt.isFinished || !matches(err, tt.err) {
			t.Errorf("%s: got %v, %v", name, isFinished, err)
		}
	}
}

func TestCheckMining(t *testing.T) {
	own, other := mining.Request{ID: "own", NetworkID: "id", Blocks: 1}, mining.Request{ID: "other", NetworkID: "id", Blocks: 1}
	running := v1alpha1.MiningStatus{State: v1alpha1.MiningRunning}

	for name, tt := range map[string]struct {
		stored     string
		last       v1alpha1.MiningStatus
		age        time.Duration
		isFinished bool
		err        string
	}{
		"succeeded":         {"", v1alpha1.MiningStatus{State: v1alpha1.MiningSucceeded}, time.Hour, true, ""},
		"failed":            {own.String(), v1alpha1.MiningStatus{State: v1alpha1.MiningFailed, Message: "halted"}, 0, false, "halted"},
		"another request":   {other.String(), running, 0, false, "another client"},
		"no request":        {"", running, 0, false, "another client"},
		"no report yet":     {own.String(), v1alpha1.MiningStatus{}, acceptTimeout, false, ""},
		"no report in time": {own.String(), v1alpha1.MiningStatus{}, acceptTimeout + 1, false, "has not reported"},
		"slow progress":     {own.String(), running, progressTimeout, false, ""},
		"no progress":       {own.String(), running, progressTimeout + 1, false, "has not reported"},
	} {
		n := networkWith()
		n.Annotations = map[string]string{v1alpha1.AnnotationMine: tt.stored}

		if isFinished, err := checkMining(n, own, tt.last, tt.age); isFinished != tt.isFinished || !matches(err, tt.err) {
			t.Errorf("%s: got %v, %v", name, isFinished, err)
		}
	}
}

func forwardingNetwork(name, target string) v1alpha1.PosNetwork {
	n := v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Name: name}}
	n.Spec.API.ForwardTo = target
	return n
}

func TestClosesOutsideClients(t *testing.T) {
	exposed := v1alpha1.API{Service: v1alpha1.APIService{Type: "LoadBalancer"}}
	restricted := exposed
	restricted.NetworkPolicyPeers = make([]networkingv1.NetworkPolicyPeer, 1)

	forwarding := exposed
	forwarding.ForwardTo = "behind"

	var networks []v1alpha1.PosNetwork
	for name, api := range map[string]v1alpha1.API{
		"exposed": exposed, "restricted": restricted, "plain": {}, "forwarding": forwarding, "behind": {},
	} {
		networks = append(networks, v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: v1alpha1.PosNetworkSpec{API: api}})
	}

	for _, n := range networks {
		if got := closesOutsideClients(networks, n.Name); got != (n.Name != "restricted" && n.Name != "plain") {
			t.Errorf("for a fork of %s: got %v", n.Name, got)
		}
	}
}

func TestFindForwarders(t *testing.T) {
	networks := []v1alpha1.PosNetwork{forwardingNetwork("net", ""), forwardingNetwork("earlier", "net"), forwardingNetwork("a", ""), forwardingNetwork("b", "a")}

	if got := findForwarders(networks, "net"); !slices.Equal(got, []string{"net", "earlier"}) {
		t.Errorf("got %v", got)
	}
}
