package controllers

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/conditions"
)

func TestImageWithoutVersion2(t *testing.T) {
	for release, exit := range map[string]string{
		"f1d728b": "genesis: unsupported protocol version: the network has protocol version 2, " +
			"but this program implements version 1: use another version of posnet, or fork the network",
		"8bc7d42": `genesis: unknown field "protocolVersion"`,
	} {
		c := corev1.ContainerStatus{Image: release}
		c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Message: exit}

		issue := newCrashLoopIssue(&corev1.Pod{}, c)
		if issue.Reason != conditions.ReasonUnsupportedProtocol || !strings.Contains(issue.Message, release+" is too old") {
			t.Errorf("%s: %s", issue.Reason, issue.Message)
		}
	}
}

func TestImageWithoutVersion3(t *testing.T) {
	const exit = "genesis: unsupported protocol version: the network has protocol version 3, but this program " +
		"implements %s: use another version of posnet, or fork the network"

	for versions, helpsVersion2 := range map[string]bool{"versions up to 2": true, "version 1": false} {
		var c corev1.ContainerStatus
		c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{Message: fmt.Sprintf(exit, versions)}

		issue := newCrashLoopIssue(&corev1.Pod{}, c)
		isTooOld := issue.Reason == conditions.ReasonUnsupportedProtocol && strings.Contains(issue.Message, "is too old")
		if !isTooOld || strings.Contains(issue.Message, "spec.protocolVersion: 2") != helpsVersion2 {
			t.Errorf("%s: %s: %s", versions, issue.Reason, issue.Message)
		}
	}
}

func TestImageWithoutPprof(t *testing.T) {
	for field, isTooOld := range map[string]bool{"pprof": true, "other": false} {
		exit := fmt.Sprintf("Error: config: unknown field %q (in /etc/posnet/config.json)", field)
		c := corev1.ContainerStatus{Image: "posnet:0.1.0"}
		c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Message: exit}

		issue := newCrashLoopIssue(&corev1.Pod{}, c)
		isExplained := strings.Contains(issue.Message, "image posnet:0.1.0 is too old for spec.pprof")
		if issue.Reason != conditions.ReasonCrashing || isExplained != isTooOld {
			t.Errorf("%s: %s: %s", field, issue.Reason, issue.Message)
		}
	}
}
