//go:build e2e

package e2e

import (
	_ "embed"
	"encoding/json"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// guard is the name of the nftables table and of the systemd unit in hack/kind-node.
const guard = "egress-guard"

//go:embed testdata/probe-egress.sh
var probeScript string

// testEgress checks that the cluster has kept its traffic to itself since it started. It sends nothing that could
// leave the node, even if the rules are missing.
func testEgress(t *testing.T, w *suite) {
	t.Run("dns", w.checkNoUpstreamResolver)
	t.Run("images", w.checkNoImagePulled)

	for _, node := range w.nodes(t) {
		if node.isRunning(t) {
			t.Run(node.name, func(t *testing.T) { w.checkNodeEgress(t, node) })
		}
	}
}

// checkNodeEgress checks the resolver and the firewall of a node.
func (w *suite) checkNodeEgress(t *testing.T, node kindNode) {
	if got := node.run(t, "grep", "^nameserver", "/etc/resolv.conf"); got != "nameserver 127.0.0.1" {
		t.Errorf("the resolvers of the node are\n%s", got)
	}

	if !node.hasOwnImage(t) {
		t.Skip("only the node image of hack/kind-node has a firewall")
	}
	checkGuardStartsFirst(t, node)
	w.checkGuardPeers(t, node)
	w.checkGuardRules(t, node)
	checkGuardCounters(t, node)
}

// checkGuardCounters checks that no packet has got past the rules since the node started.
func checkGuardCounters(t *testing.T, node kindNode) {
	counters := parseCounters(t, node.run(t, "nft", "--json", "list", "counters", "table", "inet", guard))
	t.Logf("%s has rejected %d packets", node.name, counters["rejected"])
	if missed, ok := counters["missed"]; !ok || missed > 0 {
		t.Errorf("the counters of %s are %v, want missed:0", node.name, counters)
	}
}

// checkNoUpstreamResolver checks that CoreDNS cannot forward, and has never had another configuration.
func (w *suite) checkNoUpstreamResolver(t *testing.T) {
	var config corev1.ConfigMap
	must(t, w.kube.Get(t.Context(), client.ObjectKey{Namespace: metav1.NamespaceSystem, Name: "coredns"}, &config))
	if got := config.Data["Corefile"]; got != offlineCorefile {
		t.Errorf("the Corefile is\n%s", got)
	}

	var pods corev1.PodList
	must(t, w.kube.List(t.Context(), &pods, client.InNamespace(metav1.NamespaceSystem), client.MatchingLabels{"k8s-app": "kube-dns"}))
	if len(pods.Items) == 0 {
		t.Fatal("CoreDNS has no pods")
	}

	for _, listed := range pods.Items {
		pod := awaitObject(t, w, &corev1.PodList{}, client.ObjectKeyFromObject(&listed), "it is ready", isPodReady)
		if pod.Status.StartTime.Before(&config.CreationTimestamp) {
			t.Errorf("%s started at %s, before its Corefile of %s", pod.Name, pod.Status.StartTime, config.CreationTimestamp)
		}

		_, metrics := w.get(t, pod.Namespace, pod.Name, "9153", "/metrics")
		for plugin, want := range map[string]bool{"kubernetes": true, "forward": false, "loop": false} {
			if got := strings.Contains(metrics, `coredns_plugin_enabled{name="`+plugin+`"`); got != want {
				t.Errorf("%s runs the plugin %s: %v, want %v", pod.Name, plugin, got, want)
			}
		}
	}

	resolvers := w.controlPlane(t).run(t, "sh", "-c", `for pid in $(pidof coredns); do grep ^nameserver /proc/$pid/root/etc/resolv.conf; done`)
	if want := strings.Repeat("nameserver 127.0.0.1\n", len(pods.Items)); resolvers+"\n" != want {
		t.Errorf("the resolvers of CoreDNS are\n%s\nwant\n%s", resolvers, want)
	}
}

func (w *suite) checkNoImagePulled(t *testing.T) {
	var events corev1.EventList
	must(t, w.kube.List(t.Context(), &events, client.MatchingFields{"reason": "Pulling"}))

	for _, event := range events.Items {
		t.Errorf("%s: %s: load the image into the cluster, or set the pull policy Never", event.InvolvedObject.Name, event.Message)
	}
}

// checkGuardStartsFirst checks that the units that run pods have waited for the rules, and do not start without them.
func checkGuardStartsFirst(t *testing.T, node kindNode) {
	property := func(unit, name string) string {
		return node.run(t, "systemctl", "show", "--value", "--property", name, unit)
	}
	microseconds := func(unit, name string) uint64 {
		value, err := strconv.ParseUint(property(unit, name), 10, 64)
		must(t, err)
		return value
	}

	loaded := microseconds(guard, "ActiveEnterTimestampMonotonic")
	for _, unit := range []string{"containerd", "kubelet"} {
		if started := microseconds(unit, "ExecMainStartTimestampMonotonic"); loaded == 0 || started < loaded {
			t.Errorf("%s started at %d µs, and the rules were loaded at %d µs", unit, started, loaded)
		}

		for _, dependency := range []string{"Requires", "After"} {
			if got := property(unit, dependency); !slices.Contains(strings.Fields(got), guard+".service") {
				t.Errorf("%s has %s=%s, without %s", unit, dependency, got, guard)
			}
		}
	}
}

// requireSameGuard ends the test unless a node has the rules of the control plane. Only their peers may differ.
func (w *suite) requireSameGuard(t *testing.T, node kindNode) {
	list := []string{"nft", "--stateless", "--terse", "list", "table", "inet", guard}
	if got, want := node.run(t, list...), w.controlPlane(t).run(t, list...); got != want {
		t.Fatalf("the rules of %s are\n%s\nwant\n%s", node.name, got, want)
	}
}

// checkGuardPeers checks that the rules make an exception only for the other nodes of the cluster.
func (w *suite) checkGuardPeers(t *testing.T, node kindNode) {
	var want []string
	for _, peer := range w.peers(t, node) {
		want = append(want, peer.address)
	}

	list := "nft --json list set inet " + guard + " peers | jq --raw-output '.nftables[].set.elem[]?'"
	got := strings.Fields(node.run(t, "bash", "-o", "pipefail", "-c", list))

	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("packets for pods may leave to %v, want %v", got, want)
	}
}

// checkGuardRules tries a copy of the node's current rules with addresses of this cluster, in isolated network namespaces.
func (w *suite) checkGuardRules(t *testing.T, node kindNode) {
	var api corev1.Service
	must(t, w.kube.Get(t.Context(), client.ObjectKey{Namespace: metav1.NamespaceDefault, Name: "kubernetes"}, &api))

	pod := netip.MustParsePrefix(node.podRange).Addr().Next()

	const packets = 8 // two senders, two protocols, two targets
	probe := func(rules string) map[string]int {
		return parseCounters(t, node.run(t, "bash", "-c", probeScript, "probe", rules, pod.String(), api.Spec.ClusterIP, pod.Next().String()))
	}

	if got := probe("table inet empty {}"); got["arrived"] < packets {
		t.Errorf("without rules, the counters are %v, want that %d packets arrive", got, packets)
	}

	rules := node.run(t, "nft", "--stateless", "list", "table", "inet", guard)
	if got := probe(rules); got["rejected"] < packets || got["missed"] > 0 || got["arrived"] > 0 {
		t.Errorf("the counters are %v, want that these rules reject all %d packets:\n%s", got, packets, rules)
	}
}

// parseCounters returns the number of packets by counter from the output of "nft --json list counters".
func parseCounters(t *testing.T, output string) map[string]int {
	t.Helper()

	packets := map[string]int{}
	for line := range strings.Lines(output) {
		var list struct {
			Nftables []struct {
				Counter *struct {
					Name    string
					Packets int
				}
			}
		}
		must(t, json.Unmarshal([]byte(line), &list))

		for _, item := range list.Nftables {
			if item.Counter != nil {
				packets[item.Counter.Name] = item.Counter.Packets
			}
		}
	}
	return packets
}
