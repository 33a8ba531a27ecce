package nettest

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
)

// maxInFlight is a block that the head lacks, and the next one. A faulty node can report any height.
const maxInFlight = 2

// inFlight keeps blocks that were built before the faults of a step out of its variables.
type inFlight struct{ *view }

// begin finds these blocks at the start of a step.
func (f inFlight) begin() {
	current, s := f.step()
	seen := f.status.Network
	seen.Counted = nil

	if len(current.faults) > 0 {
		s.InFlight = min(max(0, f.lastHeightWithVotes()-s.FromHeight), maxInFlight)
	}

	// Under other faults, the next block would have the same transfers.
	if len(current.Censor) > 0 || len(current.faults) > 0 && explainer(f).quorum() != "" {
		seen.Counted = &v1alpha1.TestedRecords{Height: s.FromHeight + s.InFlight}
	}
}

// votingSteps are the steps of consensus in which a node has voted for the next block.
var votingSteps = []string{"prevote", "precommit", "decided"}

// lastHeightWithVotes returns the greatest height for which a node may have sent votes.
func (f inFlight) lastHeightWithVotes() (height int64) {
	for _, n := range f.status.Nodes {
		height = max(height, n.Height)
		if n.Responds && (n.Round > 0 || slices.Contains(votingSteps, n.Step)) {
			height = max(height, n.Height+1)
		}
	}
	return height
}

// countRecords adds the new blocks that count. The network lists only its newest blocks. If these are empty, so are
// presumably the others; otherwise the sum is no longer known.
func (f inFlight) countRecords() {
	seen := f.status.Network
	if seen.Counted == nil {
		return
	}

	var listed int64
	from := seen.Counted.Height
	for _, w := range f.Network.Status.Winners {
		if w.Height > from {
			listed++
			seen.Counted.Records += w.Records
			seen.Counted.Height = max(seen.Counted.Height, w.Height)
		}
	}

	hasGap := listed < seen.Counted.Height-from
	listsNone := len(f.Network.Status.Winners) == 0 && f.Network.Status.Height > from
	if hasGap && seen.Counted.Records > 0 || listsNone {
		seen.Counted = nil
	}
}

// load returns that of a span for its expressions. The status of a step also has the transfers of blocks in flight.
// No more of them can have been committed under the faults than the blocks that count have records.
func (f inFlight) load(s *v1alpha1.TestStepStatus) *v1alpha1.TestLoadStatus {
	seen := f.status.Network
	_, current := f.step()
	isSuperseded := s != current && current.StartTime != nil // Counted describes the last step that has started
	if s.Load == nil || seen.Counted == nil || s == seen.Overall || isSuperseded {
		return s.Load
	}

	load := *s.Load
	load.Committed = min(load.Committed, seen.Counted.Records)
	return &load
}
