package lifecycle

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/internal/health"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// Validator returns what the StatefulSet, the pod, the poll and the stored status show about a node. The control loop
// decides by it which pods may stop. desired is nil if the spec cannot be applied.
func (c Cluster) Validator(n topology.Node, desired *appsv1.StatefulSet, poll *nodemonitor.Snapshot, now time.Time) converge.Validator {
	live, pod := c.StatefulSets[n.Name], c.Pods[n.Name]
	polled := health.Polled(poll, n, pod)

	v := converge.Validator{
		Name: n.Name, Key: n.Keys.Sign, Stake: n.Stake,
		IsStranded: polled.Status != nil && polled.Status.Archive.IsStranded(),

		IsNew: live == nil, IsReleased: live != nil && !resources.IsHeld(live),
		Pod: PodState(desired, live, pod), Applied: IsApplied(desired, live, pod), PodReady: health.IsServing(pod),
	}

	if pod != nil {
		isPolled := polled.Name != ""
		v.Unknown = polled.Unknown || !isPolled
		v.Instance = string(pod.UID)
		v.IsPodHeld = live != nil && !HasNewestRevision(pod, live)
	}
	if pod != nil && pod.DeletionTimestamp.IsZero() {
		v = v.WithStanding(polled.Standing)
		v.PodRunning = pod.Status.Phase == corev1.PodRunning
	}
	if v.PodReady {
		v.ReadyFor = max(0, now.Sub(conditions.PodCondition(pod, corev1.PodReady).LastTransitionTime.Time))
	}

	// The response of an earlier pod counts, too.
	responds := func(p nodemonitor.Node) bool { return p.Name == n.Name && p.Status != nil }
	v.HasRun = slices.ContainsFunc(poll.Nodes, responds)
	for _, stored := range c.Network.Status.ValidatorStatuses {
		if stored.Name == n.Name {
			v.LastWeight = uint64(stored.EffectiveStake)
			v.HasRun = v.HasRun || stored.Online || stored.Height > 0
			v.OldestBlock = uint64(stored.OldestBlock)
			v.ExecutedFrom = uint64(stored.ExecutedFrom)
		}
	}

	return v.WithBlocks(polled.Status)
}
