//go:build e2e

package e2e

import (
	"net/http"
	"slices"
	"strconv"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

// testRollout changes the resources of all nodes and turns on their profiles, under load. The nodes restart one at a
// time, by ascending stake. The online stake stays above 2/3, and no record is lost.
func testRollout(t *testing.T, w *suite) {
	n := w.quickstart(t)
	n.checkProfiles(t, http.StatusNotFound)

	before := n.get(t)
	load, sampler := n.startLoad(t, n.validators(t)...), n.startSampler(t)
	requested := resource.MustParse("17Mi")
	n.edit(t, func(s *v1alpha1.PosNetworkSpec) {
		s.Template.Resources.Requests = corev1.ResourceList{corev1.ResourceMemory: requested}
		s.Pprof = true
	})
	byStake := []string{"dave", "carol", "bob", "alice"} // the lightest first
	var started []metav1.Time
	for _, validator := range byStake {
		pod := n.awaitPod(t, validator, "it is ready and requests 17Mi", func(pod *corev1.Pod) bool {
			return isPodReady(pod) && pod.Spec.Containers[0].Resources.Requests.Memory().Equal(requested)
		})
		started = append(started, pod.CreationTimestamp)
	}
	if !slices.IsSortedFunc(started, func(x, y metav1.Time) int { return x.Compare(y.Time) }) {
		t.Errorf("%v were started at %v, want ascending stake", byStake, started)
	}
	n.awaitRunning(t)
	sampler.checkQuorumKept(t)
	load.finish(t)
	n.checkConditionUnchanged(t, v1alpha1.ConditionQuorumLost, before)
	t.Logf("the longest pause between two blocks was %s", longestBlockInterval(n.checkSameBlocks(t), uint64(before.Status.Height)))

	n.checkProfiles(t, http.StatusOK)
}

// checkProfiles checks the status with which each node answers a request for a profile.
func (n *network) checkProfiles(t *testing.T, want int) {
	t.Helper()

	for _, validator := range n.validators(t) {
		pod := n.podKey(validator)
		status, body := n.suite.get(t, pod.Namespace, pod.Name, strconv.Itoa(resources.PortMetrics), "/debug/pprof/heap")
		if status != want {
			t.Errorf("the heap profile of %s has status %d, want %d: %.100q", validator, status, want, body)
		}
	}
}

// testStuckRollout sets an unavailable image. The rollout stops at the first pod, a condition
// contains the reason, and the chain continues. Reverting the change repairs the network.
func testStuckRollout(t *testing.T, w *suite) {
	n := w.quickstart(t)
	before := n.podIncarnations(t)
	n.edit(t, func(s *v1alpha1.PosNetworkSpec) {
		s.Image, s.Template.ImagePullPolicy = "posnet.invalid/posnet:none", corev1.PullNever
	})
	n.awaitPod(t, "dave", "its image is unavailable", func(pod *corev1.Pod) bool {
		return pod != nil && slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
			return c.State.Waiting != nil && c.State.Waiting.Reason == "ErrImageNeverPull"
		})
	})
	n.await(t, "a condition reports that dave's image is unavailable", func(now *v1alpha1.PosNetwork) bool {
		c := meta.FindStatusCondition(now.Status.Conditions, v1alpha1.ConditionProgressing)
		return c != nil && now.Status.Phase == v1alpha1.PhaseDegraded && containsAll(c.Message, n.podKey("dave").Name, "posnet.invalid/posnet:none")
	})
	n.awaitBlocks(t, "alice", 3)
	others := n.podIncarnations(t)
	delete(before, n.podKey("dave").Name)
	delete(others, n.podKey("dave").Name)
	n.edit(t, func(s *v1alpha1.PosNetworkSpec) { s.Image, s.Template.ImagePullPolicy = "", "" })
	n.awaitPod(t, "dave", "it is ready and runs the operator's image", isReadyWithImage(w.operatorPod(t).Spec.Containers[0].Image))
	n.awaitRunning(t)
	after := n.podIncarnations(t)
	delete(after, n.podKey("dave").Name)
	for name, incarnation := range before {
		if others[name] != incarnation || after[name] != incarnation {
			t.Errorf("%s was %s, then %s, then %s, want no restart", name, incarnation, others[name], after[name])
		}
	}
}
