package poll

import (
	"context"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Client is the part of a node's client API that a poll and package inspect use. If a node lacks an operation or a
// block, the error is a message.Error with the status 404.
type Client interface {
	Status(ctx context.Context) (message.Status, error)
	// WinnersUpTo returns the winners up to a height (0: the latest), newest first.
	WinnersUpTo(ctx context.Context, height uint64, limit int) ([]message.Winner, error)
	Draw(ctx context.Context, height uint64, limit int) (message.Draw, error)
	Events(ctx context.Context, q message.EventQuery) (message.EventPage, error)

	Validators(ctx context.Context, height uint64) (message.Validators, error)
	Staking(ctx context.Context) (message.Staking, error)
	Fairness(ctx context.Context) (message.Fairness, error)
	EvidenceList(ctx context.Context) (message.EvidenceList, error)

	Balance(ctx context.Context, account types.Account) (message.Balance, error)
	Delegations(ctx context.Context, account types.Account) (message.Delegations, error)
	Record(ctx context.Context, id types.Hash) (message.Record, error)
	// SubmitRecord returns why the node refuses a record for good; empty: it accepts it, or may do so later.
	SubmitRecord(ctx context.Context, r *types.Record) (refusal string)
}

// Connection is the lasting connection of a monitor to one node.
type Connection interface {
	Client
	Merge(ctx context.Context, records ...*types.Record) error
	SetFaults(ctx context.Context, authority types.PrivateKey, f message.Faults) (message.FaultStatus, error)

	// AllowLists raises the limits of responses from those of a status to those of a list, or lowers them again.
	AllowLists(isAllowed bool)
	// Err returns why the connection has ended, or nil.
	Err() error
	// Close ends the connection without waiting.
	Close()
}

// Transport reaches the nodes that have a status. It owns connections, timeouts and concurrency.
type Transport interface {
	// Query calls requests with the client of a node, unless there is no connection to it. The responses may be lists.
	Query(ctx context.Context, n *Node, requests func(context.Context, Client))
}
