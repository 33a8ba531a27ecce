package stakesync

import (
	"context"

	"github.com/posnet/posnet/node/types"
)

// Predecessor follows the records that an earlier process of the authority has left in the pool. The zero value assumes
// that there are some.
type Predecessor struct {
	isKnown   bool
	nextNonce uint64 // after its last record
	isDone    bool
}

// MayHaveRecords reports whether such a record can still change a stake. Call it before reading the chain.
func (p *Predecessor) MayHaveRecords() bool { return !p.isDone }

// Check asks a node that has caught up. After an error, nothing is known that was not before.
func (p *Predecessor) Check(ctx context.Context, node Node, authority types.PublicKey) {
	balance, err := node.Balance(ctx, types.KeyedAccount(authority))
	if err != nil {
		return
	}

	if !p.isKnown {
		p.isKnown = true
		p.nextNonce = balance.PendingNonce
	}
	p.isDone = balance.Nonce >= min(p.nextNonce, balance.PendingNonce)
}
