package readiness

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/node/health/archive"
	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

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
func (w *Wait) strandedError(s *nodemonitor.Snapshot) error {
	var err error
	stranded := map[types.PublicKey]bool{}
	for _, node := range s.Nodes {
		isNeeded := node.Name == w.name || (w.name == "" && s.Validators != nil && hasWeight(s, node))
		if isNeeded && isStranded(s, node) {
			stranded[node.Key] = true
			err = fmt.Errorf("%s cannot catch up: %s", node.Name, archive.ExplainGap(node.Status.Height+1, node.Status.Archive.MissingTo))
		}
	}
	if err == nil || w.name != "" {
		return err
	}

	state := func(v message.Validator) liveness.State { return liveness.VotingIf(!stranded[v.Key]) }
	if liveness.FromValidators(*s.Validators, state).Halt() == nil {
		return nil
	}
	return fmt.Errorf("the chain is halted, because %w", err)
}
