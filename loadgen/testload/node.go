package testload

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/transfers"
	"github.com/posnet/posnet/loadgen/internal/blockstream"
	"github.com/posnet/posnet/node/types"
)

// requestTimeout limits a request with its connection attempt. The address of a deleted pod does not refuse
// connections, and transfers wait meanwhile.
const requestTimeout = 2 * time.Second

// node is the connection for requests to one node.
type node struct {
	dialer  *blockstream.Dialer
	address string

	mu     sync.Mutex
	client *client.Client // nil: there was no connection yet
}

func (n *node) merge(ctx context.Context, records []*types.Record) (transfers.Result, error) {
	err := n.send(ctx, records)

	var rejection *client.Error
	switch {
	case err == nil:
		return transfers.Accepted, nil
	case !errors.As(err, &rejection):
		return transfers.Unreachable, err
	case rejection.IsTemporary():
		return transfers.Overloaded, err
	}

	return transfers.Invalid, err
}

// send sends a request. After a timeout, the next one gets a new connection.
func (n *node) send(ctx context.Context, records []*types.Record) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	c, err := n.connect(ctx)
	if err != nil {
		return err
	}

	err = c.Merge(ctx, records...)
	if ctx.Err() != nil {
		c.Close()
	}

	return err
}

func (n *node) connect(ctx context.Context) (*client.Client, error) {
	n.mu.Lock()
	defer n.mu.Unlock()

	if n.client != nil {
		if n.client.Err() == nil {
			return n.client, nil
		}
		n.client.Close()
	}

	opened, err := n.dialer.Dial(ctx, n.address, client.Options{})
	if err != nil {
		return nil, err
	}
	n.client = opened.Client

	return n.client, nil
}
