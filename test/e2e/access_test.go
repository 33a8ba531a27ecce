//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/resources"
)

// clientPod requests the status of a node once. Its arguments are the image and the address.
const clientPod = `
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  restartPolicy: Never
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: client
      image: %s
      imagePullPolicy: Never
      command: [posnet, call, status, --url, %q]
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
`

// testDefaultAccess connects to a network from its own namespace, and from another one.
//
// The other tests use the API server's proxy. That passes only because no NetworkPolicy applies to traffic from a pod's own
// host. A network on another host than the control plane's needs a NodePort.
func testDefaultAccess(t *testing.T, w *suite) {
	n := w.quickstart(t)
	address := fmt.Sprintf("%s.%s.svc:%d", resources.APIName(n.key.Name), n.key.Namespace, resources.PortAPI)

	if !w.reaches(t, address) {
		t.Fatal("a pod of the network's namespace does not reach the API")
	}

	if w.controlPlane(t).hasOwnImage(t) {
		t.Skip("the bridge of hack/kind-node enforces no NetworkPolicy")
	}
	if w.withNamespace(t, "stranger").reaches(t, address) {
		t.Error("a pod of another namespace reaches the API")
	}
}

// reaches reports whether a pod in the suite's namespace gets a response from a node.
func (w *suite) reaches(t *testing.T, address string) bool {
	t.Helper()

	w.network("client").apply(t, fmt.Sprintf(clientPod, w.image, address))
	key := client.ObjectKey{Namespace: w.namespace, Name: "client"}
	pod := awaitObject(t, w, &corev1.PodList{}, key, "it has ended", func(p *corev1.Pod) bool {
		return p != nil && (p.Status.Phase == corev1.PodSucceeded || p.Status.Phase == corev1.PodFailed)
	})
	must(t, w.kube.Delete(t.Context(), pod))

	return pod.Status.Phase == corev1.PodSucceeded
}
