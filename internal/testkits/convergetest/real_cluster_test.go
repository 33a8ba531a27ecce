package convergetest

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	kube "sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/kubetest"
	"github.com/posnet/posnet/node/types"
)

// realCluster has the operator's own StatefulSets and budgets in a namespace. The test is their kubelet.
type realCluster struct {
	t       *testing.T
	client  kube.Client
	network *v1alpha1.PosNetwork
	sets    []*appsv1.StatefulSet // as the operator makes them
	images  map[string]string     // by the name of a revision
}

// memberState is what both clusters must agree on. A revision is its image.
type memberState struct {
	Current                string
	Pod                    string // empty: there is none
	IsTerminating, IsReady bool
}

func newRealCluster(t *testing.T) *realCluster {
	c := kubetest.Shared()
	if err := c.StartControllers(); err != nil {
		t.Fatal(err)
	}

	n := defaultManifest().DeepCopy()
	n.Namespace = c.Namespace(t)
	n.Spec.Validators = nil
	keys := map[string]topology.Keys{}
	for _, name := range nodeNames[:comparedMembers] {
		n.Spec.Validators = append(n.Spec.Validators, v1alpha1.Validator{Name: name, Stake: 1000})
		keys[name] = topology.Keys{Sign: types.GenerateKey().Public(), VRF: types.GenerateKey().Public()}
	}

	planned := must(topology.New(topology.Input{
		Name: n.Name, Spec: &n.Spec, Keys: keys, HostConfigs: resources.HostConfigs(n, keys),
		Authority: types.GenerateKey().Public(), Time: types.TimeOf(startTime), Nonce: types.Hash{1},
	}))

	r := &realCluster{t: t, client: c.Client, network: n, images: map[string]string{}}
	for _, v := range must(resources.New(resources.Input{Network: n, Topology: planned, Genesis: planned.Genesis})).Validators {
		r.sets = append(r.sets, v.StatefulSet)
	}

	return r
}

func (r *realCluster) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// apply leaves out the owner, which does not exist.
func (r *realCluster) apply(o kube.Object) {
	o.SetOwnerReferences(nil)
	r.check(r.client.Patch(r.t.Context(), o, kube.RawPatch("application/apply-patch+yaml", must(kube.Merge.Data(o))), kube.FieldOwner("test")))
}

func (r *realCluster) applySet(i int, model statefulSet) {
	set := r.sets[i].DeepCopy()
	set.Spec.Template.Spec.Containers[0].Image = model.template.image
	set.Spec.Template.Spec.NodeName = "machine" // the deletion of a pod without a node is immediate
	if model.isHeld {
		resources.HoldRevision(set)
	}
	if !model.isScaledUp {
		set.Spec.Replicas = new(int32)
	}

	r.apply(set)
}

func (r *realCluster) applyBudgets(b converge.Budget, allowsCritical bool) (budgets []*policyv1.PodDisruptionBudget) {
	r.check(r.client.DeleteAllOf(r.t.Context(), &policyv1.PodDisruptionBudget{}, kube.InNamespace(r.network.Namespace)))

	r.network.Spec.Disruption.AllowQuorumLoss = &allowsCritical
	for _, o := range resources.DisruptionBudgets(r.network, b) {
		budgets = append(budgets, o.(*policyv1.PodDisruptionBudget).DeepCopy())
		r.apply(o)
	}

	return budgets
}

func (r *realCluster) pod(i int) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: r.network.Namespace, Name: resources.PodName(r.network.Name, nodeNames[i])}}
}

func (r *realCluster) deletePod(i int) { r.check(r.client.Delete(r.t.Context(), r.pod(i))) }

func (r *realCluster) endPod(i int) {
	r.check(r.client.Delete(r.t.Context(), r.pod(i), kube.GracePeriodSeconds(0)))
}

func (r *realCluster) setPodStatus(i int, model pod) {
	p := r.pod(i)
	p.Status.Phase = corev1.PodRunning
	p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}
	if model.isReady {
		p.Status.Conditions[0].Status = corev1.ConditionTrue
	}

	r.check(r.client.Status().Patch(r.t.Context(), p, kube.MergeFrom(r.pod(i))))
}

// evict reports whether the budgets admit an eviction.
func (r *realCluster) evict(i int, isDryRun bool) bool {
	eviction := &policyv1.Eviction{DeleteOptions: &metav1.DeleteOptions{}}
	if isDryRun {
		eviction.DeleteOptions.DryRun = []string{metav1.DryRunAll}
	}

	err := r.client.SubResource("eviction").Create(r.t.Context(), r.pod(i), eviction)
	if !apierrors.IsTooManyRequests(err) {
		r.check(err)
	}

	return err == nil
}

// compare returns an error unless the controllers have seen all changes, and the members are as wanted.
func (r *realCluster) compare(want []memberState) error {
	var sets appsv1.StatefulSetList
	var pods corev1.PodList
	var budgets policyv1.PodDisruptionBudgetList
	for _, list := range []kube.ObjectList{&sets, &pods, &budgets} {
		r.check(r.client.List(r.t.Context(), list, kube.InNamespace(r.network.Namespace)))
	}

	var pending error
	var got []memberState
	for _, set := range sets.Items { // by name, as the members are
		own := selectPods(pods.Items, set.Spec.Selector)
		pending = cmp.Or(pending, checkSetStatus(set, own))
		got = append(got, r.describe(set, own))
	}
	for _, b := range budgets.Items {
		pending = cmp.Or(pending, checkBudgetStatus(b, selectPods(pods.Items, b.Spec.Selector)))
	}

	if pending == nil && !slices.Equal(got, want) {
		return fmt.Errorf("\nKubernetes has %+v\nthe model has  %+v", got, want)
	}

	return pending
}

func (r *realCluster) describe(set appsv1.StatefulSet, pods []corev1.Pod) memberState {
	if set.Status.ObservedGeneration == set.Generation {
		r.images[set.Status.UpdateRevision] = set.Spec.Template.Spec.Containers[0].Image
	}

	state := memberState{Current: r.images[set.Status.CurrentRevision]}
	for _, p := range pods {
		state.Pod = p.Spec.Containers[0].Image
		state.IsTerminating = p.DeletionTimestamp != nil
		state.IsReady = isAvailable(p)
	}

	return state
}

func selectPods(pods []corev1.Pod, selector *metav1.LabelSelector) []corev1.Pod {
	matches := must(metav1.LabelSelectorAsSelector(selector)).Matches

	return slices.DeleteFunc(slices.Clone(pods), func(p corev1.Pod) bool { return !matches(labels.Set(p.Labels)) })
}

func hasReadyCondition(p corev1.Pod) bool {
	return conditions.IsPodTrue(&p, corev1.PodReady)
}

func isAvailable(p corev1.Pod) bool { return hasReadyCondition(p) && p.DeletionTimestamp == nil }

func count(pods []corev1.Pod, holds func(corev1.Pod) bool) (n int32) {
	for _, p := range pods {
		if holds(p) {
			n++
		}
	}

	return n
}

func checkSetStatus(set appsv1.StatefulSet, pods []corev1.Pod) error {
	s := set.Status
	isUpdated := func(p corev1.Pod) bool {
		return p.Labels[appsv1.ControllerRevisionHashLabelKey] == s.UpdateRevision && p.DeletionTimestamp == nil
	}

	if s.ObservedGeneration != set.Generation || int(s.Replicas) != len(pods) ||
		s.ReadyReplicas != count(pods, hasReadyCondition) || s.UpdatedReplicas != count(pods, isUpdated) {
		return fmt.Errorf("the status of StatefulSet %s is outdated: %+v", set.Name, s)
	}

	return nil
}

func checkBudgetStatus(b policyv1.PodDisruptionBudget, pods []corev1.Pod) error {
	s := b.Status
	if s.ObservedGeneration != b.Generation || len(s.DisruptedPods) > 0 || s.CurrentHealthy != count(pods, isAvailable) {
		return fmt.Errorf("the status of budget %s is outdated: %+v", b.Name, s)
	}

	return nil
}
