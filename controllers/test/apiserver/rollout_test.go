package apiserver

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/await"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
)

const upgradedImage = "posnet.example/node:v2"

// podRecorder records the order in which pods are updated, and how many run. A pod counts from when it
// is ready until it is deleted: on a busy machine, later readiness probes can time out.
type podRecorder struct {
	mu         sync.Mutex
	order      []string        // validators, by the creation of their updated pods
	running    map[string]bool // validators
	minRunning int
	stop       func()
	done       chan struct{}
}

func (r *testEnv) watchPods(network string) *podRecorder {
	r.t.Helper()
	b := &podRecorder{running: map[string]bool{}, done: make(chan struct{})}
	namespace, selector := client.InNamespace(r.namespace), client.MatchingLabels{v1alpha1.LabelNetwork: network}

	var pods corev1.PodList
	if err := r.client.List(r.t.Context(), &pods, namespace, selector); err != nil {
		r.t.Fatal(err)
	}
	for _, p := range pods.Items {
		b.running[p.Labels[v1alpha1.LabelValidator]] = true
	}
	b.minRunning = len(b.running)

	// A watch without a version ends with an error if the cache of the API server is behind for some seconds.
	from := &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: pods.ResourceVersion}}
	w, err := r.client.Watch(context.Background(), &corev1.PodList{}, namespace, selector, from)
	if err != nil {
		r.t.Fatal(err)
	}
	b.stop = sync.OnceFunc(func() { w.Stop(); <-b.done })
	r.t.Cleanup(b.stop)
	go func() {
		defer close(b.done)
		for e := range w.ResultChan() {
			if p, ok := e.Object.(*corev1.Pod); ok && p.Name == resources.PodName(network, p.Labels[v1alpha1.LabelValidator]) {
				b.onEvent(p, e.Type)
			}
		}
	}()
	return b
}

func (b *podRecorder) onEvent(p *corev1.Pod, event watch.EventType) {
	b.mu.Lock()
	defer b.mu.Unlock()
	name := p.Labels[v1alpha1.LabelValidator]
	ready := slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue })
	switch {
	case event == watch.Deleted || !p.DeletionTimestamp.IsZero():
		delete(b.running, name)
	case ready:
		b.running[name] = true
	}
	if event == watch.Added && p.Spec.Containers[0].Image == upgradedImage {
		b.order = append(b.order, name)
	}
	b.minRunning = min(b.minRunning, len(b.running))
}

// result waits for the events of n updated pods, which can arrive after the pods are visible. It returns
// their order and the minimum number of running pods.
func (b *podRecorder) result(t *testing.T, n int) (string, int) {
	t.Helper()
	await.NoError(t, "the updated pods are recorded", func() error {
		b.mu.Lock()
		defer b.mu.Unlock()
		if len(b.order) < n {
			return fmt.Errorf("recorded %v", b.order)
		}
		return nil
	})
	b.stop()
	b.mu.Lock()
	defer b.mu.Unlock()
	return strings.Join(b.order, " "), b.minRunning
}

// Validators are updated one at a time, by ascending stake, and the quorum is never lost. A slow node does not count
// as offline here, because the polls of a test do not time out.
func TestRollout(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+activeBuilder)
	r.awaitReady("alpha")
	b := r.watchPods("alpha")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Image = upgradedImage })
	r.awaitImage("alpha", "carol", upgradedImage)
	r.awaitImage("alpha", "alice", upgradedImage)
	r.awaitReady("alpha")
	if order, minRunning := b.result(t, 4); order != "dave carol bob alice" || minRunning != 3 {
		t.Errorf("the order was %s, with at least %d running, want dave carol bob alice with 3", order, minRunning)
	}
	for _, e := range r.events("alpha") {
		if strings.HasPrefix(e, "Warning") && !strings.HasPrefix(e, "Warning ValidatorsOffline") {
			t.Errorf("there is an Event: %s", e)
		}
	}
}

// A builder rule restarts its validator only.
func TestBuilderRuleRollout(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", twoValidators+idleBuilder)
	r.awaitReady("alpha")
	before := r.pods("alpha")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) {
		s.Validators[1].Builder = &v1alpha1.BuilderOverride{When: "idle >= duration('200ms')"}
	})
	r.await("alpha", "bob has a new pod", func(*v1alpha1.PosNetwork) bool {
		bob := r.pods("alpha")["bob"]
		return bob != nil && bob.UID != before["bob"].UID
	})
	r.awaitReady("alpha")
	r.assertPodsUnchanged("alpha", before, "bob")
}

// A missing image stops the rollout at the first pod. Reverting the change repairs it.
func TestRolloutWithMissingImage(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", fourValidators+activeBuilder)
	r.awaitReady("alpha")
	before := r.pods("alpha")
	r.kubelet.InjectFaults(faults{MissingImage: upgradedImage})
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Image = upgradedImage })
	r.await("alpha", "the rollout stops", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionProgressing, "False RolloutBlocked: pod alpha-dave-0 cannot pull image "+upgradedImage) &&
			hasCondition(n, v1alpha1.ConditionDegraded, "True ImageUnavailable: Correct image")
	})
	r.awaitEvent("alpha", "Warning RolloutBlocked: dave does not start with the new template")
	height := r.get("alpha").Status.Height
	r.await("alpha", "there are new blocks", func(n *v1alpha1.PosNetwork) bool { return n.Status.Height > height })

	// A pod that is deleted meanwhile gets the previous image.
	r.delete(before["alice"])
	await.NoError(t, "alice has a new pod with the previous image", func() error {
		if p := r.pods("alpha")["alice"]; p == nil || p.UID == before["alice"].UID || p.Spec.Containers[0].Image != image {
			return fmt.Errorf("the pod is %v", p)
		}
		return nil
	})
	r.await("alpha", "alice is online", func(n *v1alpha1.PosNetwork) bool { return n.Status.OnlineStake == 80 })
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Image = "" })
	r.awaitReady("alpha")
	r.assertPodsUnchanged("alpha", before, "dave", "alice")
}

func TestRolloutWithImageMirror(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	testkube.MirrorImages(t, testkube.Shared(), r.namespace, "mirror.example/")
	r.apply("alpha", twoValidators+idleBuilder)
	r.awaitReady("alpha")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Image = upgradedImage })
	for _, name := range []string{"bob", "alice"} {
		r.awaitImage("alpha", name, "mirror.example/"+upgradedImage)
	}
	r.awaitReady("alpha")
}

func TestVolumeExpansion(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	class := &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{GenerateName: "grows-"}, Provisioner: "example.com/disks", AllowVolumeExpansion: new(bool)}
	*class.AllowVolumeExpansion = true
	r.create(class)
	r.apply("alpha", twoValidators+idleBuilder+"  storage: {size: 1Gi, storageClassName: "+class.Name+"}\n")
	r.awaitReady("alpha")
	before := r.pods("alpha")
	for _, step := range []struct{ edit, want string }{{"3Gi", "3Gi"}, {"2Gi", "3Gi"}, {"4Gi", "4Gi"}} {
		r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Storage.Size = resource.MustParse(step.edit) })
		await.NoError(t, "the claims request "+step.want, func() error {
			for name := range before {
				claim := &corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta(resources.ClaimName("alpha", name))}
				if r.exists(claim); claim.Spec.Resources.Requests.Storage().String() != step.want {
					return fmt.Errorf("%s requests %s: %s", claim.Name, claim.Spec.Resources.Requests.Storage(), formatStatus(r.get("alpha")))
				}
			}
			return nil
		})
	}
	r.awaitReady("alpha")
	r.assertPodsUnchanged("alpha", before)
}

func (r *testEnv) awaitImage(network, validator, image string) {
	r.t.Helper()
	await.NoError(r.t, validator+" runs "+image, func() error {
		p := r.pods(network)[validator]
		if p == nil || p.Spec.Containers[0].Image != image {
			return fmt.Errorf("the status is %s", formatStatus(r.get(network)))
		}
		return nil
	})
}
