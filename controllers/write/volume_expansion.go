package write

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/state"
	"github.com/posnet/posnet/internal/control/conditions"
)

// ExpansionTimeout is how long a phase of an expansion may take before its network counts as stalled. Providers and the
// kubelet need a few minutes, and Kubernetes does not report that one waits for a restart.
const ExpansionTimeout = 10 * time.Minute

const detachAdvice = "If the provider expands only detached volumes, set spec.hibernate to true until the network is ready"

// expansionPhase is the work of the provider on a volume, or the following work of the kubelet on its file system.
type expansionPhase struct {
	isOnNode bool
	since    time.Time
}

// reportRefusal reports that the API server does not let a claim request a larger size. Claims with the same cause
// share one message.
func (w claimWriter) reportRefusal(claim *corev1.PersistentVolumeClaim, size resource.Quantity, err error) {
	reason, remedy := conditions.ReasonObjectRejected, "Check that the storage class has allowVolumeExpansion"
	if state.IsQuotaError(err) {
		reason, remedy = conditions.ReasonQuotaExceeded, "Raise the quota"
	}

	cause := statustext.Rejection(err)
	if _, withoutName, found := strings.Cut(cause, " is forbidden: "); found {
		cause = withoutName
	}

	issue := *state.NewIssue(reason, "cannot expand volumes from %s to %s: %s. %s. To keep them as they are, set storage.size to %[1]s",
		claim.Spec.Resources.Requests.Storage(), &size, cause, remedy)
	if !slices.Contains(w.out.Blockers, issue) {
		w.out.Blockers = append(w.out.Blockers, issue)
	}
}

// needsExpansion reports whether a claim has a volume that is smaller than size.
func needsExpansion(claim *corev1.PersistentVolumeClaim, size resource.Quantity) bool {
	capacity := claim.Status.Capacity.Storage()
	return !capacity.IsZero() && capacity.Cmp(size) < 0
}

// reportExpansion reports a volume that is smaller than size: as progress, or as a blocker if waiting does not help.
func (w claimWriter) reportExpansion(claim *corev1.PersistentVolumeClaim, size resource.Quantity) {
	isOnNode := hasCondition(claim, corev1.PersistentVolumeClaimFileSystemResizePending)
	endsAtNextMount := isOnNode && w.network.Spec.Hibernate
	if !needsExpansion(claim, size) || endsAtNextMount || w.hasDiskOf(claim, size) {
		delete(w.expansions, claim.Name)
		return
	}

	phase, hasBegun := w.expansions[claim.Name]
	if !hasBegun || phase.isOnNode != isOnNode {
		phase = expansionPhase{isOnNode: isOnNode, since: w.now}
		w.expansions[claim.Name] = phase
	}

	capacity := claim.Status.Capacity.Storage()
	subject := fmt.Sprintf("volume claim %s from %s to %s", claim.Name, capacity, &size)
	cause, hasFailed := resizeError(claim)
	if hasFailed {
		subject += ": " + cause
	}

	block := func(format string, args ...any) {
		w.out.Blockers = append(w.out.Blockers, *state.NewIssue(conditions.ReasonVolumeExpansionFailed,
			"cannot expand %s. %s. To keep the volume as it is, set storage.size to %s",
			subject, fmt.Sprintf(format, args...), capacity))
	}

	switch {
	case isInfeasible(claim, size):
		block("Set a smaller storage.size")
	case hasFailed && !hasResizeState(claim): // nothing says whether another attempt can succeed
		block("%s. If the size is too large, set a smaller one and run kubectl posnet replace, "+
			"because Kubernetes before 1.32 cannot lower a request", detachAdvice)
	case w.now.Sub(phase.since) < ExpansionTimeout:
		w.out.Progress = append(w.out.Progress, "expanding "+subject)
	case isOnNode:
		block("Its file system needs a restart of the pod: kubectl posnet restart -n %s %s",
			w.network.Namespace, w.network.Name)
	case hasCondition(claim, corev1.PersistentVolumeClaimResizing) || hasResizeState(claim):
		block(detachAdvice)
	default:
		block("The expansion has not begun: check that the driver of the storage class can expand volumes")
	}
}

// isInfeasible reports whether the provider or the kubelet has refused this size for good.
func isInfeasible(claim *corev1.PersistentVolumeClaim, size resource.Quantity) bool {
	switch resizeState(claim) {
	case corev1.PersistentVolumeClaimControllerResizeInfeasible, corev1.PersistentVolumeClaimNodeResizeInfeasible:
		return claim.Status.AllocatedResources.Storage().Equal(size)
	}
	return false
}

func resizeState(claim *corev1.PersistentVolumeClaim) corev1.ClaimResourceStatus {
	return claim.Status.AllocatedResourceStatuses[corev1.ResourceStorage]
}

// hasResizeState is false without an expansion, and before Kubernetes 1.32.
func hasResizeState(claim *corev1.PersistentVolumeClaim) bool { return resizeState(claim) != "" }

// resizeError returns the last error of an expansion, and whether the provider or the kubelet has reported one.
func resizeError(claim *corev1.PersistentVolumeClaim) (message string, exists bool) {
	c, exists := trueCondition(claim, corev1.PersistentVolumeClaimControllerResizeError)
	if !exists {
		c, exists = trueCondition(claim, corev1.PersistentVolumeClaimNodeResizeError)
	}

	return statustext.Normalize(c.Message), exists && c.Message != ""
}

func hasCondition(claim *corev1.PersistentVolumeClaim, kind corev1.PersistentVolumeClaimConditionType) bool {
	_, isTrue := trueCondition(claim, kind)

	return isTrue
}

func trueCondition(
	claim *corev1.PersistentVolumeClaim, kind corev1.PersistentVolumeClaimConditionType,
) (condition corev1.PersistentVolumeClaimCondition, isTrue bool) {
	for _, c := range claim.Status.Conditions {
		if c.Type == kind && c.Status == corev1.ConditionTrue {
			return c, true
		}
	}

	return condition, false
}
