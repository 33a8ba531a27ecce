package preflight

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/internal/health"
	"github.com/posnet/posnet/controllers/internal/statustext"
)

const (
	// trialTime is how long a trial may take, including the pull. The reset then proceeds without a result.
	trialTime = 5 * time.Minute
	// schedulingTime is the same for a pod that the scheduler refuses. A full cluster has room only once the old chain is gone.
	schedulingTime = 30 * time.Second
)

// Trial is what is known of one Job that tries an image.
type Trial struct {
	Image string
	Since time.Time // when this process first needed it

	hasPassed bool
	isSkipped bool
	failure   *conditions.Issue
}

// Observe records the state of the Job. pod can be nil. rejection is why Kubernetes has not created one, or empty.
//
// A failure lasts until the image has started. So neither a time limit nor the eviction of a pod lets a reset proceed
// with an image that is known to be missing.
func (t *Trial) Observe(pod *corev1.Pod, rejection string, now time.Time) {
	limit := trialTime
	if pod != nil && conditions.PodCondition(pod, corev1.PodScheduled).Status == corev1.ConditionFalse {
		limit = schedulingTime
	}
	t.isSkipped = t.isSkipped || now.Sub(t.Since) >= limit

	switch {
	case pod != nil:
		t.observePod(pod, now)
	case isRejectedForOtherReasons(rejection):
		t.Skip()
	case rejection != "":
		const format = "a pod with the image %s is rejected: %s. Correct the spec, or revert the edit"
		t.fail(conditions.ReasonObjectRejected, format, t.Image, rejection)
	}
}

// isRejectedForOtherReasons reports whether a rejection would not apply to the next chain. The old one still fills the
// quotas, and the operator restores a missing ServiceAccount after the reset.
func isRejectedForOtherReasons(rejection string) bool {
	isMentioned := func(cause string) bool { return strings.Contains(rejection, cause) }

	return slices.ContainsFunc([]string{"exceeded quota", "status unknown for quota", "serviceaccount"}, isMentioned)
}

func (t *Trial) observePod(pod *corev1.Pod, now time.Time) {
	i := slices.IndexFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.Name == pod.Spec.Containers[0].Name })
	if i < 0 {
		return
	}

	c, issue := pod.Status.ContainerStatuses[i], health.StatusIssue(pod, now)
	switch {
	case hasStarted(c):
		t.hasPassed = true
	case c.State.Terminated != nil && isExecFailure(c.State.Terminated):
		const format = "the image %s cannot run a node: %s. Correct the image, or revert the edit"
		t.fail(conditions.ReasonCannotStart, format, t.Image, statustext.DescribeExit(c.State.Terminated))
	case issue != nil && issue.Reason == conditions.ReasonCannotStart:
		t.fail(issue.Reason, "%s. Correct the image %s, or revert the edit", issue.Message, t.Image)
	case issue != nil && issue.Reason == conditions.ReasonImageUnavailable:
		t.fail(issue.Reason, "%s, or revert the edit", issue.Message)
	}
}

// hasStarted reports whether the program of a container has run. Its exit code says nothing, because a user's own build
// of the node need not know the flag --version.
func hasStarted(c corev1.ContainerStatus) bool {
	hasRun := func(exit *corev1.ContainerStateTerminated) bool {
		return exit != nil && !isExecFailure(exit) && exit.Reason != "ContainerStatusUnknown" // the latter ends a pod that never started
	}

	return c.State.Running != nil || hasRun(c.State.Terminated) || hasRun(c.LastTerminationState.Terminated)
}

// isExecFailure reports whether an image lacks the program, or has it for another architecture.
func isExecFailure(exit *corev1.ContainerStateTerminated) bool {
	return exit.Reason == "StartError" || exit.Reason == "ContainerCannotRun" || strings.Contains(exit.Message, "exec format error")
}

func (t *Trial) fail(reason, format string, args ...any) {
	t.failure = new(Obstacle(reason, format, args...))
}

// Skip gives up a trial that cannot be run.
func (t *Trial) Skip() { t.isSkipped = true }

// HasPassed reports whether the image has started. A trial can also end without a result.
func (t *Trial) HasPassed() bool { return t.hasPassed }

// Result reports whether the reset may proceed. The error is a conditions.Issue if the image is known to fail.
func (t *Trial) Result() (isOver bool, err error) {
	if t.failure != nil && !t.hasPassed {
		return false, *t.failure
	}

	return t.hasPassed || t.isSkipped, nil
}
