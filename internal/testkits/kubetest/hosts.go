package kubetest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// defaultHost runs the pods for which there is no Host. It has no Lease.
const defaultHost = "machine"

// Host is a further Kubernetes node of a FakeKubelet, with a Node and a Lease.
type Host struct {
	Name string

	kubelet *FakeKubelet
	pods    []string

	renewing        sync.Mutex  // held during a heartbeat
	isSilent        atomic.Bool // its kubelet has stopped
	isUnschedulable atomic.Bool
}

// AddHost adds a host. The pods of these names are scheduled there, until it is cordoned or its loss is noticed.
func (k *FakeKubelet) AddHost(name string, pods ...string) *Host {
	h := &Host{Name: k.namespace + "-" + name, kubelet: k, pods: pods}
	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: corev1.NamespaceNodeLease, Name: h.Name}}
	h.check(k.registerNode(h.Name))
	h.check(k.client.Create(k.t.Context(), lease))

	renew := func(ctx context.Context) {
		h.renewing.Lock()
		defer h.renewing.Unlock()

		if !h.isSilent.Load() {
			patch := fmt.Sprintf(`{"spec":{"renewTime":%q}}`, time.Now().Format(metav1.RFC3339Micro))
			_ = k.client.Patch(ctx, lease, mergePatch(patch)) // the next renewal tries again
		}
	}
	var wg sync.WaitGroup
	wg.Go(func() { wait.UntilWithContext(k.t.Context(), renew, time.Second) })
	k.t.Cleanup(wg.Wait)

	k.mu.Lock()
	defer k.mu.Unlock()
	k.hosts = append(k.hosts, h)
	return h
}

// registerNode creates a Node that is ready. Otherwise an operator that may read Nodes would restart no pod there.
func (k *FakeKubelet) registerNode(name string) error {
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	if err := k.client.Create(k.t.Context(), node); client.IgnoreAlreadyExists(err) != nil {
		return err
	}

	// The API server taints each new Node as not ready, and no controller removes that here.
	return k.client.Patch(k.t.Context(), node, mergePatch(`{"spec":{"taints":null}}`))
}

// Node returns an object with the name of the host's Node.
func (h *Host) Node() *corev1.Node { return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: h.Name}} }

// StopKubelet ends the heartbeats of the host and the updates of its pods. Their processes continue.
func (h *Host) StopKubelet() {
	h.renewing.Lock()
	defer h.renewing.Unlock()

	h.isSilent.Store(true)
}

// PowerOff stops the kubelet and the processes.
func (h *Host) PowerOff() {
	h.StopKubelet()
	for _, pod := range h.pods {
		h.check(h.kubelet.stop(pod))
	}
}

// AbandonProcesses stops the kubelet, and lets the processes outlive their pods until the test ends. They still reach
// their peers. A later pod of the same name gets another address.
func (h *Host) AbandonProcesses() {
	h.StopKubelet()

	k := h.kubelet
	k.mu.Lock()
	defer k.mu.Unlock()

	for _, pod := range h.pods {
		if running := k.processes[pod]; running != nil {
			k.processes[h.Name+"/"+pod] = running
			k.p2pAddresses[h.Name+"/"+pod] = k.p2pAddresses[pod]
			delete(k.processes, pod)
			delete(k.p2pAddresses, pod)
		}
	}
}

// Cordon marks the host as unschedulable.
func (h *Host) Cordon() {
	h.check(h.kubelet.client.Patch(h.kubelet.t.Context(), h.Node(), mergePatch(`{"spec":{"unschedulable":true}}`)))
}

// NoticeLoss marks the Node and its pods, as the node lifecycle controller does after 40 to 50 seconds of silence.
func (h *Host) NoticeLoss() {
	k := h.kubelet
	h.isUnschedulable.Store(true)

	const unready = `{"status":{"conditions":[{"type":"ContainersReady","status":"True"},{"type":"Ready","status":"False"}]}}`
	for _, name := range h.pods {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: k.namespace, Name: name}}
		h.check(k.client.Status().Patch(k.t.Context(), pod, mergePatch(unready)))
	}

	const unknown = `{"status":{"conditions":[{"type":"Ready","status":"Unknown"}]}}`
	h.check(k.client.Status().Patch(k.t.Context(), h.Node(), mergePatch(unknown)))
}

func (h *Host) check(err error) {
	if err != nil {
		h.kubelet.t.Fatalf("host %s: %v", h.Name, err)
	}
}

func mergePatch(text string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(text)) }

// isCordoned also notices kubectl cordon.
func (h *Host) isCordoned() bool {
	node := h.Node()
	err := h.kubelet.client.Get(h.kubelet.t.Context(), client.ObjectKeyFromObject(node), node)

	return err == nil && node.Spec.Unschedulable
}

func (k *FakeKubelet) selectHost(p *corev1.Pod) string {
	k.mu.Lock()
	hosts := slices.Clone(k.hosts)
	k.mu.Unlock()

	for _, h := range hosts {
		if slices.Contains(h.pods, p.Name) && !h.isUnschedulable.Load() && !h.isCordoned() {
			return h.Name
		}
	}
	return defaultHost
}

func (k *FakeKubelet) isOnSilentHost(p *corev1.Pod) bool {
	k.mu.Lock()
	defer k.mu.Unlock()

	return slices.ContainsFunc(k.hosts, func(h *Host) bool { return h.Name == p.Spec.NodeName && h.isSilent.Load() })
}
