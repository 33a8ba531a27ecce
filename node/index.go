package node

import (
	"context"

	"github.com/posnet/posnet/node/chain/index"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/store"
)

// startIndex returns nil if the options turn the index off.
func (n *Node) startIndex(o Options, db store.Store) (rpc.Index, error) {
	if o.withoutIndex {
		return nil, nil
	}

	x, err := index.Open(n.network, n.engine.Backend(), db)
	if err != nil {
		return nil, err
	}
	n.run(func(ctx context.Context) { x.Run(ctx, o.Logger) })

	return x, nil
}
