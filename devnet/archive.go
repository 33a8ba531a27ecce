package devnet

import (
	"context"

	"github.com/posnet/posnet/devnet/internal/lifecycle"
	"github.com/posnet/posnet/internal/localnet"
)

// recordLastHeight records the height of an archive before it stops, so that posnet status can warn before the other
// nodes prune its next block.
func (n *Network) recordLastHeight(v *validatorProcess) {
	if !lifecycle.NeedsLastHeight(n.stateOf(v), n.Validators()) {
		return
	}

	status, _ := localnet.LastStatus(context.Background(), v.node.Address) // the height stays unknown
	n.setLastHeight(v, status.Height)
}

func (n *Network) setLastHeight(v *validatorProcess, height uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	v.node.LastHeight = height
}
