//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	nodeclient "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// network is one PosNetwork of the cluster.
type network struct {
	*suite
	key client.ObjectKey
	// heightTracker is shared by all clients, so that a read from one node waits for the newest
	// block that another node has returned.
	heightTracker *nodeclient.HeightTracker
}

func (w *suite) network(name string) *network {
	return &network{w, client.ObjectKey{Namespace: w.namespace, Name: name}, &nodeclient.HeightTracker{}}
}

// fourValidators are validators of which any one can fail: none has a third of the stake.
const fourValidators = `
  validators:
    - {name: alice, stake: 30}
    - {name: bob, stake: 27}
    - {name: carol, stake: 23}
    - {name: dave, stake: 20}
  builder: {when: "pool.size >= 1 || idle >= duration('2s')", interval: 250ms}
`

// create creates a network with the given lines of the spec. It deletes the network and its data
// when the test ends.
func (w *suite) create(t *testing.T, name, spec string) *network {
	t.Helper()
	n := w.network(name)
	n.apply(t, "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: "+name+"}\nspec:"+spec)
	t.Cleanup(func() {
		if !t.Failed() || os.Getenv("E2E_KEEP") != "1" {
			n.delete(t)
		}
	})
	return n
}

// apply applies a manifest like "kubectl apply --server-side".
func (n *network) apply(t *testing.T, manifest string) {
	t.Helper()
	must(t, n.tryApply(t, manifest))
}

func (n *network) tryApply(t *testing.T, manifest string) error {
	t.Helper()
	var object unstructured.Unstructured
	must(t, yaml.Unmarshal([]byte(manifest), &object.Object))
	object.SetNamespace(n.key.Namespace)
	return n.kube.Apply(withTimeout(t, testTimeout), client.ApplyConfigurationFromUnstructured(&object), client.FieldOwner("e2e"), client.ForceOwnership)
}

// edit changes the spec like "kubectl edit".
func (n *network) edit(t *testing.T, change func(*v1alpha1.PosNetworkSpec)) {
	t.Helper()
	must(t, n.tryEdit(t, change))
}

// tryEdit is like edit, and returns the error. The operator can write the status at the same time, which
// is a conflict.
func (n *network) tryEdit(t *testing.T, change func(*v1alpha1.PosNetworkSpec)) error {
	t.Helper()
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		now := n.get(t)
		change(&now.Spec)
		return n.kube.Update(t.Context(), now)
	})
}

func (n *network) get(t *testing.T) *v1alpha1.PosNetwork {
	t.Helper()
	var now v1alpha1.PosNetwork
	must(t, n.kube.Get(withTimeout(t, testTimeout), n.key, &now))
	return &now
}

// await waits until found returns true for the current generation's status.
func (n *network) await(t *testing.T, what string, found func(*v1alpha1.PosNetwork) bool) *v1alpha1.PosNetwork {
	t.Helper()
	return awaitObject(t, n.suite, &v1alpha1.PosNetworkList{}, n.key, what, func(now *v1alpha1.PosNetwork) bool {
		return now != nil && now.Status.ObservedGeneration == now.Generation && found(now)
	})
}

// awaitCondition waits until a condition has a status.
func (n *network) awaitCondition(t *testing.T, condition string, status metav1.ConditionStatus) *v1alpha1.PosNetwork {
	t.Helper()
	return n.await(t, fmt.Sprintf("%s is %s", condition, status), func(now *v1alpha1.PosNetwork) bool {
		return meta.IsStatusConditionPresentAndEqual(now.Status.Conditions, condition, status)
	})
}

// checkConditionUnchanged checks that a condition has not changed since an earlier status, not even
// temporarily.
func (n *network) checkConditionUnchanged(t *testing.T, condition string, since *v1alpha1.PosNetwork) {
	t.Helper()
	was, is := meta.FindStatusCondition(since.Status.Conditions, condition), meta.FindStatusCondition(n.get(t).Status.Conditions, condition)
	if was == nil || is == nil || was.Status != is.Status || !was.LastTransitionTime.Equal(&is.LastTransitionTime) {
		t.Errorf("condition %s is %+v, was %+v, want no change", condition, is, was)
	}
}

// awaitRunning waits until all validators are online and their chains match.
func (n *network) awaitRunning(t *testing.T) *v1alpha1.PosNetwork {
	t.Helper()
	return n.await(t, "it is ready", func(now *v1alpha1.PosNetwork) bool {
		return now.Status.ObservedGeneration == now.Generation && now.Status.Height > 0 &&
			meta.IsStatusConditionTrue(now.Status.Conditions, v1alpha1.ConditionReady)
	})
}

// awaitHeight waits until the status has a height.
func (n *network) awaitHeight(t *testing.T, height int64) *v1alpha1.PosNetwork {
	t.Helper()
	return n.await(t, "height "+strconv.FormatInt(height, 10), func(now *v1alpha1.PosNetwork) bool { return now.Status.Height >= height })
}

// delete deletes the network, including the retained volumes and keys.
func (n *network) delete(t *testing.T) {
	t.Helper()
	ctx := context.WithoutCancel(t.Context())
	gone := &v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Namespace: n.key.Namespace, Name: n.key.Name}}
	must(t, client.IgnoreNotFound(n.kube.Delete(ctx, gone, client.PropagationPolicy(metav1.DeletePropagationForeground))))
	ours := []client.DeleteAllOfOption{client.InNamespace(n.key.Namespace), client.MatchingLabels{v1alpha1.LabelNetwork: n.key.Name}}
	for _, kind := range []client.Object{&corev1.PersistentVolumeClaim{}, &corev1.Secret{}, &corev1.ConfigMap{}} {
		must(t, n.kube.DeleteAllOf(ctx, kind, ours...))
	}
}

// validators returns the names of the validators in the spec.
func (n *network) validators(t *testing.T) []string {
	t.Helper()
	return topology.ValidatorNames(&n.get(t).Spec)
}

// pod returns the current pod of a validator.
func (n *network) pod(t *testing.T, validator string) *corev1.Pod {
	t.Helper()
	var pod corev1.Pod
	must(t, n.kube.Get(withTimeout(t, testTimeout), n.podKey(validator), &pod))
	return &pod
}

func (n *network) podKey(validator string) client.ObjectKey {
	return client.ObjectKey{Namespace: n.key.Namespace, Name: resources.PodName(n.key.Name, validator)}
}

// awaitPod waits until found returns true for a validator's pod, which is nil if there is none.
func (n *network) awaitPod(t *testing.T, validator, what string, found func(*corev1.Pod) bool) *corev1.Pod {
	t.Helper()
	return awaitObject(t, n.suite, &corev1.PodList{}, n.podKey(validator), what, found)
}

func isPodReady(pod *corev1.Pod) bool {
	return pod != nil && pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// podIncarnations returns a text for each pod that changes when the pod is replaced or its
// container restarts.
func (n *network) podIncarnations(t *testing.T) map[string]string {
	t.Helper()
	var pods corev1.PodList
	must(t, n.kube.List(withTimeout(t, testTimeout), &pods, client.InNamespace(n.key.Namespace), client.MatchingLabels{v1alpha1.LabelNetwork: n.key.Name}))
	incarnations := map[string]string{}
	for _, pod := range pods.Items {
		restarts := int32(0)
		for _, c := range pod.Status.ContainerStatuses {
			restarts += c.RestartCount
		}
		incarnations[pod.Name] = fmt.Sprintf("%s, restarted %d times", pod.UID, restarts)
	}
	return incarnations
}

// url returns the URL of the client API of a validator's node.
func (n *network) url(validator string) string {
	return "ws://" + n.proxy + podPath(n.key.Namespace, resources.PodName(n.key.Name, validator), strconv.Itoa(resources.PortAPI)) + "/ws"
}

// dial connects to a validator's node.
func (n *network) dial(t *testing.T, validator string) *nodeclient.Client {
	t.Helper()
	c, err := nodeclient.Dial(withTimeout(t, testTimeout), n.url(validator), nodeclient.Options{HeightTracker: n.heightTracker})
	if err != nil {
		t.Fatalf("%s of %s: %v", validator, n.key.Name, err)
	}
	t.Cleanup(c.Close)
	return c
}

// specLines formats lines of a spec for create.
func specLines(lines ...string) string { return "\n  " + strings.Join(lines, "\n  ") + "\n" }

// containsAll reports whether a text contains all parts.
func containsAll(text string, parts ...string) bool {
	return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(text, part) })
}
