//go:build e2e

package e2e

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// addWorker adds a worker with a new name and empty disks. Like the first ones, it registers with dnsTaint, and takes no
// pods before openWorker.
func (w *suite) addWorker(t *testing.T) kindNode {
	worker := kindNode{name: w.cluster.Name + "-worker-" + rand.String(5)}
	must(t, w.cluster.StartWorker(t.Context(), worker.name, w.image))

	worker.removeResolver(t)
	worker.addHostName(t, w.controlPlane(t))
	hasFirewall := worker.hasOwnImage(t)
	if hasFirewall {
		w.requireSameGuard(t, worker)
	}

	must(t, w.cluster.JoinWorker(t.Context(), worker.name))
	worker = w.awaitNode(t, worker.name)

	if hasFirewall {
		peers := w.peers(t, worker)
		worker.routePods(t, peers)
		for _, peer := range peers {
			peer.changeRoute(t, "add", worker)
		}
	}
	return worker
}

// awaitNode waits until a new node has its addresses, and only dnsTaint keeps pods away.
func (w *suite) awaitNode(t *testing.T, name string) kindNode {
	awaitObject(t, w, &corev1.NodeList{}, client.ObjectKey{Name: name}, "it is ready and has a pod range", func(node *corev1.Node) bool {
		return node != nil && node.Spec.PodCIDR != "" && len(node.Spec.Taints) == 1
	})

	nodes := w.nodes(t)
	return nodes[slices.IndexFunc(nodes, func(node kindNode) bool { return node.name == name })]
}

func (w *suite) openWorker(t *testing.T, worker kindNode) {
	must(t, w.cluster.Kubectl(t.Context(), nil, "taint", "node", worker.name, dnsTaint+"-"))
}

// destroyWorker deletes a worker with its disks and its Node.
func (w *suite) destroyWorker(t *testing.T, worker kindNode) {
	hasFirewall := worker.hasOwnImage(t)
	if hasFirewall {
		checkGuardCounters(t, worker)
	}

	worker.powerOff(t)
	must(t, w.kube.Delete(t.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: worker.name}}))

	// Docker can give the address to any other container.
	if hasFirewall {
		for _, peer := range w.peers(t, worker) {
			peer.changeRoute(t, "delete", worker)
		}
	}
	runShell(t, "", "docker rm --force --volumes "+worker.name)
}
