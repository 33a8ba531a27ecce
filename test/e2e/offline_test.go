//go:build e2e

package e2e

import (
	"os/exec"
	"strings"
	"testing"
)

const (
	// nodeName is the name of the cluster's node and of its container.
	nodeName = clusterName + "-control-plane"

	// dnsTaint keeps CoreDNS from starting with the Corefile of kubeadm, which sends a query to the upstream resolver at once.
	dnsTaint = "posnet.dev/dns-not-configured"

	// offlineKubelet gives pods neither the resolvers nor the search domains of the host.
	offlineKubelet = `
kind: KubeletConfiguration
resolvConf: ""
registerWithTaints: [{key: ` + dnsTaint + `, effect: NoSchedule}]
`

	// offlineCorefile refuses all queries for other zones.
	offlineCorefile = `cluster.local {
    errors
    health
    ready
    prometheus :9153
    kubernetes {
        pods insecure
        ttl 30
    }
}
`
)

// createOfflineCluster creates a cluster in which only its own names resolve, with any node image.
func (w *suite) createOfflineCluster(t *testing.T) {
	w.cluster.KubeadmPatch = offlineKubelet
	must(t, w.cluster.Create(t.Context()))
	w.reserveCPU(t) // while the taint still holds most pods back

	// Without a resolver, the node finds no registry if a test names a wrong image. Its own name is in /etc/hosts.
	runOnNode(t, "sh", "-c", "echo nameserver 127.0.0.1 >/etc/resolv.conf")

	for _, args := range [][]string{
		{"--namespace=kube-system", "delete", "configmap", "coredns"},
		{"--namespace=kube-system", "create", "configmap", "coredns", "--from-literal=Corefile=" + offlineCorefile},
		{"--namespace=kube-system", "rollout", "status", "daemonset/kube-proxy", "--timeout=3m"},
		{"taint", "node", nodeName, dnsTaint + "-"},
	} {
		must(t, w.cluster.Kubectl(t.Context(), nil, args...))
	}

	w.awaitServices(t)
}

// awaitServices waits until CoreDNS has reached the API server through its Service. After the restart in reserveCPU,
// kube-proxy can be ready without the rule for that Service. Another restart adds it.
func (w *suite) awaitServices(t *testing.T) {
	const attempts = 4

	kubectl := func(command string) error {
		return w.cluster.Kubectl(t.Context(), nil, strings.Fields("--namespace=kube-system "+command)...)
	}

	for attempt := 1; ; attempt++ {
		err := kubectl("wait --for=jsonpath={.status.readyReplicas}=1 deployment/coredns --timeout=1m")
		if err == nil || attempt == attempts {
			must(t, err)
			return
		}

		must(t, kubectl("delete pods --selector=k8s-app=kube-proxy"))
	}
}

// runOnNode runs a command on the cluster's node and returns its standard output.
func runOnNode(t *testing.T, command ...string) string {
	t.Helper()

	var errs strings.Builder
	cmd := exec.CommandContext(withTimeout(t, testTimeout), "docker", append([]string{"exec", nodeName}, command...)...)
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%.40q on the node: %v\n%s", command, err, errs.String())
	}

	return strings.TrimSpace(string(out))
}
