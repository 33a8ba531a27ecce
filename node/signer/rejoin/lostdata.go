package rejoin

import (
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

// BlockLoss is whether a data directory has lost its newest blocks.
type BlockLoss int

// The values of BlockLoss.
const (
	NoLoss          BlockLoss = iota
	RecoverableLoss           // other nodes have the blocks
	// PermanentLoss is that of a validator that is a quorum by itself. No other node has the blocks, and its chain would
	// stop forever, because it must not sign other ones.
	PermanentLoss
)

// FindBlockLoss compares the chain of a node with the greatest height at which it has signed. A validator signs only
// at the height above its head, and validators are those of that height.
func FindBlockLoss(self types.PublicKey, validators *types.ValidatorSet, head, signed uint64) BlockLoss {
	if signed <= head+1 {
		return NoLoss
	}

	if v, ok := validators.ByKey(self); ok && validators.IsQuorum(v.Stake) {
		return PermanentLoss
	}
	return RecoverableLoss
}

// mayHaveLostChain reports whether the awaited peers may have blocks that a suspended node had. It exempts a full node
// with blocks, to which earlier releases gave no double-sign state.
func mayHaveLostChain(self types.PublicKey, validators *types.ValidatorSet, head uint64, awaited []types.PublicKey) bool {
	_, isValidator := validators.Find(self)
	return len(awaited) > 0 && (isValidator || head == 0)
}

// isBelowFloor reports whether a message is a proposal or vote of a round in which the validator may have signed.
func isBelowFloor(m types.SignedMessage, floor signer.Floor) bool {
	switch m := m.(type) {
	case *types.Vote:
		return m.Round < floor.Round
	case *types.Proposal:
		return m.Round < floor.Round
	}
	return false
}
