//go:build e2e

package e2e

import (
	"net"
	"runtime"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	nodeclient "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/types"
)

// testNodePort reaches API and console from outside the cluster, without port forwarding.
func testNodePort(t *testing.T, w *suite) {
	if runtime.GOOS != "linux" {
		t.Skip("only a Linux host has a route to the containers of kind")
	}
	n := w.create(t, "exposed", specLines(
		"validators: [{name: alice, stake: 1}]",
		`builder: {when: "pool.size >= 1 || idle >= duration('2s')", interval: 250ms}`,
		"console: {enabled: true}",
		"api: {service: {type: NodePort}}",
	))
	n.awaitRunning(t)

	nodeurl.DisableProxy() // a proxy cannot reach the container
	var c *nodeclient.Client
	await.NoErrorWithin(t, testTimeout, "the API responds at its node port", func() (err error) {
		c, err = nodeclient.Dial(withTimeout(t, submitTimeout), n.nodePort(t, "api"), nodeclient.Options{})
		return err
	})
	defer c.Close()
	account := types.KeyedAccount(types.GenerateKey().Public())
	must(t, c.Merge(withTimeout(t, testTimeout), nodeclient.Mint(account, 7)))
	n.awaitBalance(t, "alice", account, 7)

	console, err := net.DialTimeout("tcp", n.nodePort(t, "console"), testTimeout)
	must(t, err)
	defer console.Close()
	must(t, console.SetDeadline(time.Now().Add(testTimeout)))
	if _, err := console.Read(make([]byte, 1)); err != nil {
		t.Errorf("the console sends no greeting: %v", err)
	}
}

// nodePort returns the host:port of a port of the Service for clients, on the control plane.
func (n *network) nodePort(t *testing.T, name string) string {
	t.Helper()
	var service corev1.Service
	must(t, n.kube.Get(t.Context(), n.objectKey(resources.APIName(n.key.Name)), &service))

	for _, port := range service.Spec.Ports {
		if port.Name == name && port.NodePort != 0 {
			return net.JoinHostPort(n.controlPlane(t).address, strconv.Itoa(int(port.NodePort)))
		}
	}
	t.Fatalf("the Service has no node port %s: %v", name, service.Spec.Ports)
	return ""
}
