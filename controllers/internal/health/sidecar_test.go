package health

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/internal/control/conditions"
)

func failing(name, reason string) corev1.ContainerStatus {
	c := corev1.ContainerStatus{Name: name, Image: name + ":v1", RestartCount: minRestarts}
	c.State.Waiting = &corev1.ContainerStateWaiting{Reason: reason, Message: "cause of " + name}
	c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Message: "cause of " + name}

	return c
}

func TestIssueIsThatOfTheFailingContainer(t *testing.T) {
	type statuses = []corev1.ContainerStatus

	for waiting, reason := range map[string]string{
		"ErrImagePull":               conditions.ReasonImageUnavailable,
		"CrashLoopBackOff":           conditions.ReasonCrashing,
		"CreateContainerConfigError": conditions.ReasonCannotStart,
	} {
		sidecar := failing("mesh", waiting)

		for name, tt := range map[string]struct {
			init, containers statuses
			culprit          string
		}{
			"a sidecar":         {nil, statuses{sidecar, {Name: "node"}}, "mesh"},
			"an init container": {statuses{sidecar}, statuses{failing("node", "PodInitializing")}, "mesh"},
			"also the node":     {nil, statuses{sidecar, failing("node", waiting)}, "node"},
			"also the load":     {statuses{sidecar}, statuses{failing("load", waiting)}, "load"},
		} {
			issue := StatusIssue(&corev1.Pod{Status: corev1.PodStatus{InitContainerStatuses: tt.init, ContainerStatuses: tt.containers}}, now)
			if reasonOf(issue) != reason || !strings.Contains(issue.Message, "cause of "+tt.culprit) {
				t.Errorf("%s, %s: got %v", waiting, name, issue)
				continue
			}

			blamesSidecar := strings.Contains(issue.Message, "container mesh")
			if blamesSidecar != (tt.culprit == "mesh") || (blamesSidecar && strings.Contains(issue.Message, "Correct image")) {
				t.Errorf("%s, %s: got %s", waiting, name, issue.Message)
			}
		}
	}
}

func TestSidecarHidesNoCrashOfTheNode(t *testing.T) {
	pod := &corev1.Pod{}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{failing("mesh", "CrashLoopBackOff"), failing("node", "CrashLoopBackOff")}

	if issue := CrashLoopIssue(pod, now); issue == nil || !strings.Contains(issue.Message, "cause of node") {
		t.Errorf("got %v", issue)
	}
}

func TestRestartOfASidecarIsNoFailedStart(t *testing.T) {
	for restarted, want := range map[string]bool{"mesh": false, "node": true} {
		pod := &corev1.Pod{}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: restarted, RestartCount: 1}}

		if got := (StartFacts{Pod: pod}).Start(now).HasFailed; got != want {
			t.Errorf("after a restart of %s, the start has failed: %t", restarted, got)
		}
	}
}
