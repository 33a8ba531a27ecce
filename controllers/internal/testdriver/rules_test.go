package testdriver

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/containers"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// newNetwork returns a network that was just polled. Its test is in the first of two steps, and has no orders. The
// validator a is scaled down, and b has a pod.
func newNetwork() *Network {
	network := &v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Name: "alpha", UID: "network"}}
	test := &v1alpha1.PosTest{ObjectMeta: metav1.ObjectMeta{Name: "test", UID: "test"}}
	test.Spec.Steps = make([]v1alpha1.TestStep, 2)
	test.Status.Steps = make([]v1alpha1.TestStepStatus, 1)
	test.Status.Network = &v1alpha1.TestedNetwork{UID: network.UID, Time: metav1.NewMicroTime(now)}

	return &Network{
		PosNetwork: network, Test: &Test{PosTest: test}, Now: now, Polled: &nodemonitor.Snapshot{Time: now},
		StatefulSets: map[string]*appsv1.StatefulSet{"a": {Spec: appsv1.StatefulSetSpec{Replicas: new(int32(0))}}},
		Pods:         map[string]*corev1.Pod{"b": {ObjectMeta: metav1.ObjectMeta{Name: "alpha-b-0"}}},
	}
}

func unchanged(*Network) {}

func notBegun(n *Network) { n.Test.Status.Steps = nil }

// wantReason checks a result that is empty, or else a reason with a given part.
func wantReason(t *testing.T, name, got, part string) {
	t.Helper()
	if (got == "") != (part == "") || !strings.Contains(got, part) {
		t.Errorf("%s: got %q, want %q", name, got, part)
	}
}

func TestFindRevocation(t *testing.T) {
	wipe := func(n *Network) { n.Test.orders.Wipe = []string{"a"} }
	order := func(f message.Faults) func(*Network) {
		return func(n *Network) { n.Test.orders.Faults = map[string]message.Faults{"a": f, "b": {}} }
	}

	for name, tt := range map[string]struct {
		change func(*Network)
		want   string
	}{
		"no orders":        {unchanged, ""},
		"a harmless fault": {order(message.Faults{Withhold: true}), ""},
		"equivocation":     {order(message.Faults{Equivocate: true}), "turned off"},
		"a wipe":           {wipe, "turned off"},
		"an allowed wipe": {func(n *Network) {
			wipe(n)
			n.PosNetwork.Spec.Disruption.AllowDestructiveTests = true
		}, ""},
		"paused": {func(n *Network) { n.PosNetwork.Spec.Paused = true }, "paused"},
		"paused before": {func(n *Network) {
			notBegun(n)
			n.PosNetwork.Spec.Paused = true
		}, ""},
		"another network":     {func(n *Network) { n.PosNetwork.UID = "new" }, "deleted"},
		"an unknown network":  {func(n *Network) { n.Test.Status.Network = nil }, "deleted"},
		"there is no network": {func(n *Network) { n.PosNetwork = nil }, ""},
	} {
		n := newNetwork()
		tt.change(n)
		wantReason(t, name, findRevocation(n.Test.PosTest, n.Test.orders, n.PosNetwork), tt.want)
	}
}

func TestFindUnsafeWipe(t *testing.T) {
	wipesNow := func(n *Network) { n.Test.orders.Wipe = []string{"a", "b"} }
	wipesLater := func(n *Network) { n.Test.Spec.Steps[1].Wipe = []string{"b"} }
	hasWiped := func(n *Network) { n.Test.Spec.Steps[0].Wipe = []string{"b"} }
	isLost := func(n *Network) {
		n.Pods["b"].Spec.NodeName = "host"
		n.Pods["b"].Status.Conditions = []corev1.PodCondition{{Type: corev1.ContainersReady, Status: corev1.ConditionTrue}}
	}
	isOverdueBy := func(d time.Duration) func(*Network) {
		return func(n *Network) { n.Pods["b"].DeletionTimestamp = &metav1.Time{Time: now.Add(-d)} }
	}

	const refusal = "the data of b was not deleted"
	for name, tt := range map[string]struct {
		wipe, pod func(*Network)
		want      string
	}{
		"a healthy pod":         {wipesNow, unchanged, ""},
		"a pod that ends":       {wipesNow, isOverdueBy(0), ""},
		"a pod that never ends": {wipesNow, isOverdueBy(time.Hour), refusal},
		"a lost host":           {wipesNow, isLost, refusal},
		"before a later wipe":   {wipesLater, isLost, refusal},
		"after the wipe":        {hasWiped, isLost, ""},
		"before the test":       {func(n *Network) { wipesLater(n); notBegun(n) }, isLost, ""},
	} {
		n := newNetwork()
		tt.wipe(n)
		tt.pod(n)
		wantReason(t, name, n.findUnsafeWipe(), tt.want)
	}
}

func TestPodsToKill(t *testing.T) {
	stop := func(n *Network) { n.Test.orders.Stop = []string{"a", "b"} }
	endsWithin := func(seconds int64) func(*Network) {
		return func(n *Network) {
			stop(n)
			n.Pods["b"].DeletionGracePeriodSeconds = &seconds
		}
	}

	for name, tt := range map[string]struct {
		change func(*Network)
		want   int
	}{
		"no orders":                 {unchanged, 0},
		"a test stops it":           {stop, 1},
		"a fault stops it":          {func(n *Network) { n.Test, n.FaultStops = nil, []string{"b"} }, 1},
		"the control loop agrees":   {func(n *Network) { stop(n); n.Test.LimitStops([]string{"b"}) }, 1},
		"the control loop refuses":  {func(n *Network) { stop(n); n.Test.LimitStops([]string{"a"}) }, 0},
		"it ends in two seconds":    {endsWithin(2), 1},
		"it ends within one second": {endsWithin(1), 0},
	} {
		n := newNetwork()
		if tt.change(n); len(n.podsToKill()) != tt.want {
			t.Errorf("%s: got %d pods, want %d", name, len(n.podsToKill()), tt.want)
		}
	}
}

func TestIsScaledDown(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*Network)
		want   bool
	}{
		"scaled down":      {unchanged, true},
		"a pod remains":    {func(n *Network) { n.Pods["a"] = &corev1.Pod{} }, false},
		"one replica":      {func(n *Network) { n.StatefulSets["a"].Spec.Replicas = new(int32(1)) }, false},
		"default replicas": {func(n *Network) { n.StatefulSets["a"].Spec.Replicas = nil }, false},
		"not observed yet": {func(n *Network) { n.StatefulSets["a"].Generation++ }, false},
		"no StatefulSet":   {func(n *Network) { clear(n.StatefulSets) }, false},
	} {
		n := newNetwork()
		if tt.change(n); n.isScaledDown("a") != tt.want {
			t.Errorf("%s: want %t", name, tt.want)
		}
	}
}

func TestOwnsLoad(t *testing.T) {
	for name, tt := range map[string]struct {
		change    func(*Network)
		test, uid string
		want      bool
	}{
		"its own":                   {notBegun, "test", "test", true},
		"of another test":           {unchanged, "other", "", false},
		"of an earlier namesake":    {unchanged, "test", "earlier", false},
		"of an older operator":      {unchanged, "test", "", true},
		"older, and it is too soon": {notBegun, "test", "", false},
		"no test runs":              {func(n *Network) { n.Test = nil }, "test", "test", false},
	} {
		n := newNetwork()
		pod := &corev1.Pod{}
		pod.Labels = map[string]string{v1alpha1.LabelTest: tt.test, v1alpha1.LabelTestUID: tt.uid}
		if tt.change(n); n.Test.ownsLoad(pod) != tt.want {
			t.Errorf("%s: want %t", name, tt.want)
		}
	}
}

func TestFindLoadFailure(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*Network)
		want   string
	}{
		"running":       {unchanged, ""},
		"gone":          {func(n *Network) { n.Test.loadPod = nil }, "evicted"},
		"being deleted": {func(n *Network) { n.Test.loadPod.DeletionTimestamp = &metav1.Time{Time: now} }, "evicted"},
		"not created yet": {func(n *Network) {
			notBegun(n)
			n.Test.loadPod = nil
		}, ""},
		"not needed": {func(n *Network) { n.Test.orders.Load, n.Test.loadPod = false, nil }, ""},
		"exited": {func(n *Network) {
			exited := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}
			n.Test.loadPod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: containers.Load, State: exited}}
		}, "exited"},
		"too old for data": {func(n *Network) {
			exited := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: "Error: unknown flag: --data-bytes\n"}}
			n.Test.loadPod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: containers.Load, State: exited}}
		}, "load.image"},
	} {
		n := newNetwork()
		n.Test.orders.Load, n.Test.loadPod = true, &corev1.Pod{}
		tt.change(n)
		wantReason(t, name, n.Test.findLoadFailure(), tt.want)
	}
}

func TestRestoredVerdict(t *testing.T) {
	chain := types.Hash{1}
	for name, tt := range map[string]struct {
		record runRecord
		id     types.Hash
		want   v1alpha1.Verdict
	}{
		"passed":         {runRecord{Verdict: v1alpha1.VerdictPassed, Network: chain}, chain, v1alpha1.VerdictPassed},
		"failed":         {runRecord{Verdict: v1alpha1.VerdictFailed, Network: chain}, chain, v1alpha1.VerdictFailed},
		"unfinished":     {runRecord{Network: chain}, chain, v1alpha1.VerdictError},
		"another chain":  {runRecord{Verdict: v1alpha1.VerdictPassed, Network: chain}, types.Hash{2}, v1alpha1.VerdictError},
		"unknown chains": {runRecord{Verdict: v1alpha1.VerdictPassed}, types.Hash{}, v1alpha1.VerdictError},
	} {
		if got, outcome := restoredVerdict(&tt.record, tt.id); got != tt.want {
			t.Errorf("%s: got %s (%s), want %s", name, got, outcome, tt.want)
		}
	}
}
