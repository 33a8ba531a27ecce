package client

import (
	"context"
	"fmt"
	"sync"

	"github.com/posnet/posnet/node/types"
)

// Account creates and signs records of one key and assigns their nonces. It is safe for concurrent
// use. A record stays in the pool until all earlier ones are committed.
type Account struct {
	key     types.PrivateKey
	network types.Hash

	mu    sync.Mutex
	nonce uint64
}

// NewAccount returns the account of a key. nonce is that of its next record: Balance.PendingNonce,
// or see SyncNonce.
func NewAccount(key types.PrivateKey, network types.Hash, nonce uint64) *Account {
	return &Account{key: key, network: network, nonce: nonce}
}

// Address returns the account's address.
func (a *Account) Address() types.Account { return types.KeyedAccount(a.key.Public()) }

// SyncNonce sets the next nonce to the node's, which includes records in its pool. Nonces of unsent
// records are reused.
func (a *Account) SyncNonce(ctx context.Context, c *Client) error {
	b, err := c.Balance(ctx, a.Address())
	if err != nil {
		return fmt.Errorf("the next nonce of %s: %w", a.Address(), err)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.nonce = b.PendingNonce
	return nil
}

// Sign sets a record's time, nonce and signature, and returns it. The record's sender, author,
// session or authority must be the account's key. The time is a random one of the last ten seconds.
func (a *Account) Sign(r *types.Record) *types.Record {
	a.mu.Lock()
	r.Nonce = a.nonce
	a.nonce++
	a.mu.Unlock()
	r.Time = signedTime()
	return r.Sign(a.network, a.key)
}

// Transfer returns a signed transfer. amount is from 1 to types.MaxAmount.
func (a *Account) Transfer(receiver types.Account, amount uint64) *types.Record {
	return a.Sign(&types.Record{Type: types.Transfer, Sender: a.Address(), Receiver: receiver, Amount: amount})
}

// Transfer returns a transfer for Network.Send or Network.Submit, which set its sender and sign it. data may be nil.
func Transfer(receiver types.Account, amount uint64, data []byte) *types.Record {
	return &types.Record{Type: types.Transfer, Receiver: receiver, Amount: amount, Data: data}
}

// Mint returns an unsigned request to the network's faucet. Network.Send sets its time, or else the node that
// receives it.
func Mint(receiver types.Account, amount uint64) *types.Record {
	return &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: receiver, Amount: amount}
}
