//go:build e2e

package e2e

import (
	"context"
	"flag"
	"maps"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var withHosts = flag.Bool("hosts", false, "run TestHosts")

// TestHosts runs four validators with local volumes on three workers. One worker gets two of them, and with them more
// than a third of the stake.
func TestHosts(t *testing.T) {
	if !*withHosts {
		t.Skip("run it with make e2e-hosts")
	}
	if runtime.GOOS != "linux" {
		t.Skip("only a Linux host has a route to the containers of kind")
	}
	suitetest.NeedProgram(t, "kubectl")
	nodeurl.DisableProxy() // a proxy cannot reach the containers

	w := newSuite(t, clusterOptions{name: clusterName + "-hosts", workers: 3, reuse: os.Getenv("E2E_REUSE") == "1"})
	if !w.run(t, "install", testInstall) {
		t.Fatal("all other tests need the operator")
	}

	w.run(t, "drain", testDrainEachWorker)
	w.run(t, "blocked", testBlockedDrain)
	w.run(t, "last-copy", testLastCopy)
	w.run(t, "third", testThirdKeepsClaim)
	w.run(t, "restart", testDrainDuringRestart)
	w.run(t, "replace-on-drain", testReplaceOnDrain)
	w.run(t, "egress", testEgress) // now, because a lost worker takes its counters with it
	w.run(t, "loss", testHostLoss)
	w.run(t, "egress-again", testEgress)
}

// testDrainEachWorker plays a cluster upgrade. Each drain ends, and only the drain of the shared host may pause the chain.
func testDrainEachWorker(t *testing.T, w *suite) {
	n := w.startHostedNetwork(t, "drain")

	for _, worker := range w.workers(t) {
		before, began := n.awaitRunning(t), time.Now()
		must(t, <-w.startDrain(t, worker))
		t.Logf("measured: %s to drain %s with %v", time.Since(began).Round(time.Second), worker.name, n.placement[worker.name])

		n.awaitOffline(t, worker)
		n.awaitMessage(t, worker.name)
		if worker != n.sharedHost {
			n.load.awaitTransfer(t)
			n.checkConditionUnchanged(t, v1alpha1.ConditionQuorumLost, before)
		}
		w.cordon(t, false)
	}

	n.awaitAllVotes(t)
	n.checkChain(t)
}

// testBlockedDrain drains the shared host of a network that must not pause. The drain waits until the user follows the
// advice in the status.
func testBlockedDrain(t *testing.T, w *suite) {
	n := w.startHostedNetwork(t, "blocked", "disruption: {allowQuorumLoss: false}")
	before := n.get(t)

	drained := w.startDrain(t, n.sharedHost)
	n.awaitMessage(t, n.sharedHost.name, "allowQuorumLoss")
	select {
	case err := <-drained:
		t.Fatalf("the drain has ended with the error %v, want that it waits", err)
	case <-time.After(4 * evictionRetryDelay):
	}
	n.load.awaitTransfer(t)
	n.checkConditionUnchanged(t, v1alpha1.ConditionQuorumLost, before)

	n.edit(t, func(s *v1alpha1.PosNetworkSpec) { s.Disruption.AllowQuorumLoss = new(true) })
	must(t, <-drained)
	n.awaitOffline(t, n.sharedHost)
	w.cordon(t, false)

	n.awaitAllVotes(t)
	n.checkChain(t)
}

// testLastCopy drains the host of a network's only node, with default settings. The drain waits until the user accepts the risk.
func testLastCopy(t *testing.T, w *suite) {
	n := &hostedNetwork{network: w.create(t, "only", specLines("validators: [{name: alice, stake: 1}]", `builder: {when: "true"}`))}
	n.awaitRunning(t)
	n.awaitHeight(t, 1)

	pod := n.pod(t, "alice")
	workers := w.workers(t)
	host := workers[slices.IndexFunc(workers, func(worker kindNode) bool { return worker.name == pod.Spec.NodeName })]

	drained := w.startDrain(t, host)
	n.awaitCondition(t, v1alpha1.ConditionDrainBlocked, metav1.ConditionTrue)
	n.awaitMessage(t, host.name, "replaceOnDrain")
	if now := n.pod(t, "alice"); now.UID != pod.UID || now.DeletionTimestamp != nil {
		t.Fatal("the only copy of the chain is evicted")
	}

	n.edit(t, func(s *v1alpha1.PosNetworkSpec) { s.Disruption.ReplaceOnDrain = new(false) })
	must(t, <-drained)
	w.cordon(t, false)
	w.awaitOperator(t, w.image)
}

// testHostLoss powers the shared host off, and replaces its validators without waiting for Kubernetes to notice.
func testHostLoss(t *testing.T, w *suite) {
	p := newPlugin(t, w)
	n := w.startHostedNetwork(t, "loss")
	replace := []string{"replace", n.key.Name, "--host", n.sharedHost.name}

	// The operator survives on another worker.
	must(t, <-w.startDrain(t, n.sharedHost, "--pod-selector=app.kubernetes.io/name="+operatorName))
	w.awaitOperator(t, w.image)
	w.cordon(t, false)
	n.awaitHeight(t, int64(n.awaitBlocks(t, "alice", 1)))

	before, began := n.podsAndClaims(t), time.Now()
	n.sharedHost.powerOff(t)

	out, err := p.command(withTimeout(t, testTimeout), replace...).CombinedOutput()
	t.Logf("without --accept-risk: %s", out)
	if err == nil || !containsAll(string(out), "not replaced", "--accept-risk") {
		t.Fatalf("replace has ended with the error %v, want a refusal that names --accept-risk", err)
	}
	if now := n.podsAndClaims(t); !maps.Equal(now, before) {
		t.Fatalf("after the refusal, the pods and claims are %v, want %v", now, before)
	}

	t.Logf("Kubernetes has noticed the loss: %v", !isPodReady(n.pod(t, n.placement[n.sharedHost.name][0])))
	t.Logf("with --accept-risk: %s", p.run(t, append(replace, "--accept-risk")...))
	n.awaitAllVotes(t)
	t.Logf("measured: %s from the loss of the host until all validators vote (goal 2m)", time.Since(began).Round(time.Second))

	n.checkChain(t)
}

// evictionRetryDelay is how long "kubectl drain" waits after a refused eviction.
const evictionRetryDelay = 5 * time.Second

// startDrain starts "kubectl drain" and returns a channel for its result. The end of the test uncordons the node.
func (w *suite) startDrain(t *testing.T, node kindNode, flags ...string) <-chan error {
	args := append([]string{"drain", node.name, "--ignore-daemonsets", "--timeout=" + testTimeout.String()}, flags...)
	result := make(chan error, 1)
	go func() {
		defer close(result)
		result <- w.cluster.Kubectl(context.WithoutCancel(t.Context()), nil, args...) // Docker cannot cancel a command
	}()

	t.Cleanup(func() {
		w.cordon(t, false)
		<-result
	})
	return result
}

// hostedNetwork is a network on three workers whose clients send transfers through the Service.
type hostedNetwork struct {
	*network
	load       *recordLoad
	placement  map[string][]string // validators by host, at the start
	sharedHost kindNode            // the worker with two validators
	earlyBlock v1alpha1.Winner     // from before any fault
}

// startHostedNetwork creates the network with further lines of the spec, and waits for its first transfers.
func (w *suite) startHostedNetwork(t *testing.T, name string, spec ...string) *hostedNetwork {
	spec = append(spec, "faucet: {enabled: true}", "api: {service: {type: NodePort}}")
	n := &hostedNetwork{network: w.create(t, name, fourValidators+specLines(spec...)), placement: map[string][]string{}}
	n.earlyBlock = n.awaitRunning(t).Status.Winners[0]

	for _, validator := range n.validators(t) {
		host := n.pod(t, validator).Spec.NodeName
		n.placement[host] = append(n.placement[host], validator)
	}
	for _, worker := range w.workers(t) {
		switch len(n.placement[worker.name]) {
		case 0:
			t.Fatalf("%s has no validator: %v", worker.name, n.placement)
		case 2:
			n.sharedHost = worker
		}
	}

	n.load = n.startLoadAt(t, testTimeout, n.nodePort(t, "api"))
	n.load.awaitTransfer(t)
	return n
}

// awaitOffline waits until the status reports exactly the validators of a host as offline, and still knows their host.
func (n *hostedNetwork) awaitOffline(t *testing.T, host kindNode) {
	t.Helper()

	n.await(t, "only the validators of "+host.name+" are offline, with that host", func(now *v1alpha1.PosNetwork) bool {
		for _, v := range now.Status.ValidatorStatuses {
			if !slices.Contains(n.placement[v.Host], v.Name) || v.Online == (v.Host == host.name) {
				return false
			}
		}
		return len(now.Status.ValidatorStatuses) > 0
	})
}

// awaitMessage waits for a condition with all of these words. StakeConcentrated does not count, because it always names
// the shared host.
func (n *hostedNetwork) awaitMessage(t *testing.T, words ...string) {
	t.Helper()

	hasWords := func(c metav1.Condition) bool {
		// The name of the first worker is a prefix of the other names.
		isMissing := func(word string) bool { return !regexp.MustCompile(word + `\b`).MatchString(c.Message) }
		return c.Type != v1alpha1.ConditionStakeConcentrated && !slices.ContainsFunc(words, isMissing)
	}
	conditions := n.await(t, "a condition names "+strings.Join(words, " and "), func(now *v1alpha1.PosNetwork) bool {
		return slices.ContainsFunc(now.Status.Conditions, hasWords)
	}).Status.Conditions

	found := conditions[slices.IndexFunc(conditions, hasWords)]
	t.Logf("%s: %s: %s", found.Type, found.Reason, found.Message)
}

// awaitAllVotes waits until each validator has signed a new block.
func (n *hostedNetwork) awaitAllVotes(t *testing.T) {
	t.Helper()

	height := uint64(n.awaitRunning(t).Status.Height)
	for _, validator := range n.validators(t) {
		n.awaitVote(t, n.publicKey(t, validator), height)
	}
}

// checkChain stops the clients. All validators must have the original chain with each acknowledged transfer, and no evidence.
func (n *hostedNetwork) checkChain(t *testing.T) {
	t.Helper()

	n.load.awaitTransfer(t)
	n.load.finish(t)

	chain := n.checkSameBlocks(t)
	if got := chain[n.earlyBlock.Height-1].Hash.String(); got != n.earlyBlock.Hash {
		t.Errorf("block %d is %s, was %s", n.earlyBlock.Height, got, n.earlyBlock.Hash)
	}
	if status := n.awaitHeight(t, int64(len(chain))).Status; status.Evidence != 0 {
		t.Errorf("there is evidence of equivocation: %+v", status.ValidatorStatuses)
	}
	t.Logf("the longest pause between %d blocks was %s", len(chain), longestBlockInterval(chain, uint64(n.earlyBlock.Height)))
}

// podsAndClaims returns the UIDs of the validators' pods and volume claims by name, without those that are being deleted.
func (n *hostedNetwork) podsAndClaims(t *testing.T) map[string]types.UID {
	t.Helper()

	uids := map[string]types.UID{}
	for _, validator := range n.validators(t) {
		pod, claim := n.pod(t, validator), &corev1.PersistentVolumeClaim{}
		must(t, n.kube.Get(t.Context(), n.objectKey("data-"+pod.Name), claim))

		for _, object := range []client.Object{pod, claim} {
			if object.GetDeletionTimestamp() == nil {
				uids[object.GetName()] = object.GetUID()
			}
		}
	}
	return uids
}
