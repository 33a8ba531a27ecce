package testdriver

import (
	"cmp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/containers"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// maxStartPollAge of the poll with which a test begins. The monitor keeps that of an idle network until a test
	// makes it report one per second.
	maxStartPollAge = 2 * time.Second
	// evidenceDelay is how long a test waits after an earlier one has ordered equivocation. Evidence that is
	// still on its way would fail it.
	evidenceDelay = 5 * time.Second
)

// observe returns the state of the network for its test. The time is zero if there is none yet.
func (r *Runner) observe(n *Network, input StatusInput, h *History) nettest.Observation {
	o := nettest.Observation{
		Time:      n.testTime(),
		Network:   n.PosNetwork.DeepCopy(),
		Nodes:     n.Polled.TestNodes(),
		Processes: map[string]nettest.Process{},
		Staking:   n.Polled.Staking,
		Ledger:    n.Polled.Ledger,

		// There are no transitions, because a pod has their times only to the second.
		Validators:  n.Polled.Validators,
		ReadsBlocks: true,
	}
	o.Load, o.LoadError = r.observeLoad(n)
	o.Command = h.command.observe(n.Test.PosTest, n.Now, n.Polled.Time)

	for name, pod := range n.Pods {
		o.Processes[name] = observeProcess(pod)
	}
	for _, node := range n.Polled.Nodes {
		if node.Pod != o.Processes[node.Name].Instance { // the response is from a pod that is gone
			delete(o.Nodes, node.Name)
		}
	}

	network := input(o.Time)
	if n.Polled.Validators == nil { // then no change of stake is planned, which must not count as rolled out
		network.Progress = cmp.Or(network.Progress, "no node has reported the stakes")
	}
	o.Network.Status = conditions.Status(network, n.PosNetwork.Status)

	ready := meta.FindStatusCondition(o.Network.Status.Conditions, v1alpha1.ConditionReady)
	if !hasBegun(n.Test.PosTest) && ready.Status == metav1.ConditionTrue {
		if reason := n.findUnsettled(h); reason != "" {
			ready.Status = metav1.ConditionFalse
			ready.Message = reason
		}
	}
	return o
}

// testTime returns the time of the last poll. If polls are overdue, it returns the current time, so that the
// test reaches its time limits.
func (n *Network) testTime() time.Time {
	isOverdue := n.Now.Sub(n.Polled.Time) > maxStartPollAge
	if hasBegun(n.Test.PosTest) {
		isOverdue = n.Now.Sub(n.Test.Status.Network.Time.Time) > message.MaxFaultDuration
	}

	if isOverdue {
		return n.Now
	}
	return n.Polled.Time
}

// findUnsettled returns why a test must not begin on a ready network; empty: it may. An earlier test that failed
// or was deleted has not waited for the recovery from its faults.
func (n *Network) findUnsettled(h *History) string {
	if n.Now.Sub(n.Polled.Time) > maxStartPollAge {
		return "its nodes have not been polled yet"
	}
	if len(n.NotCaughtUp) > 0 {
		return "waiting for " + strings.Join(n.NotCaughtUp, ", ")
	}

	for _, node := range n.Polled.Nodes {
		if livefault.HasOrder(node.Status) {
			return "the network has faults: wait for their end, or run " + clearCommand(n.PosNetwork)
		}
		if node.Status != nil && node.Status.Faults != nil {
			return node.Name + " still has the faults of an earlier test"
		}
	}
	if n.Polled.Time.Sub(h.equivocatedAt) < evidenceDelay {
		return "evidence from an earlier test can still arrive"
	}
	return ""
}

func (h *History) observeEquivocation(polled *nodemonitor.Snapshot) {
	for _, n := range polled.Nodes {
		if n.Status != nil && n.Status.Faults != nil && n.Status.Faults.Equivocate != nil {
			h.equivocatedAt = polled.Time
		}
	}
}

// observeProcess counts the exits of a pod's node. The kubelet counts one only when it restarts the container.
func observeProcess(pod *corev1.Pod) nettest.Process {
	c := containers.Status(pod, containers.Node)
	p := nettest.Process{Instance: string(pod.UID), Crashes: int(c.RestartCount)}

	exit := c.LastTerminationState.Terminated
	if c.State.Running == nil && !isDisrupted(pod) {
		if exit = cmp.Or(c.State.Terminated, exit); exit != nil {
			p.Crashes++
		}
	}

	if exit != nil && p.Crashes > 0 {
		p.Exit = statustext.DescribeExit(exit)
	}
	return p
}

// isDisrupted reports whether the cluster ends a pod, so that the exit of its container is no crash.
func isDisrupted(pod *corev1.Pod) bool {
	isEndedByKubelet := pod.Status.Phase == corev1.PodFailed && pod.Status.Reason != ""
	return !pod.DeletionTimestamp.IsZero() || isEndedByKubelet || conditions.IsPodTrue(pod, corev1.DisruptionTarget)
}
