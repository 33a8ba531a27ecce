package rollout

import (
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Stakes are the current and the desired stakes of a network.
type Stakes struct {
	Chain   message.Validators       // as reported by a node that has caught up
	Desired []genesis.Validator      // of the spec
	Online  map[types.PublicKey]bool // keys of the nodes that are online
	Staking *message.Staking         // from the same node; nil: the network has no staking
}

// Changes are the stake changes that a network needs.
type Changes struct {
	// Send are the changes that can be submitted now, in this order. The chain accepts each, and
	// keeps a quorum online or gets closer to one.
	Send []topology.StakeChange
	// Waiting describes changes that follow without intervention; empty: none.
	Waiting string
	// BlockedReason describes changes that would leave no quorum online, and what to do; empty:
	// none.
	BlockedReason string
}

// NewChanges returns the stake changes of a network. Validators join when their nodes have caught
// up, and before others leave. Nothing is submitted without an online quorum, because no block
// would include it.
//
// Deprecated: Change the stakes in the manifest. The operator and package devnet submit them in a safe order.
func NewChanges(s Stakes) Changes { return Changes(converge.NewChanges(converge.Stakes(s))) }
