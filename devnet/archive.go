package devnet

import (
	"context"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/devnet/internal/lifecycle"
	"github.com/posnet/posnet/node/rpc/message"
)

// lastHeightTimeout keeps a frozen archive from delaying its stop.
const lastHeightTimeout = time.Second

// recordLastHeight records the height of an archive before it stops, so that posnet status can warn before the other
// nodes prune its next block.
func (n *Network) recordLastHeight(v *validatorProcess) {
	if !lifecycle.NeedsLastHeight(n.stateOf(v), n.Validators()) {
		return
	}

	ctx, cancel := context.WithTimeout(context.Background(), lastHeightTimeout)
	defer cancel()

	var status message.Status
	if c, err := client.Dial(ctx, v.node.Address, client.Options{}); err == nil {
		status, _ = c.Status(ctx) // the height stays unknown
		c.Close()
	}
	n.setLastHeight(v, status.Height)
}

func (n *Network) setLastHeight(v *validatorProcess, height uint64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	v.node.LastHeight = height
}
