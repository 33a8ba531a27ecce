package rpc

import (
	"context"
	"io"

	"github.com/posnet/posnet/node/console"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Backend is the interface of the server to the node. All methods are safe for concurrent use, and
// only WaitBlock blocks for long. The returned slices and records are immutable.
//
// The kind of an error (package errdefs) determines the status of the response. Errors without a
// kind become 500, and those of an ended context 503. Without an error, no list in a result is nil.
//
// A new block becomes visible in all methods at the same time: after it is on disk, and before
// WaitBlock returns.
type Backend interface {
	// Busy returns an error if the node rejects merges because of overload. Stake changes are
	// accepted nevertheless. The server calls it before it parses the records, so that a rejection
	// is cheap.
	Busy() error
	// Submit adds records to the pool, all or none. It returns an error, or a channel that delivers
	// the result: nil if the records are in the pool. A nil channel means that there is nothing to
	// wait for. The records have passed ValidateBasic; the backend verifies signatures, network rules
	// and nonces. Open records without a time are not finalized (Raw is nil): the backend sets their
	// time and finalizes them. The backend owns the slice and its records.
	//
	// The error of an invalid record is a *types.RecordError; without a kind it becomes 400.
	// Records that are already in the pool or in a block are no error, because clients retry.
	//
	// The calls of a connection come in the order of its frames. Up to Options.MaxInFlightRequests
	// of them can be pending, so that their signatures can be verified in one batch. Calls of
	// different connections are concurrent.
	Submit(records []*types.Record) (result <-chan error, err error)

	// RecordStatuses returns the states of records that Submit accepted, in the same order.
	RecordStatuses(records []*types.Record) ([]message.RecordStatus, error)

	// Pool returns the oldest pending records, at most limit, and the total number.
	Pool(ctx context.Context, limit int) (records []*types.Record, total int, err error)
	// PoolSize returns the number of pending records and their encoded bytes. The server calls it
	// up to ten times per second.
	PoolSize() message.PoolSize

	console.Chain
	// BlockOutline is like Block, but does not decode the records.
	BlockOutline(height uint64) (types.BlockOutline, *types.Certificate, error)
	// MerkleProof returns the audit path of the record at an index of a block.
	MerkleProof(height uint64, index int) ([]types.Hash, error)

	// Status returns the state of the node. Its readiness is consistent with Ready.
	Status(ctx context.Context) (message.Status, error)
	// Ready returns nil if the node is in sync with its peers, or else the reason in one sentence.
	Ready() error
	// Peers returns the validators that this node connects to, by name.
	Peers(ctx context.Context) ([]message.Peer, error)
	// Validators returns the validators of a height from 1 to Head+1; 0 means Head+1.
	Validators(ctx context.Context, height uint64) (message.Validators, error)
	// ValidatorSet returns the validator set whose hash is in the header of a height from 1 to
	// Head. The error has status 404 if the set is not available.
	ValidatorSet(ctx context.Context, height uint64) (*types.ValidatorSet, error)
	// ValidatorSetChanges returns the validator set changes from a height on, the oldest first, at
	// most limit. The error has status 404 if old ones are not available.
	ValidatorSetChanges(ctx context.Context, from uint64, limit int) ([]message.ValidatorSetChange, error)
	// Genesis returns the genesis of the network.
	Genesis(ctx context.Context) (message.Genesis, error)
	// Balance returns the state of an account. Unknown accounts have a balance of 0.
	Balance(ctx context.Context, account types.Account) (message.Balance, error)
	// Record returns the state of a record, or an error with status 404.
	Record(ctx context.Context, id types.Hash) (message.Record, error)
	// Winners returns the winners up to a height from 1 to Head, the newest first, at most limit; 0
	// means Head.
	Winners(ctx context.Context, height uint64, limit int) ([]message.Winner, error)
	// Draw returns the draw of a height from 1 to Head+1, with the first limit entries of its
	// order; 0 means Head+1. The error has status 404 if the draw is unknown.
	Draw(ctx context.Context, height uint64, limit int) (message.Draw, error)
	// Fairness returns the statistical tests over all draws. No number is NaN or infinite, because
	// JSON cannot represent them.
	Fairness(ctx context.Context) (message.Fairness, error)
	// Evidence returns evidence of equivocation, the newest first, at most limit.
	Evidence(ctx context.Context, limit int) ([]message.Evidence, error)
	// ProposalEvidence returns pairs of conflicting proposals, the newest first, at most limit.
	ProposalEvidence(limit int) []message.ProposalEvidence
	// Rounds returns what the node saw of a height from 1 to Head+1; 0 means Head+1.
	Rounds(height uint64) message.Rounds
	// WriteState writes the newest state with its proof, in the format of package stateproof. It
	// reads the whole state from disk.
	WriteState(w io.Writer) error

	// Staking returns all validators with their pools.
	Staking(ctx context.Context) (message.Staking, error)
	// Delegations returns the tokens that an account has with validators.
	Delegations(ctx context.Context, account types.Account) (message.Delegations, error)
	// StakeSample returns the stakes of a height from FirstStakeHeight to Head+1, even if its block is pruned.
	StakeSample(height uint64) (message.StakeSample, error)
	// FirstStakeHeight returns the oldest height whose stakes are known.
	FirstStakeHeight() uint64
	// Events returns a page of the events up to Head. It fails if the query names a height whose events are missing.
	Events(ctx context.Context, q message.EventQuery) (message.EventPage, error)

	// WillHave reports whether the node is fetching a block or its draw, or has just got it.
	WillHave(height uint64, isDraw bool) bool
	// Mine follows an order that the FaultInjector has accepted, and returns when it is in effect.
	Mine(ctx context.Context, order message.Mining) error
}
