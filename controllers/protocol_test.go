package controllers

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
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

func TestVersionOfImages(t *testing.T) {
	const older = "posnet/posnet:0.1.0"
	const operator = "own/posnet:0.1.0"

	for _, tt := range []struct {
		network, validator string
		set, want          int32 // 0: the default
	}{
		{network: older, want: 2},
		{network: "registry.example:5000/posnet:v0.1.0@sha256:ab", want: 2},
		{network: "posnet:5d71f238", want: 2},
		{validator: older, want: 2},
		{network: older, set: 3, want: 3},
		{network: older, validator: "posnet:0.2.0"},
		{network: operator},
		{network: "posnet:0.1.0-9-gabcdef0"},
		{network: "posnet:10.1.0"},
		{network: "own/node:0.1.0"},
		{network: "posnet@sha256:5d71f238"},
		{},
	} {
		spec := &v1alpha1.PosNetworkSpec{
			Image: tt.network, Validators: []v1alpha1.Validator{{Image: tt.validator}},
			ProtocolVersion: tt.set, Staking: &v1alpha1.Staking{},
		}
		if got := withVersionOfImages(spec, operator).ProtocolVersion; got != tt.want {
			t.Errorf("%+v: got version %d", tt, got)
		}

		spec.Staking = nil
		if got := withVersionOfImages(spec, operator).ProtocolVersion; got != tt.set {
			t.Errorf("%+v: got version %d without staking", tt, got)
		}
	}
}
