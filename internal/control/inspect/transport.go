package inspect

import (
	"context"
	"errors"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Transport is that of a poll, which can also send to several nodes at once.
type Transport interface {
	poll.Transport
	// Broadcast submits a record to nodes, and ignores their responses.
	Broadcast(ctx context.Context, nodes []*poll.Node, r *types.Record)
}

// Caller is a poll.Client that sends any request. Only the responses of those are compared: simulated nodes all run the
// same code.
type Caller interface {
	Do(ctx context.Context, op message.Op, args, into any) error
}

// Connector is a Transport that can open further connections. A probe needs them for requests that wait, or that start
// a stream. Without them, it compares no responses: simulated nodes all run the same code.
type Connector interface {
	// Connect calls use with a new connection to a node, if it can make one. The connection ends with ctx.
	Connect(ctx context.Context, n *poll.Node, use func(Socket))
}

// Socket is a websocket to a node. It must not be used after an error.
type Socket interface {
	Send(message.Request) error
	Receive() (frame []byte, err error)
}

// ErrTooLarge is the error of a Socket whose frame exceeds the limit for nodes that are not trusted.
var ErrTooLarge = errors.New("a response is too large")
