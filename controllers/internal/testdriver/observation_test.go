package testdriver

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/containers"
	"github.com/posnet/posnet/node/rpc/message"
)

// Each state in which a kubelet shows an exit counts it once.
func TestCrashCount(t *testing.T) {
	type state = corev1.ContainerState
	running := state{Running: &corev1.ContainerStateRunning{}}
	waiting := state{Waiting: &corev1.ContainerStateWaiting{}}
	exited := state{Terminated: &corev1.ContainerStateTerminated{Reason: "Completed"}}

	for name, tt := range map[string]struct {
		now, last            state
		restarts             int32
		isDeleted, isEvicted bool
		want                 int
	}{
		"starting":              {now: waiting},
		"running":               {now: running},
		"exited with code 0":    {now: exited, want: 1},
		"in backoff":            {now: waiting, last: exited, want: 1},
		"restarted":             {now: running, last: exited, restarts: 1, want: 1},
		"exited again":          {now: exited, last: exited, restarts: 1, want: 2},
		"deleted":               {now: exited, isDeleted: true},
		"deleted after a crash": {now: exited, last: exited, restarts: 1, isDeleted: true, want: 1},
		"evicted by a kubelet":  {now: exited, isEvicted: true},
	} {
		pod := &corev1.Pod{}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: "istio-proxy", State: exited, RestartCount: 7},
			{Name: containers.Node, State: tt.now, LastTerminationState: tt.last, RestartCount: tt.restarts},
		}
		if tt.isDeleted {
			pod.DeletionTimestamp = new(metav1.Unix(1, 0))
		}
		if tt.isEvicted {
			pod.Status.Phase = corev1.PodFailed
			pod.Status.Reason = "Evicted"
		}

		if p := observeProcess(pod); p.Crashes != tt.want || (p.Exit != "") != (tt.want > 0) {
			t.Errorf("%s: got %+v, want %d crashes", name, p, tt.want)
		}
	}
}

func TestFindUnsettled(t *testing.T) {
	reports := func(s *message.Status) func(*Network) {
		return func(n *Network) { n.Polled.Nodes = []nodemonitor.Node{{Node: conditions.Node{Name: "b", Status: s}}} }
	}

	for name, tt := range map[string]struct {
		change func(*Network)
		want   string
	}{
		"settled":                     {reports(&message.Status{}), ""},
		"a silent node":               {reports(nil), ""},
		"the oldest poll that counts": {func(n *Network) { n.Now = now.Add(2 * time.Second) }, ""},
		"an older poll":               {func(n *Network) { n.Now = now.Add(2*time.Second + 1) }, "not been polled"},
		"a validator is offline":      {func(n *Network) { n.NotCaughtUp = []string{"a"} }, "waiting for a"},
		"faults of a user":            {reports(&message.Status{Faults: &message.FaultStatus{Test: "posnet fault"}}), "fault clear"},
		"faults of a test":            {reports(&message.Status{Faults: &message.FaultStatus{}}), "b still has"},
		"evidence may be on its way":  {func(n *Network) { n.Polled.Time = now.Add(-1) }, "evidence"},
	} {
		var h History
		equivocates := &message.Status{Faults: &message.FaultStatus{}}
		equivocates.Faults.Equivocate = &message.FaultEffect{}
		h.observeEquivocation(&nodemonitor.Snapshot{Time: now.Add(-evidenceDelay), Nodes: []nodemonitor.Node{{Node: conditions.Node{Status: equivocates}}}})

		n := newNetwork()
		tt.change(n)
		h.observeEquivocation(n.Polled)
		wantReason(t, name, n.findUnsettled(&h), tt.want)
	}
}

func TestTimeOfTest(t *testing.T) {
	for name, tt := range map[string]struct {
		change    func(*Network)
		age, want time.Duration
	}{
		"waiting, with a recent poll": {notBegun, maxStartPollAge, 0},
		"waiting, without one":        {notBegun, maxStartPollAge + 1, maxStartPollAge + 1},
		"the faults still last":       {unchanged, message.MaxFaultDuration, 0},
		"the faults have expired":     {unchanged, message.MaxFaultDuration + 1, message.MaxFaultDuration + 1},
	} {
		n := newNetwork()
		n.Now = now.Add(tt.age)
		if tt.change(n); n.testTime().Sub(now) != tt.want {
			t.Errorf("%s: got %v, want %v", name, n.testTime().Sub(now), tt.want)
		}
	}
}

func TestObserve(t *testing.T) {
	for name, tt := range map[string]struct {
		change           func(*Network)
		isReady, hasNode bool
	}{
		"healthy":                      {notBegun, true, true},
		"unsettled before the test":    {func(n *Network) { notBegun(n); n.NotCaughtUp = []string{"a"} }, false, true},
		"unsettled during the test":    {func(n *Network) { n.NotCaughtUp = []string{"a"} }, true, true},
		"the stakes are unknown":       {func(n *Network) { n.Polled.Validators = nil }, false, true},
		"a response of an earlier pod": {func(n *Network) { n.Pods["b"].UID = "new" }, true, false},
	} {
		n := newNetwork()
		node := conditions.Node{Name: "b", Stake: 1, Status: &message.Status{Ready: true, Voting: true}}
		stakes := &message.Validators{TotalStake: 1, Validators: []message.Validator{{Name: "b", Stake: 1, EffectiveStake: 1}}}
		n.Polled.Nodes, n.Polled.Validators = []nodemonitor.Node{{Node: node}}, stakes
		input := func(at time.Time) conditions.Observation {
			return conditions.Observation{Time: at, Nodes: []conditions.Node{node}, Validators: stakes}
		}

		tt.change(n)
		o := new(Runner).observe(n, input, &History{})
		isReady := meta.IsStatusConditionTrue(o.Network.Status.Conditions, v1alpha1.ConditionReady)
		if _, hasNode := o.Nodes["b"]; isReady != tt.isReady || hasNode != tt.hasNode {
			t.Errorf("%s: ready %t, with the nodes %v", name, isReady, o.Nodes)
		}
	}
}
