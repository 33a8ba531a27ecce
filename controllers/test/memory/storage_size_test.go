package memory

import (
	"encoding/json"
	"maps"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/node/health/liveness"
)

const gib = 1 << 30

func (c *memoryCluster) wantSizes(want map[string]uint64) {
	c.t.Helper()

	var file struct{ Size map[string]uint64 }
	text := get(c, resources.PeersName(alpha.Name), &corev1.ConfigMap{}).Data["storage.json"]
	if err := json.Unmarshal([]byte(text), &file); err != nil || !maps.Equal(file.Size, want) {
		c.t.Fatalf("the nodes get %q, want the sizes %v", text, want)
	}
}

func (c *memoryCluster) templates() map[string]string {
	hashes := map[string]string{}
	for _, name := range []string{"a", "b", "c", "d"} {
		hashes[name] = c.statefulSet(name).Annotations[v1alpha1.AnnotationTemplate]
	}
	return hashes
}

// pollWaiting reports that some nodes wait for space.
func (c *memoryCluster) pollWaiting(names ...string) {
	c.advance(time.Minute)
	c.poll(c.lastPoll.Validators.Height)

	for _, name := range names {
		n := c.polledNode(name)
		n.Status.Ready, n.Status.VolumeFull, n.IsCaughtUp = false, true, false
		n.Standing = liveness.Standing{State: liveness.Behind}
		update(c, resources.PodName(alpha.Name, name), &corev1.Pod{}, func(p *corev1.Pod) { p.Status.Conditions = nil })
	}
}

func TestBoundIsTheLargestOfFieldRequestAndCapacity(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.reconcileAfter(time.Minute)
	c.wantSizes(map[string]uint64{"a": 10 * gib, "b": 10 * gib, "c": 10 * gib, "d": 10 * gib})

	update(c, resources.ClaimName(alpha.Name, "a"), &corev1.PersistentVolumeClaim{}, func(claim *corev1.PersistentVolumeClaim) {
		claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("11Gi")}
	})
	update(c, resources.ClaimName(alpha.Name, "b"), &corev1.PersistentVolumeClaim{}, func(claim *corev1.PersistentVolumeClaim) {
		claim.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("12Gi")}
	})
	c.reconcileAfter(time.Second)
	c.wantSizes(map[string]uint64{"a": 11 * gib, "b": 12 * gib, "c": 10 * gib, "d": 10 * gib})

	c.edit(func(s *v1alpha1.PosNetworkSpec) {
		s.Storage.Size = resource.MustParse("1Gi")
		s.Validators[2].Storage = &v1alpha1.StorageOverride{Size: new(resource.MustParse("13Gi"))}
	})
	c.reconcileAfter(time.Second)
	c.wantSizes(map[string]uint64{"a": 11 * gib, "b": 12 * gib, "c": 13 * gib, "d": 10 * gib})
}

func TestLargerSizeReachesWaitingNodesWithoutRestart(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.pollWaiting("a", "b", "c", "d")
	c.reconcile()

	revision := func() string { return get(c, podOfD, &corev1.Pod{}).Annotations[v1alpha1.AnnotationPeers] }
	oldRevision, oldTemplates := revision(), c.templates()

	c.edit(func(s *v1alpha1.PosNetworkSpec) {
		s.Storage.Size = resource.MustParse("20Gi")
		s.Validators[3].Storage = &v1alpha1.StorageOverride{Size: new(resource.MustParse("30Gi"))}
	})
	c.pollWaiting("a", "b", "c", "d")
	c.reconcile()

	c.wantSizes(map[string]uint64{"a": 20 * gib, "b": 20 * gib, "c": 20 * gib, "d": 30 * gib})
	c.wantDeleted()
	if revision() == oldRevision {
		t.Error("the kubelet has no reason to update the file")
	}
	if !maps.Equal(c.templates(), oldTemplates) {
		t.Error("a pod template has changed")
	}
}

// A node that an upgrade gives a bound may be above it. So may all others, and the chain would halt.
func TestRolloutStopsAtFirstNodeThatWaits(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	old := c.templates()
	updated := func() (names []string) {
		for name, hash := range c.templates() {
			if hash != old[name] {
				names = append(names, name)
			}
		}
		return names
	}

	c.edit(func(s *v1alpha1.PosNetworkSpec) {
		s.Image = "posnet.example/node:next"
		s.Disruption.AllowQuorumLoss = new(true)
	})
	c.reconcileAfter(time.Minute)
	first := updated()
	if len(first) != 1 {
		t.Fatalf("the rollout begins with %v", first)
	}

	podName := resources.PodName(alpha.Name, first[0])
	c.remove(podName, &corev1.Pod{})
	c.startPods(first...)
	for range 30 {
		c.pollWaiting(first...)
		c.reconcile()
	}
	if names := updated(); len(names) != 1 {
		t.Fatalf("%s waits, and the rollout has reached %v", first[0], names)
	}

	c.remove(podName, &corev1.Pod{})
	c.startPods(first...)
	c.reconcileAfter(time.Minute)
	c.reconcileAfter(time.Minute)
	if names := updated(); len(names) != 2 {
		t.Errorf("%s has space, and the rollout has reached %v", first[0], names)
	}
}
