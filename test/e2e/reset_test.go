//go:build e2e

package e2e

import (
	"bufio"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

// testReset gives a network another genesis by an edit, and then repairs the loss of its keys with the plugin.
func testReset(t *testing.T, w *suite) {
	n := w.create(t, "again", fourValidators)
	old := n.awaitRunning(t)
	address, began := n.serviceAddress(t), time.Now()

	addStaking := func(s *v1alpha1.PosNetworkSpec) { s.Staking = &v1alpha1.Staking{} }
	if err := n.tryEdit(t, addStaking); err == nil || !strings.Contains(err.Error(), "spec.reset") {
		t.Fatalf("an edit of the genesis alone has the result %v", err)
	}

	n.requestReset(t, addStaking)
	second := n.awaitNewChain(t, old)
	if second.Status.Staking == nil || n.serviceAddress(t) != address {
		t.Errorf("the Service had the address %s, and has %s; the staking is %v", address, n.serviceAddress(t), second.Status.Staking)
	}
	n.checkWarnings(t, began)

	if _, err := exec.LookPath("kubectl"); err != nil {
		t.Skip("kubectl is not installed")
	}
	must(t, w.cluster.Kubectl(t.Context(), nil, "delete", "--namespace", w.namespace, "secret", "again-alice-keys", "again-authority"))
	p := newPlugin(t, w)
	awaitWatched := p.watch(t, "again")
	awaitWatched(`"height"`)

	printed := p.run(t, "reset", "again", "--yes")
	if id := n.awaitNewChain(t, second).Status.NetworkID; !strings.Contains(printed, id) {
		t.Errorf("the id is %s, and the plugin has printed: %s", id, printed)
	}
	awaitWatched(n.get(t).Status.HeadHash)
}

// watch runs kubectl posnet watch until the test ends. The result waits for a line with some text.
func (p *plugin) watch(t *testing.T, network string) (awaitLine func(text string)) {
	cmd := p.command(withTimeout(t, commandTimeout), "watch", "--network", network, "-o", "json")
	cmd.Stderr = t.Output()
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // so that it ends its forwarded port
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })

	lines := bufio.NewScanner(stdout)
	return func(text string) {
		for lines.Scan() {
			if strings.Contains(lines.Text(), text) {
				return
			}
		}
		t.Fatalf("watch has ended without %s", text)
	}
}

func (n *network) requestReset(t *testing.T, change func(*v1alpha1.PosNetworkSpec)) {
	id := n.get(t).Status.NetworkID
	n.edit(t, func(s *v1alpha1.PosNetworkSpec) {
		s.Reset = &v1alpha1.Reset{NetworkID: id}
		change(s)
	})
}

// awaitNewChain also checks that no node has first crashed, as it would with a file of the old chain.
func (n *network) awaitNewChain(t *testing.T, old *v1alpha1.PosNetwork) *v1alpha1.PosNetwork {
	now := n.awaitRunning(t)
	if now.Status.NetworkID == old.Status.NetworkID || now.UID != old.UID {
		t.Fatalf("the network has the same chain, or is another object: %+v", now)
	}

	n.network(n.key.Name).checkSameBlocks(t) // with clients that know no height of the old chain
	for _, name := range n.validators(t) {
		if container := n.pod(t, name).Status.ContainerStatuses[0]; container.RestartCount > 0 {
			t.Errorf("%s has crashed: %+v", name, container.LastTerminationState)
		}
	}
	return now
}

func (n *network) serviceAddress(t *testing.T) string {
	var service corev1.Service
	n.checkExists(t, &service, resources.APIName(n.key.Name))

	return service.Spec.ClusterIP
}
