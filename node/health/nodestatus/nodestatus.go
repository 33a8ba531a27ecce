// Package nodestatus interprets the status of a node.
package nodestatus

import (
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/rpc/message"
)

// IsBlocked reports whether a node expects no block, or cannot vote. The node of a jailed
// or banned validator also has a warning, but follows a working chain.
func IsBlocked(s message.Status) bool {
	hasQuorum := quorum.IsReached(s.OnlineStake, s.TotalStake)

	return s.Halt != nil || s.Warning != "" && (!hasQuorum || !s.Voting)
}
