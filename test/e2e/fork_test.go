//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	nodeclient "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// testFork forks a network with kubectl posnet. The fork has the balances and takes over the clients,
// while the original continues.
func testFork(t *testing.T, w *suite) {
	suitetest.NeedProgram(t, "kubectl")
	p := newPlugin(t, w)
	source := w.create(t, "origin", fourValidators+"  ledger: {blockReward: 0, devAccounts: {count: 2, balance: 1000}}\n")
	source.awaitRunning(t)
	p.run(t, "send", "--network", "origin", "--from", "dev0", "--to", "dev1", "50")
	out := p.run(t, "fork", "origin", "fork", "--take-service")
	fork := w.network("fork")
	t.Cleanup(func() { fork.delete(t) })
	if !strings.Contains(out, "fork runs with the 2 accounts of origin after block ") {
		t.Errorf("kubectl posnet fork printed\n%s", out)
	}

	p.run(t, "send", "--network", "fork", "--from", "dev1", "--to", "dev0", "7")
	for _, tt := range []struct{ network, account, want string }{
		{"fork", "dev0", "957"}, {"fork", "dev1", "1043"}, {"origin", "dev0", "950"}, {"origin", "dev1", "1050"},
	} {
		if got := strings.TrimSpace(p.run(t, "balance", "--network", tt.network, tt.account)); got != tt.want {
			t.Errorf("%s has %s tokens on %s, want %s", tt.account, got, tt.network, tt.want)
		}
	}
	source.awaitBlocks(t, "alice", 2)
	fork.awaitServiceLeadsHere(t, "origin")

	// The snapshot and the original are not needed any longer.
	snapshot := &v1alpha1.PosSnapshot{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: fork.get(t).Spec.Ledger.Snapshot}}
	must(t, w.kube.Delete(t.Context(), snapshot))
	awaitObject(t, w, &corev1.ConfigMapList{}, fork.objectKey(v1alpha1.SnapshotConfigMap(snapshot.Name)), "it is deleted",
		func(c *corev1.ConfigMap) bool { return c == nil })
	source.edit(t, func(spec *v1alpha1.PosNetworkSpec) { spec.Hibernate = true })
	p.run(t, "restart", "fork")
	fork.awaitServiceLeadsHere(t, "origin")
}

// awaitServiceLeadsHere waits until clients of another network's Service reach this network.
func (n *network) awaitServiceLeadsHere(t *testing.T, other string) {
	t.Helper()
	url := fmt.Sprintf("ws://%s/api/v1/namespaces/%s/services/%s:%d/proxy/ws",
		n.proxy, n.namespace, resources.APIName(other), resources.PortAPI)
	await.NoErrorWithin(t, testTimeout, "the Service leads to "+n.key.Name, func() error {
		c, err := nodeclient.Dial(withTimeout(t, testTimeout), url, nodeclient.Options{})
		if err != nil {
			return err
		}
		defer c.Close()
		status, err := c.Status(withTimeout(t, testTimeout))
		if err == nil && status.Network != n.key.Name {
			err = fmt.Errorf("it leads to %s", status.Network)
		}
		return err
	})
}
