//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// movingDrainTimeout is enough to move four validators, one after another.
const movingDrainTimeout = 4 * testTimeout

// testThirdKeepsClaim tests the exception of replaceOnDrain. A validator with a third of the stake is evicted with its volume,
// so its host must come back. Here, each host returns with empty disks.
func testThirdKeepsClaim(t *testing.T, w *suite) {
	n := w.startMovingNetwork(t, "third", "validators: [{name: alice, stake: 30}, {name: bob, stake: 20, replicas: 3}]")
	before := n.podsAndClaims(t)

	for _, worker := range w.workers(t) {
		must(t, <-w.startDocumentedDrain(t, worker))
		worker.wipeVolumes(t)
		w.cordon(t, false)
	}

	n.awaitEvent(t, "VolumeAtRisk")
	n.awaitAllVotes(t)
	n.checkChain(t)
	n.checkKeptClaims(t, before, "alice")
}

// testDrainDuringRestart drains a host just as a rollout restarts its only validator. No pod holds up that drain, so the
// operator must repair the validator after the host is destroyed.
func testDrainDuringRestart(t *testing.T, w *suite) {
	n := w.startMovingNetwork(t, "restart", "validators: [{name: alice, stake: 25, replicas: 4}]")

	// The operator must stay up to see the old pod end.
	workers := slices.DeleteFunc(w.workers(t), func(worker kindNode) bool {
		return len(n.validatorsOn(t, worker)) != 1 || worker.name == w.operatorPod(t).Spec.NodeName
	})
	if len(workers) == 0 {
		t.Fatal("no worker without the operator has exactly one validator")
	}
	worker := workers[0]
	others := slices.DeleteFunc(n.validators(t), func(validator string) bool { return n.pod(t, validator).Spec.NodeName == worker.name })

	n.beginUpgrade(t)
	began := time.Now()
	n.rollOutUntilStopOn(t, worker)
	must(t, <-w.startDocumentedDrain(t, worker))
	w.destroyWorker(t, worker)
	w.openWorker(t, w.addWorker(t))

	n.checkUpgrade(t, others...)
	n.checkWarnings(t, began)
	n.load.finish(t)
}

// testReplaceOnDrain upgrades the cluster twice as a cloud does: each worker is destroyed as soon as its drain ends, and
// an empty one with another name joins. A command of posnet runs only where the status advises it.
func testReplaceOnDrain(t *testing.T, w *suite) {
	pruning := w.startMovingNetwork(t, "pruning",
		"validators: [{name: alice, stake: 30}, {name: bob, stake: 27}, {name: carol, stake: 23}, {name: dave, stake: 20}]",
		"storage: {keepBlocks: 1000}")
	pruning.pruneFirstBlocks(t)

	staking := w.startMovingNetwork(t, "staking",
		"validators: [{name: alice, stake: 1000000}, {name: bob, stake: 1000000, replicas: 3}]",
		"staking: {downtime: "+strictDowntime+"}")
	staking.checkUnpunished(t)

	u := &clusterUpgrade{suite: w, pruning: pruning, staking: staking}
	t.Run("one-by-one", func(t *testing.T) { u.check(t, u.replaceOneByOne) })
	t.Run("pool", func(t *testing.T) { u.check(t, u.replacePool) })

	if u.acceptedLosses == 0 {
		t.Error("all nodes that prune have moved, but no drain has waited for their last events")
	}
	for _, n := range u.networks() {
		n.load.stopClients(t)
		n.checkKeptBlocks(t)
	}
}

// clusterUpgrade replaces all workers under two networks.
type clusterUpgrade struct {
	*suite
	pruning, staking *movingNetwork

	quietSince     time.Time // any later Warning fails the test
	acceptedLosses int
}

func (u *clusterUpgrade) networks() []*movingNetwork { return []*movingNetwork{u.pruning, u.staking} }

// check runs an upgrade, and checks that it has cost the networks nothing.
func (u *clusterUpgrade) check(t *testing.T, replaceWorkers func(*testing.T)) {
	t.Run("egress", func(t *testing.T) { testEgress(t, u.suite) }) // of the workers that are about to go

	for _, n := range u.networks() {
		n.beginUpgrade(t)
	}
	operator, began := u.operatorPod(t).UID, time.Now()
	u.quietSince = began

	replaceWorkers(t)
	t.Logf("measured: %s to replace all workers", time.Since(began).Round(time.Second))

	u.awaitOperator(t, u.image)
	if u.operatorPod(t).UID == operator {
		t.Error("no drain has evicted the operator")
	}

	for _, n := range u.networks() {
		n.checkUpgrade(t)
	}
	u.staking.checkUnpunished(t)
	u.staking.checkWarnings(t, u.quietSince)

	// The drain waits for the last copy of events. A pending rollout reports the claim that the advised command deletes.
	u.checkWarnings(t, v1alpha1.ConditionDrainBlocked, "RolloutBlocked")
}

// replaceOneByOne adds each new worker after an old one is gone. The first drain begins just as a rollout restarts
// a validator on that host.
func (u *clusterUpgrade) replaceOneByOne(t *testing.T) {
	old := u.drainOrder(t)
	u.pruning.startRollout(t)
	u.staking.rollOutUntilStopOn(t, old[0])

	for i, worker := range old {
		// No budget holds a drain between two pods. The operator repairs that only if it has seen the old pod end, so the
		// drain that evicts the operator must not meet a restart.
		if hasOperator := i == len(old)-1; hasOperator {
			for _, n := range u.networks() {
				n.awaitRollout(t)
			}
		}

		u.awaitDrain(t, u.startDocumentedDrain(t, worker))
		u.destroyWorker(t, worker)
		u.openWorker(t, u.addWorker(t))
		u.awaitTransfers(t)
	}
}

// replacePool cordons all workers, and begins the first drain and a rollout before any new worker exists.
func (u *clusterUpgrade) replacePool(t *testing.T) {
	old := u.drainOrder(t)
	must(t, u.cluster.Kubectl(t.Context(), nil, "cordon", "--selector=!node-role.kubernetes.io/control-plane"))
	firstDrain := u.startDocumentedDrain(t, old[0])
	u.staking.awaitMessage(t, old[0].name, "add a host")

	for _, n := range u.networks() {
		n.awaitCondition(t, v1alpha1.ConditionDrainBlocked, metav1.ConditionTrue)
		n.awaitEvent(t, v1alpha1.ConditionDrainBlocked)
		n.startRollout(t)
	}

	var pool []kindNode
	for range old {
		pool = append(pool, u.addWorker(t))
	}
	u.awaitTransfers(t)

	select {
	case err := <-firstDrain:
		t.Fatalf("the drain has ended with the error %v, want that it waits for another host", err)
	default:
	}
	u.checkWarnings(t, v1alpha1.ConditionDrainBlocked)

	for _, worker := range pool {
		u.openWorker(t, worker)
	}
	u.awaitDrain(t, firstDrain)
	u.destroyWorker(t, old[0])

	for _, worker := range old[1:] {
		u.awaitDrain(t, u.startDocumentedDrain(t, worker))
		u.destroyWorker(t, worker)
	}
}

// adviceOnEvents captures the node that a drain waits for, because the others have only backfilled its blocks.
var adviceOnEvents = regexp.MustCompile(`has the events of .*?"kubectl posnet replace -n \S+ pruning (\S+) --accept-risk"`)

// awaitDrain waits for the end of a drain. If that is blocked by the last copy of events, it follows the advice.
func (u *clusterUpgrade) awaitDrain(t *testing.T, drained <-chan error) {
	t.Helper()

	for {
		select {
		case err := <-drained:
			must(t, err)
			return
		case <-time.After(evictionRetryDelay):
		}

		blocked := meta.FindStatusCondition(u.pruning.get(t).Status.Conditions, v1alpha1.ConditionDrainBlocked)
		if advice := adviceOnEvents.FindStringSubmatch(blocked.Message); advice != nil {
			t.Log(blocked.Message)
			t.Log(newPlugin(t, u.suite).run(t, "replace", u.pruning.key.Name, advice[1], "--accept-risk"))
			u.acceptedLosses++
		}
	}
}

// drainOrder returns the workers. The first has a validator with staking, and the last has the operator.
func (u *clusterUpgrade) drainOrder(t *testing.T) []kindNode {
	workers, priority := u.workers(t), map[string]int{}
	for _, worker := range workers {
		priority[worker.name] = len(u.staking.validatorsOn(t, worker))
	}
	priority[u.operatorPod(t).Spec.NodeName] = -1

	slices.SortStableFunc(workers, func(a, b kindNode) int { return priority[b.name] - priority[a.name] })
	if priority[workers[0].name] == 0 {
		t.Fatalf("all validators of %s share the operator's host", u.staking.key.Name)
	}
	return workers
}

func (u *clusterUpgrade) awaitTransfers(t *testing.T) {
	t.Helper()

	for _, n := range u.networks() {
		n.load.awaitTransfer(t)
	}
}

// checkWarnings checks the Warnings since its last call, or since the upgrade began.
func (u *clusterUpgrade) checkWarnings(t *testing.T, allowed ...string) {
	t.Helper()

	now := time.Now()
	for _, n := range u.networks() {
		n.checkWarnings(t, u.quietSince, allowed...)
	}
	u.quietSince = now
}

// documentedDrain captures the flags after the name of the host, without a comment.
var documentedDrain = regexp.MustCompile(`(?m)^kubectl drain \S+([^#\n]*)`)

// startDocumentedDrain is like startDrain, with exactly the flags of the first drain in docs/hosts.md.
func (w *suite) startDocumentedDrain(t *testing.T, node kindNode) <-chan error {
	manual, err := os.ReadFile(w.host.SourcePath("docs", "hosts.md"))
	must(t, err)
	line := documentedDrain.FindStringSubmatch(string(manual))
	if line == nil {
		t.Fatal("docs/hosts.md has no line that begins with kubectl drain")
	}

	args := append([]string{"drain", node.name}, strings.Fields(line[1])...)
	drain := exec.CommandContext(withTimeout(t, movingDrainTimeout), "kubectl", args...)
	drain.Env = append(os.Environ(), "KUBECONFIG="+w.cluster.Kubeconfig)
	drain.Stdout, drain.Stderr = os.Stderr, os.Stderr

	result, began := make(chan error, 1), time.Now()
	go func() {
		defer close(result)
		if err := drain.Run(); err != nil {
			result <- fmt.Errorf("%s, with a timeout of %s: %w", drain, movingDrainTimeout, err)
			return
		}
		t.Logf("measured: %s to drain %s", time.Since(began).Round(time.Second), node.name)
	}()

	t.Cleanup(func() {
		<-result
		w.cordon(t, false)
	})
	return result
}
