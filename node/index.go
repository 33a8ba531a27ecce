package node

import (
	"context"

	"github.com/posnet/posnet/node/engine"
	"github.com/posnet/posnet/node/internal/index"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/store"
)

// indexedBackend adds the index to the backend of the client API.
type indexedBackend struct {
	*engine.Backend
	index *index.Index
}

func (b indexedBackend) Index() *index.Index { return b.index }

// startIndex starts the index, and returns the backend of the client API.
func (n *Node) startIndex(o Options, db store.Store) (rpc.Backend, error) {
	backend := n.engine.Backend()
	if o.withoutIndex {
		return backend, nil
	}

	x, err := index.Open(n.network, backend, db)
	if err != nil {
		return nil, err
	}
	n.run(func(ctx context.Context) { x.Run(ctx, o.Logger) })

	return indexedBackend{Backend: backend, index: x}, nil
}
