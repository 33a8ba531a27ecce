package replace

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/freshness"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/health/archive"
)

// Step is the first step of a plan, after its deletions. Kubernetes removes an old pod when its process has
// ended, and the StatefulSet then creates the new one.
type Step struct {
	Plan      *Plan
	DeletedAt time.Time // by the local clock

	watch   archive.Watch
	lacking archive.Verdict
}

// HostToRead returns the host that DecidePod needs for the current pod of a node, which can be nil.
func (s *Step) HostToRead(name string, pod *corev1.Pod, now time.Time) (host string, ok bool) {
	if !s.isOldPod(name, pod) || s.showsLoss(name, pod, now) {
		return "", false
	}
	return pod.Spec.NodeName, true
}

// DecidePod judges the current pod of a node, which can be nil. It proceeds when the pod is new and ready.
func (s *Step) DecidePod(name string, pod *corev1.Pod, host Host, now time.Time) (Decision, error) {
	switch {
	case pod == nil:
		return waitFor("waiting for the new pod"), nil
	case pod.Spec.NodeName == "":
		return waitFor("waiting for the new volume"), nil
	case s.isOldPod(name, pod):
		return s.decideOldPod(name, pod, host, now)
	case pod.Spec.NodeName == s.Plan.request.Host:
		return Decision{}, fmt.Errorf("the new pod of %s is on host %s again: run %s, and repeat this command",
			name, pod.Spec.NodeName, s.Plan.request.advisedCommand("cordon", pod.Spec.NodeName))
	case pod.DeletionTimestamp != nil || !conditions.IsPodTrue(pod, corev1.PodReady):
		return waitFor("waiting until the new pod is ready"), nil
	}
	return Decision{Action: Proceed}, nil
}

// isOldPod reports whether a pod is that of the plan, and can have a process.
func (s *Step) isOldPod(name string, pod *corev1.Pod) bool {
	old := s.Plan.reading.Pods[name]
	isScheduled := pod != nil && pod.Spec.NodeName != ""

	return isScheduled && old != nil && pod.UID == old.UID
}

// showsLoss reports whether the old pod shows the loss of its host, as it was in the plan or as it is now.
func (s *Step) showsLoss(name string, pod *corev1.Pod, now time.Time) bool {
	return s.Plan.reading.hasLostPod(name, now) || conditions.IsNodeLost(pod)
}

// decideOldPod finds an old pod that no kubelet will remove. It waits until Kubernetes has noticed the loss of the
// host. Before that, the scheduler could choose the same host for the new pod.
func (s *Step) decideOldPod(name string, pod *corev1.Pod, host Host, now time.Time) (Decision, error) {
	grace := time.Duration(ptr.Deref(pod.DeletionGracePeriodSeconds, corev1.DefaultTerminationGracePeriodSeconds)) * time.Second
	isOverdue := converge.IsDeletionOverdue(&metav1.Time{Time: s.DeletedAt.Add(grace)}, now)
	isNoticed := s.showsLoss(name, pod, now) || host.IsLost()

	awaited := fmt.Sprintf("waiting until the old process on host %s has ended", pod.Spec.NodeName)
	if !isNoticed && !isOverdue {
		return waitFor(awaited), nil
	}

	// A host that does not respond can still run the process. Only the user can know that it is shut down.
	if request := s.Plan.request; !request.AcceptRisk {
		return Decision{}, fmt.Errorf("the volume claim is deleted, but host %s does not respond, and %s may still run and vote there: "+
			"do not delete its pod by force, but shut the host down first. %s", pod.Spec.NodeName, name, request.RiskHint)
	}
	return Decision{Action: ForceDeletion, Awaited: awaited}, nil
}

// CheckRemoval returns an error if a node has been removed, so that it gets no new pod. One that only the spec lacks still
// runs until it has left the chain, which may need its vote.
func (s *Step) CheckRemoval(n *v1alpha1.PosNetwork) error {
	for _, name := range s.Plan.Next() {
		_, isInStatus := converge.NewReplacement(n, name)
		if !isInStatus && !slices.Contains(topology.ValidatorNames(&n.Spec), name) {
			return fmt.Errorf("the volume claim is deleted, but %s has been removed from network %s, and gets no new one", name, n.Name)
		}
	}
	return nil
}

// CheckChain returns an error if the step has deleted the last copy of the chain. The new nodes then wait for the user.
// A loss from before the step is no error, because the user may be replacing nodes to repair it.
func (s *Step) CheckChain(n *v1alpha1.PosNetwork) error {
	wasLost := meta.IsStatusConditionTrue(s.Plan.reading.Network.Status.Conditions, v1alpha1.ConditionChainLost)
	if wasLost || !meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionChainLost) {
		return nil
	}

	return fmt.Errorf("the volume is replaced, but %s", meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionChainLost).Message)
}

// DecideStatus judges a status that was read after all pods became ready. It proceeds when the nodes vote.
func (s *Step) DecideStatus(n *v1alpha1.PosNetwork, stale freshness.StaleError) Decision {
	if len(stale) > 0 {
		return waitFor(stale.Error())
	}

	for _, r := range s.Plan.steps[0] {
		// The status of the plan has the votes of the old process.
		if !r.IsDone(n) || freshness.AwaitsHeartbeat(s.Plan.reading.Network, n) {
			return waitFor("waiting until " + r.Name() + " votes")
		}
	}
	return Decision{Action: Proceed}
}

// DecideBlocks judges a status for which DecideStatus has proceeded. It proceeds when the nodes have the blocks that their
// peers offer, or cannot fetch them.
func (s *Step) DecideBlocks(n *v1alpha1.PosNetwork, now time.Time) (Decision, error) {
	s.lacking = s.watch.Update(archive.PlanRestoration(s.Plan.steps[0][0].Later(n).Deletion()), now)

	switch gap, isAwaited := s.lacking.Awaited(); {
	case isAwaited && !gap.IsStalled:
		return waitFor(gap.DescribeWait()), nil
	case isAwaited && !s.Plan.request.acceptsLoss():
		return Decision{}, fmt.Errorf("the volume is replaced, but %s: check its log; --accept-risk accepts such a result", gap.DescribeStall())
	}
	return Decision{Action: Proceed}, nil
}

// LackingBlocks returns those that the nodes have not got back, after DecideBlocks has proceeded.
func (s *Step) LackingBlocks() archive.Verdict { return s.lacking }
