//go:build e2e

package e2e

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// kindNode is a Kubernetes node of the cluster.
type kindNode struct {
	name     string // also of its container
	address  string
	podRange string
}

// nodes returns the nodes by name, which puts the control plane before the workers.
func (w *suite) nodes(t *testing.T) []kindNode {
	t.Helper()

	var list corev1.NodeList
	must(t, w.kube.List(t.Context(), &list))

	var nodes []kindNode
	for _, node := range list.Items {
		i := slices.IndexFunc(node.Status.Addresses, func(a corev1.NodeAddress) bool { return a.Type == corev1.NodeInternalIP })
		if i < 0 {
			t.Fatalf("%s has no internal address: %v", node.Name, node.Status.Addresses)
		}
		nodes = append(nodes, kindNode{name: node.Name, address: node.Status.Addresses[i].Address, podRange: node.Spec.PodCIDR})
	}
	return nodes
}

func (w *suite) controlPlane(t *testing.T) kindNode { return w.nodes(t)[0] }

func (w *suite) workers(t *testing.T) []kindNode { return w.nodes(t)[1:] }

// peers returns all other nodes.
func (w *suite) peers(t *testing.T, node kindNode) []kindNode {
	return slices.DeleteFunc(w.nodes(t), func(other kindNode) bool { return other.name == node.name })
}

// connectNodes lets the nodes find each other without a resolver, and connects their pod networks. It must run before
// the first pod gets an address.
func (w *suite) connectNodes(t *testing.T) {
	must(t, w.cluster.Kubectl(t.Context(), nil, "wait", "nodes", "--all", "--for=jsonpath={.spec.podCIDR}", "--timeout=3m"))

	for _, node := range w.nodes(t) {
		peers := w.peers(t, node)
		for _, peer := range peers {
			node.addHostName(t, peer)
		}
		if node.hasOwnImage(t) {
			node.routePods(t, peers)
		}
	}

	// kindnet and kube-proxy have an old copy of /etc/hosts, without the control plane. reserveCPU restarts kube-proxy.
	must(t, w.cluster.Kubectl(t.Context(), nil, "--namespace=kube-system", "delete", "pods", "--selector=k8s-app=kindnet"))
}

// routePods does for the bridge of hack/kind-node what kindnet does in kind's image. Pods get addresses from their node's
// range, and keep them as the source of packets to other nodes.
func (k kindNode) routePods(t *testing.T, peers []kindNode) {
	const config = "/etc/cni/net.d/10-bridge.conflist"
	edit := fmt.Sprintf(".plugins[0] |= (.ipam.ranges[0][0].subnet = %q | .ipMasq = false)", k.podRange)
	k.run(t, "sh", "-c", `jq "$1" "$2" >"$2.new" && mv "$2.new" "$2"`, "edit", edit, config)

	for _, peer := range peers {
		k.changeRoute(t, "add", peer)
	}
}

// changeRoute adds or deletes the route to the pods of a peer, and its exception in the firewall.
func (k kindNode) changeRoute(t *testing.T, verb string, peer kindNode) {
	k.run(t, "ip", "route", verb, peer.podRange, "via", peer.address)
	k.run(t, "nft", verb, "element", "inet", guard, "peers", "{", peer.address, "}")
}

func (k kindNode) addHostName(t *testing.T, peer kindNode) {
	k.run(t, "sh", "-c", fmt.Sprintf("echo %s %s >>/etc/hosts", peer.address, peer.name))
}

// removeResolver keeps the node from finding a registry if a test names a wrong image. The names that it needs are in /etc/hosts.
func (k kindNode) removeResolver(t *testing.T) {
	k.run(t, "sh", "-c", "echo nameserver 127.0.0.1 >/etc/resolv.conf")
}

// hasOwnImage reports whether the node's image is from hack/kind-node.
func (k kindNode) hasOwnImage(t *testing.T) bool {
	return strings.HasPrefix(runShell(t, "", "docker inspect --format {{.Config.Image}} "+k.name), "kind-node:")
}

func (k kindNode) isRunning(t *testing.T) bool {
	return runShell(t, "", "docker inspect --format {{.State.Running}} "+k.name) == "true"
}

// powerOff ends the node for good. Its link goes down first, so that no peer sees a connection close.
func (k kindNode) powerOff(t *testing.T) {
	k.run(t, "ip", "link", "set", "eth0", "down")
	runShell(t, "", "docker update --restart=no "+k.name+" && docker kill "+k.name)
}

// wipeVolumes empties the local volumes of the node. Their directories stay, like the mount points of new disks.
func (k kindNode) wipeVolumes(t *testing.T) {
	removed := k.run(t, "bash", "-O", "dotglob", "-c", "cd /var/local-path-provisioner && rm --recursive --force --verbose ./*/*")
	t.Logf("%s has lost %d files and directories", k.name, strings.Count(removed, "removed "))
}

// run runs a command on the node and returns its standard output.
func (k kindNode) run(t *testing.T, command ...string) string {
	t.Helper()

	var errs strings.Builder
	cmd := exec.CommandContext(withTimeout(t, testTimeout), "docker", append([]string{"exec", k.name}, command...)...)
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%.40q on %s: %v\n%s", command, k.name, err, errs.String())
	}

	return strings.TrimSpace(string(out))
}
