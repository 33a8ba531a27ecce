package health

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/node/genesis"
)

func ago(d time.Duration) metav1.Time { return metav1.NewTime(now.Add(-d)) }

func reasonOf(issue *conditions.Issue) string {
	if issue == nil {
		return "none"
	}
	return issue.Reason
}

func scheduling(age time.Duration, c corev1.PodCondition) *corev1.Pod {
	c.Type = corev1.PodScheduled
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{CreationTimestamp: ago(age)},
		Status:     corev1.PodStatus{Conditions: []corev1.PodCondition{c}},
	}
}

func TestStatusIssue(t *testing.T) {
	unbound := corev1.PodCondition{Status: corev1.ConditionFalse, Message: unboundClaims}
	waiting := func(reason string) *corev1.Pod {
		state := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
		return &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{}, {Name: "node", State: state}}}}
	}
	crashed := func(message string) *corev1.Pod {
		p := waiting("CrashLoopBackOff")
		p.Status.ContainerStatuses[1].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{Message: message}
		return p
	}

	for name, tt := range map[string]struct {
		pod  *corev1.Pod
		want string
	}{
		"scheduled":             {scheduling(0, corev1.PodCondition{Status: corev1.ConditionTrue}), "none"},
		"no room":               {scheduling(0, corev1.PodCondition{Status: corev1.ConditionFalse}), conditions.ReasonUnschedulable},
		"its volume takes 10 s": {scheduling(10*time.Second, unbound), "none"},
		"its volume is new":     {scheduling(ProvisioningTime-1, unbound), "none"},
		"its volume is overdue": {scheduling(ProvisioningTime, unbound), conditions.ReasonUnschedulable},
		"failed":                {&corev1.Pod{Status: corev1.PodStatus{Phase: corev1.PodFailed}}, conditions.ReasonCrashing},
		"starting":              {waiting("ContainerCreating"), "none"},
		"no image":              {waiting("ImagePullBackOff"), conditions.ReasonImageUnavailable},
		"no Secret":             {waiting("CreateContainerConfigError"), conditions.ReasonCannotStart},
		"in backoff":            {waiting("CrashLoopBackOff"), conditions.ReasonCrashing},
		"a full disk":           {crashed("no space left"), conditions.ReasonCrashing},
		"other rules":           {crashed(genesis.ErrProtocolVersion.Error()), conditions.ReasonUnsupportedProtocol},
	} {
		if got := reasonOf(StatusIssue(tt.pod, now)); got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}

func TestCrashLoopIssue(t *testing.T) {
	type container = corev1.ContainerStatus

	for name, tt := range map[string]struct {
		change func(*container)
		want   string
	}{
		"between two crashes": {func(*container) {}, conditions.ReasonCrashing},
		"not running":         {func(c *container) { c.State.Running = nil }, conditions.ReasonCrashing},
		"stable":              {func(c *container) { c.State.Running.StartedAt = ago(time.Minute) }, "none"},
		"one crash":           {func(c *container) { c.RestartCount = 1 }, "none"},
		"a clean exit":        {func(c *container) { c.LastTerminationState.Terminated.ExitCode = 0 }, "none"},
		"an unknown exit":     {func(c *container) { c.LastTerminationState.Terminated = nil }, "none"},
	} {
		c := container{Name: "node", RestartCount: 2}
		c.State.Running = &corev1.ContainerStateRunning{StartedAt: ago(time.Minute - 1)}
		c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1}

		tt.change(&c)
		pod := &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []container{c}}}
		if got := reasonOf(CrashLoopIssue(pod, now)); got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}

func TestVolumeWait(t *testing.T) {
	for name, tt := range map[string]struct {
		scheduled corev1.PodCondition
		want      time.Duration
	}{
		"the scheduler waits":     {corev1.PodCondition{}, time.Hour},
		"its wait has timed out":  {corev1.PodCondition{Status: corev1.ConditionFalse, Reason: corev1.PodReasonSchedulerError}, time.Hour},
		"the claim is unbound":    {corev1.PodCondition{Status: corev1.ConditionFalse, Message: unboundClaims}, time.Hour},
		"the volume awaits a pod": {corev1.PodCondition{Status: corev1.ConditionFalse, Message: "Insufficient cpu"}, 0},
	} {
		if got := VolumeWait(scheduling(time.Hour, tt.scheduled), now); got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}

func TestKeysOfEarlierChain(t *testing.T) {
	const exit = "Error: keys: they are not those that the config file names for validator alice: use its key file"
	c := corev1.ContainerStatus{Name: "node"}
	c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{Message: exit}

	issue := newCrashLoopIssue(&corev1.Pod{Spec: corev1.PodSpec{NodeName: "worker2"}}, c)
	if issue.Reason != conditions.ReasonCrashing || !strings.Contains(issue.Message, "worker2") {
		t.Errorf("the issue does not name the host with the old Secret: %s: %s", issue.Reason, issue.Message)
	}
}

// Another process may get the key of a pod that has exited.
func TestHasExited(t *testing.T) {
	ended := corev1.ContainerStatus{State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}}
	running := corev1.ContainerStatus{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}

	for name, tt := range map[string]struct {
		phase      corev1.PodPhase
		disruption string
		containers []corev1.ContainerStatus
		want       bool
	}{
		"it has succeeded":        {corev1.PodSucceeded, "", []corev1.ContainerStatus{ended}, true},
		"it was evicted":          {corev1.PodFailed, "EvictionByEvictionAPI", []corev1.ContainerStatus{ended, ended}, true},
		"it will restart":         {corev1.PodRunning, "", []corev1.ContainerStatus{ended}, false},
		"a container still runs":  {corev1.PodFailed, "", []corev1.ContainerStatus{ended, running}, false},
		"no kubelet has reported": {corev1.PodFailed, "", nil, false},
		"its Node was deleted":    {corev1.PodFailed, "DeletionByPodGC", []corev1.ContainerStatus{ended}, false},
	} {
		disruption := corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: tt.disruption}
		status := corev1.PodStatus{Phase: tt.phase, ContainerStatuses: tt.containers, Conditions: []corev1.PodCondition{disruption}}

		if got := HasExited(&corev1.Pod{Status: status}); got != tt.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
