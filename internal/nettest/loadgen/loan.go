package loadgen

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Loan is the payment of an existing account to the new accounts of a load. Their keys exist only in memory, so the tokens are
// lost unless Repay returns them.
type Loan struct {
	Payer  types.PrivateKey
	Tokens uint64             // for each account
	Keys   []types.PrivateKey // of the accounts, as soon as a node may have accepted the payments

	network types.Hash
}

// Pay is like Fund, with the tokens of the payer. If it fails but has set Keys, a block can still include the payments.
func (l *Loan) Pay(ctx context.Context, node string, accounts int) error {
	c, err := client.Dial(ctx, node, client.Options{})
	if err != nil {
		return err
	}
	defer c.Close()
	status, err := c.Status(ctx)
	if err != nil {
		return err
	}
	l.network = status.NetworkID

	address, total := types.KeyedAccount(l.Payer.Public()), l.Tokens*uint64(accounts)
	balance, err := c.Balance(ctx, address)
	if err != nil {
		return err
	}
	if balance.Balance < total {
		return fmt.Errorf("%d accounts with %d tokens each need %d tokens: account %s has %d",
			accounts, l.Tokens, total, address, balance.Balance)
	}

	payer, keys := client.NewAccount(l.Payer, l.network, balance.PendingNonce), generateKeys(accounts)
	payments := make([]*types.Record, accounts)
	for i, key := range keys {
		payments[i] = payer.Transfer(types.KeyedAccount(key.Public()), l.Tokens)
	}

	err = c.Merge(ctx, payments...)
	if !isRefused(err) {
		l.Keys = keys
	}
	if err != nil {
		return fmt.Errorf("pay the accounts: %w", err)
	}

	for missing := keys; len(missing) > 0; {
		if missing, err = awaitTokens(ctx, c, missing, time.Minute); err != nil {
			return err
		}
	}
	return nil
}

// Repay sends the tokens of the accounts back to the payer, once, and waits for their blocks until ctx ends. It returns the
// number of tokens whose return it has seen, also with an error.
func (l *Loan) Repay(ctx context.Context, nodes []string) (returned uint64, err error) {
	node, err := failover.New(client.Dial, l.network).DialBest(ctx, nodes, client.Options{}, failover.Preference{})
	if err != nil {
		return 0, err
	}
	c := node.Client
	defer c.Close()

	var refunds []*types.Record
	for _, key := range l.Keys {
		balance, err := readBalance(ctx, c, types.KeyedAccount(key.Public()))
		if err != nil {
			return 0, err
		}
		if amount := l.refundable(balance); amount > 0 {
			account := client.NewAccount(key, l.network, balance.PendingNonce)
			refunds = append(refunds, account.Transfer(types.KeyedAccount(l.Payer.Public()), amount))
		}
	}
	if err := c.Merge(ctx, refunds...); err != nil {
		return 0, err
	}

	for _, refund := range refunds {
		if err := awaitRefund(ctx, c, refund); err != nil {
			return returned, err
		}
		returned += refund.Amount
	}
	return returned, nil
}

// refundable returns the tokens that an account can pay after all records that still wait for a block.
func (l *Loan) refundable(b message.Balance) uint64 {
	awaitsPayment := b.Balance == 0 && b.PendingNonce == 0
	if awaitsPayment { // the refund follows that payment in the pool
		return l.Tokens
	}

	inFlight := b.PendingNonce - b.Nonce // each transfer of the load has one token
	return b.Balance - min(b.Balance, inFlight)
}

// awaitRefund waits until a block has taken the tokens of a refund from its account. The nonce alone does not show that, because
// a transfer of the load in another node's pool can use it.
func awaitRefund(ctx context.Context, c *client.Client, refund *types.Record) error {
	for {
		b, err := readBalance(ctx, c, refund.Sender)
		if err == nil && b.Nonce > refund.Nonce && b.Balance < refund.Amount {
			return nil
		}
		if !pause.For(ctx, balancePollInterval) {
			return context.Cause(ctx)
		}
		if err != nil {
			return err
		}
	}
}
