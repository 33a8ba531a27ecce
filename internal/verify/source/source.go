// Package source reads the chains that are verified, from data directories or from the client API of
// nodes. It does not verify them.
package source

import (
	"context"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation/replay"
)

// Source provides the blocks of one chain. If the chain is invalid, the errors of its methods are
// *validation.ValidationError.
type Source interface {
	// Label returns the directory or address.
	Label() string
	// Network returns the network id that the source claims to have.
	Network() types.Hash
	// Genesis returns the genesis of the source and where it comes from.
	Genesis(ctx context.Context) (g *genesis.Genesis, from string, err error)
	// Head returns the height of the newest block when the source was opened, 0 without blocks.
	Head() uint64
	// EarliestHeight returns the height of the oldest available block: 1 if no block was pruned.
	EarliestHeight() uint64
	// Read calls yield with the blocks from EarliestHeight to Head, in order. It returns the first error
	// of yield.
	Read(ctx context.Context, yield func(*replay.Block) error) error
	// Seed returns the seed of a height with a block.
	Seed(ctx context.Context, height uint64) (lottery.Seed, error)
	// ValidatorSetChanges returns the next validator set changes from a height on, or none. They need no
	// blocks.
	ValidatorSetChanges(ctx context.Context, from uint64) ([]blockmeta.ValidatorSetChange, error)
	// CheckState compares the state of the source with the newest block. newest is its header, which has
	// the digest of the state before it. after is the state after it. They are nil if they are unknown.
	CheckState(newest *types.Header, after *ledger.State) error
	// Close releases the resources of the source.
	Close() error
}

// Backfilled is a Source whose oldest blocks can lack their seeds, because the node has fetched them without executing them.
type Backfilled interface {
	// FirstSeedHeight returns the lowest height for Seed.
	FirstSeedHeight() (uint64, error)
}
