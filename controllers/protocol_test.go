package controllers

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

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

func TestVersionOfReportedImages(t *testing.T) {
	const pinned, operator = "own/node:stable", "own/node:operator"

	for _, tt := range []struct {
		next, running, reported string
		want                    int32
	}{
		{next: pinned, running: pinned, reported: "0.1.0", want: 2},
		{next: pinned, running: pinned, reported: "0.2.0"},
		{next: pinned, running: pinned},
		{next: "own/node:next", running: pinned, reported: "0.1.0"},
		{next: operator, running: operator, reported: "0.1.0"},
		{running: pinned, reported: "0.1.0"},
		{reported: "0.1.0"},
	} {
		spec := &v1alpha1.PosNetworkSpec{Image: tt.next, Validators: []v1alpha1.Validator{{}}, Staking: &v1alpha1.Staking{}}
		node := v1alpha1.ValidatorStatus{Image: tt.running, Version: tt.reported}
		if got := withVersionOfImages(spec, operator, node).ProtocolVersion; got != tt.want {
			t.Errorf("%+v: got version %d", tt, got)
		}
	}
}
