package preflight_test

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/preflight"
)

func TestPinnedImageMustShowThatItRunsTheNextChain(t *testing.T) {
	type node = v1alpha1.ValidatorStatus
	const pinned, other, operator = "node:pinned", "node:other", "node:operator"

	online := func(image, version string) node { return node{Image: image, Version: version, Online: true} }
	offline := func(image, version string) node { return node{Image: image, Version: version} }

	for name, tt := range map[string]struct {
		network, validator        string // their images
		nodes                     []node
		waits, waitsOnlyIfStaking bool
	}{
		"a supported release":          {network: pinned, nodes: []node{online(pinned, "0.8.0")}},
		"a later one":                  {network: pinned, nodes: []node{online(pinned, "v0.10.0-rc1")}},
		"a build without a number":     {network: pinned, nodes: []node{online(pinned, "dev")}},
		"an old release":               {network: pinned, nodes: []node{online(pinned, "0.7.9")}, waits: true},
		"a canary":                     {validator: pinned, nodes: []node{online(other, "0.9.0"), online(pinned, "v0.1.0")}, waits: true},
		"one tag with two releases":    {network: pinned, nodes: []node{online(pinned, "0.9.0"), online(pinned, "0.1.0")}, waits: true},
		"an old node that is down":     {network: pinned, nodes: []node{offline(pinned, "0.1.0")}, waits: true},
		"an old node that has no pod":  {network: pinned, nodes: []node{offline("", "0.1.0")}, waits: true},
		"a node during its upgrade":    {network: pinned, nodes: []node{offline(pinned, "0.1.0"), online(pinned, "0.9.0")}},
		"no node has responded":        {network: pinned, nodes: []node{offline(pinned, "")}, waitsOnlyIfStaking: true},
		"a node reports no version":    {network: pinned, nodes: []node{online(pinned, "")}, waitsOnlyIfStaking: true},
		"a crash after a new image":    {network: pinned, nodes: []node{offline(pinned, "0.9.0")}, waitsOnlyIfStaking: true},
		"a suspended network":          {network: pinned, nodes: []node{offline("", "0.9.0")}, waitsOnlyIfStaking: true},
		"a new image":                  {network: pinned, nodes: []node{online(other, "0.9.0")}, waitsOnlyIfStaking: true},
		"a new image after an old one": {network: pinned, nodes: []node{online(other, "0.1.0")}, waitsOnlyIfStaking: true},
		"the pin is removed":           {nodes: []node{online(pinned, "0.1.0"), offline("", "0.1.0")}},
		"the operator's image":         {network: operator, nodes: []node{online(operator, "0.1.0")}},
		"no node uses the pin":         {network: pinned, validator: operator, nodes: []node{online(pinned, "0.1.0")}},
	} {
		t.Run(name, func(t *testing.T) {
			n := &v1alpha1.PosNetwork{}
			n.Spec.Image = tt.network
			n.Spec.Validators = []v1alpha1.Validator{{Image: operator}, {Image: tt.validator}}
			n.Status.ValidatorStatuses = tt.nodes
			if err := preflight.CheckProtocol(n, operator); (err != nil) != tt.waits {
				t.Errorf("without staking: %v", err)
			}

			n.Spec.Staking = &v1alpha1.Staking{}
			if err := preflight.CheckProtocol(n, operator); (err != nil) != (tt.waits || tt.waitsOnlyIfStaking) {
				t.Errorf("with staking: %v", err)
			}

			n.Spec.ProtocolVersion = 2
			if err := preflight.CheckProtocol(n, operator); err != nil {
				t.Errorf("with a protocol version: %v", err)
			}
		})
	}
}
