package kubetest

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/node"
)

// syncInterval is the interval at which each pod is synchronized, in addition to its changes.
const syncInterval = 200 * time.Millisecond

// FakeKubelet simulates the Kubernetes nodes of a cluster, for one namespace. It schedules pods, binds
// their volume claims, and runs each as a posnet node in this process. kube-controller-manager creates the
// pods.
type FakeKubelet struct {
	t         testing.TB
	namespace string
	client    client.Client // without a cache, because a new pod can be older than its ConfigMaps in a cache
	pods      client.Reader // from a cache
	dir       string        // of the volumes

	mu           sync.Mutex
	ports        *freeport.Block
	p2pAddresses map[string]string // local addresses by the name of the pod
	processes    map[string]*process
	faults       Faults
	hosts        []*Host
}

// Faults are faults that a test can inject.
type Faults struct {
	MissingImage   string          // an image that cannot be pulled
	OlderImage     string          // an image that does not implement the protocol of the network
	Unschedulable  bool            // new pods remain unschedulable
	VolumesPending bool            // new claims remain unbound
	SlowShutdown   bool            // deleted pods remain after their process has ended
	QuotaExceeded  bool            // new pods are rejected because of a quota
	NotReady       map[string]bool // names of pods that run but do not become ready
	NotStarted     map[string]bool // names of pods whose container is not started

	// Crashes is how often the container of a pod is killed for lack of memory and restarted, by the pod's UID.
	Crashes map[types.UID]int32
}

// StartFakeKubelet starts a fake kubelet for a namespace, and the controllers of the cluster if they do not
// run. At the end of the test it stops with all its pods.
func StartFakeKubelet(t testing.TB, c *Cluster, namespace string) *FakeKubelet {
	t.Helper()
	if err := c.StartControllers(); err != nil {
		t.Fatal(err)
	}
	ports, err := freeport.Allocate(freeport.Max)
	if err != nil {
		t.Fatal(err)
	}
	m, err := ctrl.NewManager(c.Config, ctrl.Options{
		Scheme: c.Client.Scheme(), Logger: logr.Discard(), Metrics: server.Options{BindAddress: "0"},
		Cache:      cache.Options{DefaultNamespaces: map[string]cache.Config{namespace: {}}},
		Controller: config.Controller{SkipNameValidation: ptr.To(true)},
	})
	if err != nil {
		t.Fatal(err)
	}
	k := &FakeKubelet{
		t: t, namespace: namespace, client: c.Client, pods: m.GetClient(), dir: t.TempDir(),
		ports: ports, p2pAddresses: map[string]string{}, processes: map[string]*process{},
	}
	if err := k.registerNode(defaultHost); err != nil {
		t.Fatal(err)
	}
	err = ctrl.NewControllerManagedBy(m).Named("kubelet").For(&corev1.Pod{}).WithOptions(controller.Options{MaxConcurrentReconciles: 4}).Complete(k)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() {
		if err := m.Start(ctx); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(func() {
		cancel()
		wg.Wait()
		for name := range k.processes {
			if err := k.stop(name); err != nil {
				t.Errorf("stop pod %s: %v", name, err)
			}
		}
		ports.Release()
	})
	return k
}

// InjectFaults replaces the current faults. The zero value removes them.
func (k *FakeKubelet) InjectFaults(f Faults) {
	k.t.Helper()
	if err := k.setQuota(f.QuotaExceeded); err != nil {
		k.t.Fatal(err)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.faults = f
}

// setQuota creates or deletes a quota that allows no further pod.
func (k *FakeKubelet) setQuota(exceeded bool) error {
	ctx := context.Background()
	quota := &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Namespace: k.namespace, Name: "small"},
		Spec:       corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{corev1.ResourcePods: resource.MustParse("0")}},
	}
	if exceeded {
		if err := k.client.Create(ctx, quota); err != nil {
			return client.IgnoreAlreadyExists(err)
		}
		quota.Status = corev1.ResourceQuotaStatus{Hard: quota.Spec.Hard, Used: quota.Spec.Hard} // as the quota controller does
		return k.client.Status().Update(ctx, quota)
	}
	if err := k.client.Delete(ctx, quota); err != nil {
		return client.IgnoreNotFound(err)
	}
	var sets appsv1.StatefulSetList
	if err := k.client.List(ctx, &sets, client.InNamespace(k.namespace)); err != nil {
		return err
	}
	for i := range sets.Items { // their controller retries with backoff, but at once after a change
		patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{"retry":"%d"}}}`, time.Now().UnixNano()))
		if err := k.client.Patch(ctx, &sets.Items[i], patch); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}

// Reconcile synchronizes a pod with its process.
func (k *FakeKubelet) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	p := &corev1.Pod{}
	err := k.pods.Get(ctx, request.NamespacedName, p)
	if apierrors.IsNotFound(err) {
		return ctrl.Result{}, k.stop(request.Name)
	}
	if err == nil && !k.isOnSilentHost(p) {
		err = k.syncPod(ctx, p)
	}
	// The pod can change concurrently. The next synchronization uses its new state.
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) && ctx.Err() == nil {
		k.t.Logf("fake kubelet: pod %s: %v", request, err)
	}
	return ctrl.Result{RequeueAfter: syncInterval}, nil
}

func (k *FakeKubelet) syncPod(ctx context.Context, p *corev1.Pod) error {
	r, faults := k.process(p.Name)
	if r != nil && (r.pod != p.UID || !p.DeletionTimestamp.IsZero() || r.restarts < faults.Crashes[p.UID] || r.isRetryDue()) {
		if err := k.stop(p.Name); err != nil {
			return err
		}
		r = nil
	}
	before := p.Status.DeepCopy()
	switch {
	case !p.DeletionTimestamp.IsZero() && faults.SlowShutdown:
		return nil
	case !p.DeletionTimestamp.IsZero():
		return k.remove(ctx, p)
	case p.Spec.NodeName == "" && p.Spec.SchedulerName != corev1.DefaultSchedulerName:
		return nil // another scheduler is responsible
	case len(p.Spec.SchedulingGates) > 0:
		return nil
	case p.Spec.NodeName == "":
		message, err := k.bindClaims(ctx, p, faults)
		if err == nil && message == "" {
			host := corev1.ObjectReference{Kind: "Node", Name: k.selectHost(p)}
			return k.client.SubResource("binding").Create(ctx, p, &corev1.Binding{Target: host})
		}
		if err != nil {
			return err
		}
		setCondition(p, corev1.PodScheduled, corev1.ConditionFalse, corev1.PodReasonUnschedulable, message)
	case r == nil && p.Spec.Containers[0].Image == faults.MissingImage:
		setWaiting(p, "ImagePullBackOff", fmt.Sprintf("Back-off pulling image %q: not found", faults.MissingImage))
	case r == nil && faults.NotStarted[p.Name]:
		setWaiting(p, "ContainerCreating", "")
	case slices.Contains(p.Spec.Containers[0].Command, "--version"): // the trial of an image
		p.Status.Phase = corev1.PodSucceeded
		setContainer(p, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "Completed"}}, false)
	case r == nil:
		return k.start(ctx, p, faults) // the next synchronization reports its status
	default:
		if r.node != nil && !maps.Equal(r.annotations, p.Annotations) {
			if err := k.writeConfig(ctx, p, r); err != nil {
				return err
			}
		}
		r.setStatus(ctx, p, faults.NotReady[p.Name])
	}
	if equality.Semantic.DeepEqual(before, &p.Status) {
		return nil
	}
	return k.client.Status().Update(ctx, p)
}

// bindClaims binds the volume claims of a pod. If the pod cannot be scheduled, it returns the reason.
func (k *FakeKubelet) bindClaims(ctx context.Context, p *corev1.Pod, f Faults) (reason string, err error) {
	if f.Unschedulable {
		return "0/1 nodes are available: 1 Insufficient cpu.", nil
	}
	for _, v := range p.Spec.Volumes {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		var c corev1.PersistentVolumeClaim
		if err := k.client.Get(ctx, client.ObjectKey{Namespace: k.namespace, Name: v.PersistentVolumeClaim.ClaimName}, &c); err != nil {
			return "", err
		}
		switch {
		case !c.DeletionTimestamp.IsZero(), c.Status.Phase != corev1.ClaimBound && f.VolumesPending:
			return "0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims.", nil
		case c.Status.Phase != corev1.ClaimBound:
			c.Status.Phase = corev1.ClaimBound
			if err := k.client.Status().Update(ctx, &c); err != nil {
				return "", err
			}
		}
	}
	return "", nil
}

// process returns the process of a pod, and the current faults. nil: it does not run.
func (k *FakeKubelet) process(pod string) (*process, Faults) {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.processes[pod], k.faults
}

// Address returns the address of a pod's client API, or an empty string if it is not running.
func (k *FakeKubelet) Address(p *corev1.Pod) string { return k.addresses(p).API }

// MetricsAddress returns the address of a pod's metrics, or an empty string if it is not running.
func (k *FakeKubelet) MetricsAddress(p *corev1.Pod) string { return k.addresses(p).Metrics }

func (k *FakeKubelet) addresses(p *corev1.Pod) node.Addresses {
	if r, _ := k.process(p.Name); r != nil && r.pod == p.UID {
		return r.addresses
	}
	return node.Addresses{}
}

func setCondition(p *corev1.Pod, kind corev1.PodConditionType, status corev1.ConditionStatus, reason, message string) {
	next := corev1.PodCondition{Type: kind, Status: status, Reason: reason, Message: message}
	if before := conditions.PodCondition(p, kind); before.Status == status {
		next.LastTransitionTime = before.LastTransitionTime
	} else if kind == corev1.PodReady {
		next.LastTransitionTime = metav1.Now()
	}

	p.Status.Conditions = slices.DeleteFunc(p.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == kind })
	p.Status.Conditions = append(p.Status.Conditions, next)
}

// RestoreVolume gives a claim the volume of a deleted one, by their UIDs. No pod may use either.
func (k *FakeKubelet) RestoreVolume(from, to types.UID) {
	k.t.Helper()
	if err := os.Rename(filepath.Join(k.dir, string(from)), filepath.Join(k.dir, string(to))); err != nil {
		k.t.Fatal(err)
	}
}

// remove reports the end of a deleted pod's containers, and then completes the deletion.
func (k *FakeKubelet) remove(ctx context.Context, p *corev1.Pod) error {
	p.Status.Phase = corev1.PodSucceeded
	setCondition(p, corev1.PodReady, corev1.ConditionFalse, "PodCompleted", "")
	for i := range p.Status.ContainerStatuses {
		if state := &p.Status.ContainerStatuses[i].State; state.Running != nil {
			*state = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}
		}
	}
	if err := k.client.Status().Update(ctx, p); err != nil {
		return err
	}

	return k.client.Delete(ctx, p, client.GracePeriodSeconds(0), client.Preconditions{UID: &p.UID})
}
