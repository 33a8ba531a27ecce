//go:build e2e

package e2e

import (
	"strings"
	"testing"
)

const (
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

// createOfflineCluster creates a cluster in which only its own names resolve, with any node image, and connects to it.
func (w *suite) createOfflineCluster(t *testing.T) {
	w.cluster.KubeadmPatch = offlineKubelet
	must(t, w.cluster.Create(t.Context()))
	w.connect(t)

	// The taint still holds most pods back.
	if w.cluster.Workers > 0 {
		w.connectNodes(t)
	}
	w.reserveCPU(t)

	for _, node := range w.nodes(t) {
		node.removeResolver(t)
	}

	for _, args := range [][]string{
		{"--namespace=kube-system", "delete", "configmap", "coredns"},
		{"--namespace=kube-system", "create", "configmap", "coredns", "--from-literal=Corefile=" + offlineCorefile},
		{"--namespace=kube-system", "rollout", "status", "daemonset/kube-proxy", "--timeout=3m"},
		{"taint", "node", w.controlPlane(t).name, dnsTaint + "-"},
	} {
		must(t, w.cluster.Kubectl(t.Context(), nil, args...))
	}

	w.awaitServices(t)

	// The workers open last, so that DNS and the volume provisioner run on the control plane, which no test drains or kills.
	for _, worker := range w.workers(t) {
		must(t, w.cluster.Kubectl(t.Context(), nil, "--namespace=local-path-storage", "rollout", "status", "deployment", "--timeout=3m"))
		w.openWorker(t, worker)
	}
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

		must(t, kubectl("delete pods --selector=k8s-app=kube-proxy --field-selector=spec.nodeName="+w.controlPlane(t).name))
	}
}
