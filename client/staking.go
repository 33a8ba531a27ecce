package client

import (
	"context"
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/nodeaccess/transport"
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

// Staking is Client.Staking on any node.
func (n *Network) Staking(ctx context.Context) (message.Staking, error) {
	return readValue(ctx, n, (*Client).Staking)
}

// Delegations is Client.Delegations on any node.
func (n *Network) Delegations(ctx context.Context, account types.Account) (message.Delegations, error) {
	return readValue(ctx, n, func(c *Client, ctx context.Context) (message.Delegations, error) {
		return c.Delegations(ctx, account)
	})
}

// Validator returns the validator with a name or a key in hex, on a network with staking. If a name has had
// several keys, it means the one that is not removed.
func (n *Network) Validator(ctx context.Context, nameOrKey string) (message.StakingValidator, error) {
	staking, err := n.Staking(ctx)
	if err != nil {
		return message.StakingValidator{}, err
	}

	return findValidator(staking, nameOrKey)
}

func findValidator(staking message.Staking, nameOrKey string) (message.StakingValidator, error) {
	var found message.StakingValidator
	var names []string
	for _, v := range staking.Validators {
		matches := v.Name == nameOrKey || strings.EqualFold(v.Key.String(), nameOrKey)
		if matches && (found.Key.IsZero() || found.State == message.ValidatorRemoved) {
			found = v
		}
		names = append(names, v.Name)
	}

	if found.Key.IsZero() {
		return found, fmt.Errorf("there is no validator %.80q: the network has %s",
			nameOrKey, transport.SanitizeText(strings.Join(names, ", ")))
	}
	return found, nil
}

// Delegate bonds tokens to the validator with a name or key, and waits as Send does. They leave the balance at
// once, and enter the validator's pool at the end of the epoch.
func (n *Network) Delegate(
	ctx context.Context, key types.PrivateKey, validator string, amount uint64,
) (Outcome, error) {
	return n.sendDelegation(ctx, key, validator, &types.Record{Type: types.Delegate, Amount: amount})
}

// Undelegate starts to unbond tokens, and waits for the record as Send does. They leave the validator's pool at
// the end of the epoch, and return to the balance after the unbonding period. Tokens that have not entered the
// pool yet are taken first, and return at once.
func (n *Network) Undelegate(
	ctx context.Context, key types.PrivateKey, validator string, amount uint64,
) (Outcome, error) {
	return n.sendDelegation(ctx, key, validator, &types.Record{Type: types.Undelegate, Amount: amount})
}

// UndelegateAll is like Undelegate for the whole delegation, with its rewards.
func (n *Network) UndelegateAll(ctx context.Context, key types.PrivateKey, validator string) (Outcome, error) {
	return n.sendDelegation(ctx, key, validator, &types.Record{Type: types.Undelegate, All: true})
}

func (n *Network) sendDelegation(
	ctx context.Context, key types.PrivateKey, validator string, record *types.Record,
) (Outcome, error) {
	ctx, end := n.payments.begin(ctx)
	defer end()
	ctx, cancel := n.withTimeout(ctx)
	defer cancel()

	s := &submission{network: n, options: SendOptions{Key: &key}}
	staking, err := readValue(ctx, n, func(c *Client, ctx context.Context) (message.Staking, error) {
		staking, err := c.Staking(ctx)
		if err == nil {
			s.origin.confirm(c)
		}
		return staking, err
	})
	if err != nil {
		return unsent(err)
	}

	v, err := findValidator(staking, validator)
	if err != nil {
		return unsent(err)
	}

	record.Validator = v.Key
	return s.send(ctx, record)
}
