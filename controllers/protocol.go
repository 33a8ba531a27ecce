package controllers

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/release"
)

// withVersionOfImages returns the spec for a new genesis. A manifest with staking that pins an image of release
// 5d71f238 gets protocol version 2, as it did from that release: its nodes would not start with the default.
//
// The name of the image decides, because no node runs before the genesis exists. To replace the genesis after a
// node has rejected it would delete volumes, on which another image may have committed blocks meanwhile.
// Before a reset, the nodes have reported the release of an image with any name.
func withVersionOfImages(spec *v1alpha1.PosNetworkSpec, operatorImage string, nodes ...v1alpha1.ValidatorStatus) *v1alpha1.PosNetworkSpec {
	isOlder := func(v v1alpha1.Validator) bool {
		image := cmp.Or(v.Image, spec.Image)
		hasReportedOlder := slices.ContainsFunc(nodes, func(n v1alpha1.ValidatorStatus) bool {
			return image != "" && n.Image == image && release.LacksProtocol3("posnet:"+n.Version)
		})

		return image != operatorImage && (hasReportedOlder || release.LacksProtocol3(image)) // a build can have any tag
	}
	if spec.ProtocolVersion != 0 || spec.Staking == nil || !slices.ContainsFunc(spec.Validators, isOlder) {
		return spec
	}

	spec = spec.DeepCopy()
	spec.ProtocolVersion = 2
	return spec
}
