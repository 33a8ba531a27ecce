package controllers

import (
	"cmp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// maxPollAge of the poll with which a test begins. The monitor keeps that of an idle network until a test
	// makes it report one per second.
	maxPollAge = 2 * time.Second
	// evidenceDelay is how long a test waits after an earlier one has ordered equivocation. Evidence that is
	// still on its way would fail it.
	evidenceDelay = 5 * time.Second
)

// Names of the containers that run posnet. A service mesh can add others.
const (
	nodeContainer = "node"
	loadContainer = "load"
)

// testObservation returns the state of the network for its test. The time is zero if there is none yet.
func (s *observedState) testObservation(d *desiredState, h *testHistory) testrun.Observation {
	o := testrun.Observation{
		Time:      s.testTime(),
		Network:   s.network.DeepCopy(),
		Nodes:     s.nodes.TestNodes(),
		Processes: map[string]testrun.Process{},
		Staking:   s.nodes.Staking,
		Ledger:    s.nodes.Ledger,
	}
	o.Load, o.LoadError = s.test.observeLoad(s.nodes, s.now)
	if s.nodes.Head != nil {
		o.Winners = s.nodes.Head.Winners
	}

	for name, pod := range s.cluster.Pods {
		o.Processes[name] = observeProcess(pod)
	}
	for _, n := range s.nodes.Nodes {
		if n.Pod != o.Processes[n.Name].Instance { // the response is from a pod that is gone
			delete(o.Nodes, n.Name)
		}
	}

	network := s.observation(d, o.Time)
	if s.nodes.Validators == nil { // then no change of stake is planned, which must not count as rolled out
		network.Progress = cmp.Or(network.Progress, "no node has reported the stakes")
	}
	o.Network.Status = conditions.Status(network, s.network.Status)

	ready := meta.FindStatusCondition(o.Network.Status.Conditions, v1alpha1.ConditionReady)
	if !hasBegun(s.test.PosTest) && ready.Status == metav1.ConditionTrue {
		if reason := s.findUnsettled(d, h); reason != "" {
			ready.Status = metav1.ConditionFalse
			ready.Message = reason
		}
	}
	return o
}

// testTime returns the time of the last poll. If polls are overdue, it returns the current time, so that the
// test reaches its time limits.
func (s *observedState) testTime() time.Time {
	isOverdue := s.now.Sub(s.nodes.Time) > maxPollAge
	if hasBegun(s.test.PosTest) {
		isOverdue = s.now.Sub(s.test.Status.Network.Time.Time) > message.MaxFaultDuration
	}

	if isOverdue {
		return s.now
	}
	return s.nodes.Time
}

// findUnsettled returns why a test must not begin on a ready network; empty: it may. An earlier test that failed
// or was deleted has not waited for the recovery from its faults.
func (s *observedState) findUnsettled(d *desiredState, h *testHistory) string {
	if s.now.Sub(s.nodes.Time) > maxPollAge {
		return "its nodes have not been polled yet"
	}
	if offline := s.offlineValidators(d); len(offline) > 0 {
		return "waiting for " + strings.Join(offline, ", ")
	}

	for _, n := range s.nodes.Nodes {
		if n.Status != nil && n.Status.Faults != nil {
			return n.Name + " still has the faults of an earlier test"
		}
	}
	if s.nodes.Time.Sub(h.equivocatedAt) < evidenceDelay {
		return "evidence from an earlier test can still arrive"
	}
	return ""
}

func (h *testHistory) observeEquivocation(polled *nodemonitor.Snapshot) {
	for _, n := range polled.Nodes {
		if n.Status != nil && n.Status.Faults != nil && n.Status.Faults.Equivocate != nil {
			h.equivocatedAt = polled.Time
		}
	}
}

// observeProcess counts the exits of a pod's node. The kubelet counts one only when it restarts the container.
func observeProcess(pod *corev1.Pod) testrun.Process {
	c := containerStatus(pod, nodeContainer)
	p := testrun.Process{Instance: string(pod.UID), Crashes: int(c.RestartCount)}

	exit := c.LastTerminationState.Terminated
	if c.State.Running == nil && !isDisrupted(pod) {
		if exit = cmp.Or(c.State.Terminated, exit); exit != nil {
			p.Crashes++
		}
	}

	if exit != nil && p.Crashes > 0 {
		p.Exit = describeExit(exit)
	}
	return p
}

// isDisrupted reports whether the cluster ends a pod, so that the exit of its container is no crash.
func isDisrupted(pod *corev1.Pod) bool {
	isEndedByKubelet := pod.Status.Phase == corev1.PodFailed && pod.Status.Reason != ""
	return !pod.DeletionTimestamp.IsZero() || isEndedByKubelet || conditions.IsPodTrue(pod, corev1.DisruptionTarget)
}

// containerStatus returns the zero value if the container has no status yet.
func containerStatus(pod *corev1.Pod, name string) corev1.ContainerStatus {
	for _, c := range pod.Status.ContainerStatuses {
		if c.Name == name {
			return c
		}
	}
	return corev1.ContainerStatus{}
}
