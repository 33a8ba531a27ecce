package devnet

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/internal/protocol/archive"
	"github.com/posnet/posnet/internal/protocol/liveness"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// lastHeightTimeout keeps a frozen archive from delaying its stop.
const lastHeightTimeout = time.Second

// recordLastHeight records the height of an archive before it stops, so that posnet status can warn before the other
// nodes prune its next block.
func (n *Network) recordLastHeight(v *validatorProcess) {
	prunes := func(v *validatorProcess) bool { return v.planned.Config.Storage.KeepBlocks > 0 }
	if v.done == nil || prunes(v) || !slices.ContainsFunc(n.validators, prunes) {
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

// isStranded reports whether a node is an archive whose next block no responding node has. The archive itself does not
// know the nodes that have yet to connect to it.
func isStranded(s *nodemonitor.Snapshot, node nodemonitor.Node) bool {
	if node.Status == nil || !node.Status.Archive.IsStranded() {
		return false
	}

	next := node.Status.Height + 1
	return !slices.ContainsFunc(s.Nodes, func(peer nodemonitor.Node) bool {
		return peer.Status != nil && peer.Status.EarliestHeight <= next && next <= peer.Status.Height
	})
}

// strandedError returns an error if waiting is futile: the awaited node is a stranded archive, or the chain needs one.
func (r *readiness) strandedError(s *nodemonitor.Snapshot) error {
	var err error
	stranded := map[types.PublicKey]bool{}
	for _, node := range s.Nodes {
		isNeeded := node.Name == r.name || (r.name == "" && s.Validators != nil && hasWeight(s, node))
		if isNeeded && isStranded(s, node) {
			stranded[node.Key] = true
			err = fmt.Errorf("%s cannot catch up: %s", node.Name, archive.ExplainGap(node.Status.Height+1, node.Status.Archive.MissingTo))
		}
	}
	if err == nil || r.name != "" {
		return err
	}

	state := func(v message.Validator) liveness.State { return liveness.VotingIf(!stranded[v.Key]) }
	if liveness.FromValidators(*s.Validators, state).Halt() == nil {
		return nil
	}
	return fmt.Errorf("the chain is halted, because %w", err)
}
