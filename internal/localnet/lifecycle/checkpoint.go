package lifecycle

import (
	"fmt"
	"maps"
	"slices"

	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/rpc/message"
)

// CheckpointMoment is the state of a running network while its files are copied.
type CheckpointMoment struct {
	watch.Network
	Faults         FaultState
	PendingRecords int
	NotVoting      []string // sorted
	HasRestarted   bool     // the nodes were too busy to be copied while they ran, and could not be suspended
}

// Observe takes in the statuses of the nodes that respond, by name.
func (m *CheckpointMoment) Observe(statuses map[string]*message.Status) {
	m.PendingRecords = 0
	m.NotVoting = nil

	var height uint64
	for _, s := range statuses {
		height = max(height, s.Height)
	}

	for _, name := range slices.Sorted(maps.Keys(statuses)) {
		s := statuses[name]
		if s.Height == height { // a node that lags still holds the records of the newest block
			m.PendingRecords = max(m.PendingRecords, s.PoolSize+s.PoolQueued)
		}
		if !s.Voting {
			m.NotVoting = append(m.NotVoting, name)
		}
	}
}

// StoppedByUser returns the validators that stay stopped after a revert. Those that a fault has stopped start again,
// because a revert ends all faults.
func (m CheckpointMoment) StoppedByUser() (names []string) {
	for _, node := range m.Nodes {
		if node.Stopped && !slices.Contains(m.Faults.Held, node.Name) {
			names = append(names, node.Name)
		}
	}
	return names
}

// StockNodes returns the validators that do not run a build of the user.
func (m CheckpointMoment) StockNodes() (names []string) {
	for _, node := range m.Nodes {
		if node.Program == "" {
			names = append(names, node.Name)
		}
	}
	return names
}

// Warnings returns what the checkpoint lacks, and what saving it has cost.
func (m CheckpointMoment) Warnings() (warnings []string) {
	if m.HasRestarted {
		warnings = append(warnings, "the nodes were too busy to be copied, so they have restarted and dropped their pending records")
	} else if m.PendingRecords > 0 {
		warnings = append(warnings, fmt.Sprintf("the checkpoint lacks the records that wait for a block (%d)", m.PendingRecords))
	}
	if len(m.Faults.Requests) > 0 {
		warnings = append(warnings, "the checkpoint lacks the current faults: a revert ends them")
	}
	for _, name := range m.NotVoting {
		warnings = append(warnings, name+" does not vote yet, and must recover after each revert")
	}
	if m.Progress != "" {
		warnings = append(warnings, "an edit is in progress, and continues after each revert: "+m.Progress)
	}

	return warnings
}
