package stakeplan

import (
	"fmt"

	"github.com/posnet/posnet/internal/manifest/topology"
)

// Submissions is the state of the stake records that were submitted last.
type Submissions struct {
	Pending   []topology.StakeChange // not in a block yet
	Committed []topology.StakeChange
	Rejected  []Rejection

	// MayLackEarlier says that the pool may have records of an earlier process. No node tells what they change.
	MayLackEarlier bool
}

// Rejection is a stake change that the chain has rejected.
type Rejection struct {
	topology.StakeChange
	Reason string // as reported by the node
}

// Error implements error.
func (r Rejection) Error() string {
	return fmt.Sprintf("the chain rejected the stake change of %s: %s", r.Name, r.Reason)
}
