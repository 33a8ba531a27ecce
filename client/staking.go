package client

import (
	"context"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Staking returns all validators with their pools. The error has status 403 on a network without staking.
func (c *Client) Staking(ctx context.Context) (out message.Staking, err error) {
	err = c.Do(ctx, message.OpStaking, c.minHeightArgs(), &out)
	c.observeHeight(out.Head)
	return out, err
}

// Delegations returns the bonded and unbonding tokens of an account. The error has status 403 on a network
// without staking.
func (c *Client) Delegations(ctx context.Context, account types.Account) (out message.Delegations, err error) {
	err = c.Do(ctx, message.OpDelegations, accountArgs{account, c.minHeightArgs()}, &out)
	c.observeHeight(out.Head)
	return out, err
}
