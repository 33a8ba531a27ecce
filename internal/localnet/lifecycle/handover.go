package lifecycle

import (
	"errors"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/blockbuilder"
)

// Handover is the moment in which the validator that serves the console and the metrics has left the chain.
// Another one must restart to take them over.
type Handover struct {
	Spec              *v1alpha1.PosNetworkSpec
	HasFixedPort      bool     // for the metrics; tests have none, and expect no restart
	Voters            []string // that stay
	HasPendingRecords bool
}

// Successor returns the validator to restart, or why none may.
func (h Handover) Successor() (string, error) {
	switch {
	case !h.HasFixedPort && !h.Spec.Console.Enabled:
		return "", errors.New("they have no fixed port")
	case len(h.Voters) == 0:
		return "", errors.New("no other validator votes")
	case !ptr.Deref(h.Spec.Disruption.AllowQuorumLoss, true):
		return "", errors.New("another validator would have to restart, and allowQuorumLoss is false")
	case len(h.Voters) == 1 && h.HasPendingRecords:
		return "", errors.New("the only other validator would have to restart, and lose its pending records")
	}
	return h.Voters[0], nil
}

// HandoverNeedsRollout reports whether the chain must first excuse the absence of the successor, who could otherwise be
// jailed. Mined blocks jail no validator that restarts, and a rollout would wait for blocks that the user may never mine.
func HandoverNeedsRollout(spec *v1alpha1.PosNetworkSpec) bool {
	for _, v := range topology.Validators(spec) {
		if !blockbuilder.IsManual(v.Builder.When) {
			return spec.Staking != nil
		}
	}
	return false
}
