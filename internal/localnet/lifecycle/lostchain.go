package lifecycle

import (
	"errors"
	"slices"
)

// ErrChainLost means that no validator has the chain. Nodes with empty directories would agree on another block 1 under
// the same network id, on which each old signed payment is valid again.
var ErrChainLost = errors.New("no validator has the chain's data, and a start would begin a second chain with the same id")

// Storage is what a validator has of the chain.
type Storage int

// The states of a validator's data.
const (
	NeverStarted  Storage = iota // it has had nothing to lose
	DataLost                     // it has started before, and its data directory is missing or empty
	NoBlocks                     // it has data, at height 0
	UnknownBlocks                // it has data, whose height is not known
	HasBlocks                    // it has data, above height 0
)

// IsChainLost reports whether the loss of some data has left no copy of the chain. hadBlocks states that a validator
// was seen with blocks earlier.
//
// Data without blocks is a copy only of a chain that has none. For example, alice has lost her data, has started again,
// and waits for bob, who is stopped. If bob then loses his data too, alice's new directory must not count.
func IsChainLost(validators []Storage, hadBlocks bool) bool {
	mayHaveBlocks := slices.Contains(validators, HasBlocks) || slices.Contains(validators, UnknownBlocks)
	hasEmptyChain := slices.Contains(validators, NoBlocks) && !hadBlocks

	return slices.Contains(validators, DataLost) && !mayHaveBlocks && !hasEmptyChain
}
