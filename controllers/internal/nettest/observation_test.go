package nettest

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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
			{Name: nodeContainer, State: tt.now, LastTerminationState: tt.last, RestartCount: tt.restarts},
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
