package freshness_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/freshness"
)

var now = time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)

// network has a validator that is online, and one that is not.
func network(heartbeatAge time.Duration) v1alpha1.PosNetwork {
	n := v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Name: "net"}}
	n.Status.LastHeartbeatTime = &metav1.Time{Time: now.Add(-heartbeatAge)}
	n.Status.ValidatorStatuses = []v1alpha1.ValidatorStatus{{Name: "alice", Online: true}, {Name: "bob"}}
	return n
}

func withoutHeartbeat(height int64) v1alpha1.PosNetwork {
	n := network(0)
	n.Status.LastHeartbeatTime = nil
	n.Status.Height = height
	return n
}

func podWith(conditions ...corev1.PodConditionType) *corev1.Pod {
	p := &corev1.Pod{Spec: corev1.PodSpec{NodeName: "worker"}}
	for _, c := range conditions {
		p.Status.Conditions = append(p.Status.Conditions, corev1.PodCondition{Type: c, Status: corev1.ConditionTrue})
	}
	return p
}

func podIsReady(string) (map[string]*corev1.Pod, bool) {
	return map[string]*corev1.Pod{"alice": podWith(corev1.PodReady)}, true
}

func podIsGone(string) (map[string]*corev1.Pod, bool)        { return nil, true }
func podsAreForbidden(string) (map[string]*corev1.Pod, bool) { return nil, false }

func TestObserve(t *testing.T) {
	const (
		maxAge       = converge.MaxHeartbeatAge
		oldHeartbeat = "the operator last confirmed it at 2030-01-01T11:"
		podsDiffer   = "it counts nodes whose pods are down (alice)"
	)
	type read struct {
		ago     time.Duration
		network v1alpha1.PosNetwork
	}
	namesake := network(time.Hour + time.Second)
	namesake.Namespace = "other"

	for name, tt := range map[string]struct {
		earlier []read
		network v1alpha1.PosNetwork
		pods    freshness.PodSource
		want    string
	}{
		"a heartbeat of the greatest age":  {nil, network(maxAge), podIsReady, ""},
		"an older heartbeat":               {nil, network(maxAge + 1), podIsReady, oldHeartbeat},
		"an online node has no pod":        {nil, network(0), podIsGone, podsDiffer},
		"the pods are unknown":             {nil, network(0), podsAreForbidden, ""},
		"an old heartbeat and no pods":     {nil, network(time.Hour), podsAreForbidden, oldHeartbeat},
		"the same heartbeat twice":         {[]read{{time.Second, network(time.Hour)}}, network(time.Hour), podIsReady, oldHeartbeat},
		"a renewal with a wrong clock":     {[]read{{maxAge, network(2 * time.Hour)}}, network(time.Hour), podIsReady, ""},
		"a renewal that may be too old":    {[]read{{maxAge + 1, network(2 * time.Hour)}}, network(time.Hour), podIsReady, oldHeartbeat},
		"a renewal outweighs the pods":     {[]read{{time.Second, network(time.Second)}}, network(0), podIsGone, ""},
		"a renewal in another namespace":   {[]read{{time.Second, namesake}}, network(time.Hour), podIsReady, oldHeartbeat},
		"an old operator changes a status": {[]read{{time.Second, withoutHeartbeat(1)}}, withoutHeartbeat(2), podIsGone, ""},
		"an old operator changes nothing":  {[]read{{time.Second, withoutHeartbeat(1)}}, withoutHeartbeat(1), podIsGone, podsDiffer},
		"a renewal before the last read": {
			[]read{{maxAge, network(2 * time.Hour)}, {time.Second, network(time.Hour)}}, network(time.Hour), podIsReady, "",
		},
		"a read does not prolong a renewal": {
			[]read{{maxAge + 1, network(2 * time.Hour)}, {time.Second, network(time.Hour)}}, network(time.Hour), podIsReady, oldHeartbeat,
		},
	} {
		log := freshness.Log{}
		for _, r := range tt.earlier {
			log.Observe(now.Add(-r.ago), podIsReady, r.network)
		}

		got, isStale := log.Observe(now, tt.pods, tt.network)["net"]
		if isStale != (tt.want != "") || !strings.HasPrefix(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestObserveJudgesEachNetwork(t *testing.T) {
	renewed, old, contradicted := network(time.Second), network(time.Hour), network(0)
	old.Name, contradicted.Name = "old", "contradicted"

	log := freshness.Log{}
	log.Observe(now, podIsReady, renewed)
	got := log.Observe(now, podIsGone, network(0), old, contradicted).Error()

	want := "the status of contradicted may be outdated: it counts nodes whose pods are down (alice); " +
		"the status of old may be outdated: the operator last confirmed it at 2030-01-01T11:00:00Z: " +
		"check that the operator runs and watches this namespace"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAwaitsHeartbeat(t *testing.T) {
	suspended := network(0)
	suspended.Spec.Hibernate = true
	suspended.Status.Phase = v1alpha1.PhaseHibernated

	grown := network(0)
	grown.Status.Height++

	for name, tt := range map[string]struct {
		earlier, later v1alpha1.PosNetwork
		want           bool
	}{
		"the same heartbeat":       {network(0), network(0), true},
		"only the height changes":  {network(0), grown, true},
		"the next heartbeat":       {network(time.Second), network(0), false},
		"the operator writes none": {withoutHeartbeat(1), withoutHeartbeat(1), false},
		"a suspended network":      {suspended, suspended, false},
	} {
		if got := freshness.AwaitsHeartbeat(&tt.earlier, &tt.later); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestIsDown(t *testing.T) {
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	with := func(p *corev1.Pod, container string, state corev1.ContainerState) *corev1.Pod {
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: container, State: state}}
		return p
	}

	deleted := podWith(corev1.PodReady)
	deleted.DeletionTimestamp = &metav1.Time{Time: now}

	for name, tt := range map[string]struct {
		pod  *corev1.Pod
		want bool
	}{
		"ready":               {podWith(corev1.ContainersReady, corev1.PodReady), false},
		"the node catches up": {with(podWith(), "node", running), false},
		"no pod":              {nil, true},
		"deleted":             {deleted, true},
		"its host is lost":    {with(podWith(corev1.ContainersReady), "node", running), true},
		"the node has exited": {with(podWith(), "node", corev1.ContainerState{}), true},
		"only a sidecar runs": {with(podWith(), "proxy", running), true},
	} {
		if got := freshness.IsDown(tt.pod); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
