package preflight

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

// oldestSupported is the oldest release of nodes for which the operator chooses a protocol version.
var oldestSupported = version.MajorMinor(0, 8)

// CheckProtocol returns a conditions.Issue if an image in the spec may lack the protocol version of the next chain.
//
// A trial cannot show that, because it only starts the program. So the versions that nodes have reported decide. Users
// number their own builds as they like, so the check never overrules a spec that names its protocol version.
func CheckProtocol(n *v1alpha1.PosNetwork, operatorImage string) error {
	if n.Spec.ProtocolVersion != 0 {
		return nil
	}

	for _, v := range n.Spec.Validators {
		image := cmp.Or(v.Image, n.Spec.Image, operatorImage)
		if image == operatorImage {
			continue
		}

		if doubt, hasDoubt := findDoubt(n, image); hasDoubt {
			return Obstacle(conditions.ReasonUnsupportedProtocol, "image %s may not run the next chain, because %s. "+
				"Set spec.protocolVersion to a version that this image implements (current releases use 3 with staking, "+
				"2 with ledger.maxDataBytes, and otherwise 1), or remove the image from the manifest", image, doubt)
		}
	}

	return nil
}

// findDoubt returns why an image may not implement the default protocol version.
//
// The status keeps the version of a node that is offline, even if its pod has got another image since, or is gone.
// Such a version can therefore cast doubt on an image, but cannot clear it.
//
// An image without any report is in doubt only with staking. There the default is higher than the spec's features need,
// so an image can know all fields of the manifest, and still reject the genesis.
func findDoubt(n *v1alpha1.PosNetwork, image string) (doubt string, hasDoubt bool) {
	var current, remembered []string
	for _, node := range n.Status.ValidatorStatuses {
		hasPod := node.Image != ""
		switch {
		case node.Version == "", hasPod && node.Image != image:
		case node.Online && hasPod:
			current = append(current, node.Version)
		default:
			remembered = append(remembered, node.Version)
		}
	}

	versions := current
	if len(current) == 0 {
		versions = remembered
	}
	if i := slices.IndexFunc(versions, isUnsupported); i >= 0 {
		return fmt.Sprintf("a node has reported the version %s, which is older than %s", versions[i], oldestSupported), true
	}

	if len(current) == 0 && n.Spec.Staking != nil {
		return "no node with this image is online to report its version", true
	}
	return "", false
}

// isUnsupported is false for a version without a number, such as "dev", because no release has reported one.
func isUnsupported(reported string) bool {
	parsed, err := version.ParseGeneric(reported)

	return err == nil && parsed.LessThan(oldestSupported)
}
