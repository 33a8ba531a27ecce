package bench

import (
	"context"
	"crypto/rand"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

const (
	soakDelegators = 200
	soakDataBytes  = 1024
	// delegatedTokens keeps all delegations together below the validators' own bonds.
	delegatedTokens = 1000
)

// startDelegators lets accounts delegate and undelegate in turn, and send data each time. stop returns the number of
// delegations, and fails the benchmark if a record was not committed.
func (n *network) startDelegators(keys []types.PrivateKey) (stop func() int) {
	n.b.Helper()

	chain, err := client.Connect(n.ctx, []string{n.Nodes[0].Config.Listen.API}, client.NetworkOptions{})
	n.check(err)
	running, cancel := context.WithCancel(n.ctx)
	delegations := 0

	var group errgroup.Group
	group.Go(func() error {
		defer chain.Close()

		for turn := 0; running.Err() == nil; turn++ {
			index, pass := turn%len(keys), turn/len(keys)
			isEntering := pass%2 == 0
			if err := takeTurn(n.ctx, chain, keys[index], n.Nodes[index%len(n.Nodes)].Name, isEntering); err != nil {
				return err
			}
			if isEntering {
				delegations++
			}
		}
		return nil
	})

	return func() int {
		cancel()
		n.check(group.Wait())
		return delegations
	}
}

// takeTurn sends data, and then delegates to a validator or leaves it.
func takeTurn(ctx context.Context, chain *client.Network, key types.PrivateKey, validator string, enter bool) error {
	data := make([]byte, soakDataBytes)
	if _, err := rand.Read(data); err != nil {
		return err
	}
	if _, err := chain.Transfer(ctx, key, types.KeyedAccount(key.Public()), 0, data); err != nil {
		return err
	}

	if enter {
		_, err := chain.Delegate(ctx, key, validator, delegatedTokens)
		return err
	}

	_, err := chain.UndelegateAll(ctx, key, validator)
	return err
}
