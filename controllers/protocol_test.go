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
