package hosts

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

// Two processes must never share a key. Normally the volume claim ensures that: it admits pods of one host only. A move
// deletes the claim while the old process still runs. If that host fails just then, and its pod or its Node is deleted,
// Kubernetes forgets the process. So a move first locks the key, and a locked key gets no new claim.
//
// The lock is on the Secret of the key. It outlasts the operator, the pods, a hibernation and each edit of the network.
// Package move shows its place among the phases of a move.

// MayUnlockKey reports whether a key is locked without need. hasClaim says that its claim exists, and is not deleted.
func (p Placement) MayUnlockKey(hasClaim bool) bool {
	hasEnded := !p.Pod.IsScheduled && p.IsProcessEndCertain()
	isCalledOff := hasClaim && !p.MustLeave()

	return p.IsKeyLocked && (hasEnded || isCalledOff)
}

// NeedsUnlocking reports whether only a user can tell that the old process has ended.
func (p Placement) NeedsUnlocking() bool {
	hasNoReport := !p.HasExited && (p.Host.IsLost() || p.Host.Health == Unknown)

	return p.IsKeyLocked && hasNoReport && !p.mayAwaitExitReport()
}

// mayAwaitExitReport reports whether a moving pod still shows on a deleted host. A drainer deletes the host as soon as the
// pod has ended, and a driver can see that first. If the host was lost instead, Kubernetes removes the pod within a minute.
func (p Placement) mayAwaitExitReport() bool {
	return p.IsKeyLocked && p.Pod.IsScheduled && p.Host.Health == Gone && !p.Pod.IsStuck
}

func (p Placement) lockIssue() (conditions.Issue, bool) {
	return newIssue(conditions.ReasonNodeLost, "pod %s was moving off host %s, where its old process may still vote. "+
		"Make sure that the host is shut down. Then unlock the key: kubectl annotate secret -n %s %s %s-",
		p.Pod.Name, p.Host.Name, p.Pod.Namespace, p.Pod.Secret, v1alpha1.AnnotationKeyLock)
}
