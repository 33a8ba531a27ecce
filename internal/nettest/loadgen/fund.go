package loadgen

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/node/types"
)

const (
	// mintRetryDelay is the time after which mints are repeated for accounts without tokens.
	mintRetryDelay = time.Second
	// balancePollInterval is the time between two reads of balances that have to change.
	balancePollInterval = 50 * time.Millisecond
)

// Fund creates accounts with tokens from the faucet, or with fewer if it gives fewer at once. Mints are
// repeated until all accounts have tokens, because a builder rule can wait for more records than there
// are. Networks accept 100 mints per second by default.
func Fund(ctx context.Context, node string, accounts int, tokens uint64) ([]types.PrivateKey, error) {
	c, err := client.Dial(ctx, node, client.Options{})
	if err != nil {
		return nil, err
	}
	defer c.Close()
	status, err := c.Status(ctx)
	if err != nil {
		return nil, err
	}
	if !status.Params.Faucet {
		return nil, errors.New("the network has no faucet")
	}
	keys := generateKeys(accounts)
	for missing := keys; len(missing) > 0; {
		mints := make([]*types.Record, len(missing))
		for i, key := range missing {
			mints[i] = client.Mint(types.KeyedAccount(key.Public()), min(tokens, status.Params.FaucetMax))
		}
		rejected := c.Merge(ctx, mints...)
		if isRefused(rejected) {
			return nil, fmt.Errorf("mint tokens for the accounts: %w", rejected)
		}
		if missing, err = awaitTokens(ctx, c, missing, mintRetryDelay); err != nil {
			return nil, cmp.Or(rejected, err)
		}
	}
	return keys, nil
}

// isRefused reports whether a node has rejected a request for good.
func isRefused(err error) bool {
	rejection, isRejected := errors.AsType[*client.Error](err)

	return isRejected && !rejection.IsTemporary()
}

func generateKeys(count int) []types.PrivateKey {
	keys := make([]types.PrivateKey, count)
	for i := range keys {
		keys[i] = types.GenerateKey()
	}
	return keys
}

// awaitTokens waits until the accounts of all keys have tokens, but not longer than a limit. It returns
// the keys whose accounts have none.
func awaitTokens(ctx context.Context, c *client.Client, keys []types.PrivateKey, limit time.Duration) ([]types.PrivateKey, error) {
	for end := time.Now().Add(limit); ; pause.For(ctx, balancePollInterval) {
		var missing []types.PrivateKey
		for _, key := range keys {
			b, err := readBalance(ctx, c, types.KeyedAccount(key.Public()))
			if err != nil {
				return nil, fmt.Errorf("%d accounts have no tokens yet: %w", len(keys), cmp.Or(context.Cause(ctx), err))
			}
			if b.Balance == 0 {
				missing = append(missing, key)
			}
		}
		if keys = missing; len(keys) == 0 || time.Now().After(end) {
			return keys, nil
		}
	}
}
