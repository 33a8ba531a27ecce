package client

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// FundsError reports that a record was not sent because its sender cannot pay it.
type FundsError struct {
	Account   types.Account
	Amount    uint64 // of the record
	Balance   uint64 // after the newest block
	Available uint64 // after the account's records in the pool; in Submit, also after those that pay it
}

func (e *FundsError) Error() string {
	text := fmt.Sprintf("amount is %d: account %s has %d", e.Amount, e.Account, e.Available)
	if e.Available != e.Balance {
		text += " after its pending records"
	}

	return text
}

// budget is what a key can still sign: its account as a node has reported it, and the effect of the records since.
// The zero value knows nothing.
type budget struct {
	conn    *connection // another node, or this one after a restart, can have another pool
	account message.Balance

	nonce  uint64 // of the next record
	tokens uint64 // at least so many are left after the records with lower nonces

	// isTentative means that tokens holds only until the next block: it counts on income in the pool, or a part
	// of the pool was not visible.
	isTentative bool

	// poolReadAt is when the client requested the pool from which tokens was computed. It is zero if tokens is an estimate.
	poolReadAt time.Time
}

// available returns what the next record can spend. With countsIncome, that includes what records in the pool pay to the account.
func (b *budget) available(countsIncome bool) uint64 {
	if countsIncome {
		return b.tokens
	}
	return min(b.tokens, b.account.Balance)
}

func (b *budget) spend(r *types.Record) {
	b.nonce++
	b.tokens -= min(b.tokens, cost(r))
}

// renew takes in a new state of the account. It keeps the tokens if the pool ends with the last record that they count.
// A block does not change them: it only moves costs from the pool to the balance.
//
// It reports whether the tokens are exact for a call that waits since a time. They are if the pool was read after that
// time, and the node has since got neither a block nor an uncounted record of the account.
func (b *budget) renew(c *connection, account message.Balance, since time.Time) (isExact bool) {
	old := *b
	*b = budget{conn: c, account: account, nonce: account.PendingNonce}

	hasCountedAll := old.conn == c && old.account.Account == account.Account && old.nonce == account.PendingNonce
	isSameBlock := old.account.Head == account.Head

	switch {
	case hasCountedAll && isSameBlock && old.poolReadAt.After(since):
		b.tokens, b.isTentative, b.poolReadAt = old.tokens, old.isTentative, old.poolReadAt
		return true
	case account.PendingNonce == account.Nonce:
		b.tokens = account.Balance
	case !hasCountedAll: // only the pool can tell
	case !old.isTentative:
		b.tokens = min(old.tokens, account.Balance)
	case isSameBlock:
		b.tokens, b.isTentative = old.tokens, true
	}

	return false
}

// fundsQuery asks whether an account can pay an amount.
type fundsQuery struct {
	account      types.Account
	amount       uint64
	countsIncome bool      // see available
	since        time.Time // when the call began to wait for its turn
}

// maxFundsReads limits how often balance and pool are read when a block comes between the two requests.
const maxFundsReads = 3

// checkFunds renews the budget, and returns a *FundsError if it lacks an amount. That only saves time: an overdraft that it
// misses is dropped and canceled, and the later nonces wait for that.
func (b *budget) checkFunds(ctx context.Context, c *connection, q fundsQuery) error {
	for reads := 1; ; reads++ {
		state, err := c.Balance(ctx, q.account)
		if err != nil {
			return err
		}

		isExact := b.renew(c, state, q.since)
		if q.amount <= b.available(q.countsIncome) {
			return nil
		}

		poolMatters := state.PendingNonce > state.Nonce || q.countsIncome
		if poolMatters && !isExact {
			requestedAt := time.Now()
			pool, err := c.Pool(ctx, PoolArgs{Limit: message.MaxPool})
			if err != nil {
				return err
			}

			isComplete := b.applyPool(pool.Pool)
			b.poolReadAt = requestedAt

			// A block between the two requests takes records from the pool, although the balance lacks them.
			if lacksOwnRecords := !isComplete && pool.More == 0; lacksOwnRecords && reads < maxFundsReads {
				*b = budget{}
				continue
			}
			if mayLackIncome := q.countsIncome && b.tokens < q.amount; mayLackIncome && reads == 1 {
				continue // the next balance shows whether there was a block
			}
		}

		if available := b.available(q.countsIncome); available < q.amount {
			return &FundsError{Account: q.account, Amount: q.amount, Balance: state.Balance, Available: available}
		}
		return nil
	}
}

// applyPool sets the tokens to those after the records of a pool. It reports whether that has all pending records of the account.
func (b *budget) applyPool(pool []message.Item) (isComplete bool) {
	own := b.account.Account
	nonce := b.account.Nonce
	hasIncome := false
	b.tokens = b.account.Balance

	for _, r := range pool {
		switch {
		case r.Record == nil:
		case r.Sender == own && r.Nonce == nonce && nonce < b.nonce:
			if spent := cost(r.Record); spent <= b.tokens {
				b.tokens -= spent
			}
			nonce++
		case r.Type == types.Transfer && r.Sender != own && r.Receiver == own:
			b.tokens = min(b.tokens+r.Amount, types.MaxAmount)
			hasIncome = true
		}
	}

	isComplete = nonce == b.nonce
	b.isTentative = hasIncome || !isComplete
	return isComplete
}

// requiredTokens returns the balance that the sender of a record needs.
func requiredTokens(r *types.Record) uint64 {
	if r.Type == types.Delegate || r.Type == types.Transfer && !r.IsMint() {
		return r.Amount
	}
	return 0
}

// cost returns by how much a record lowers the balance of its sender.
func cost(r *types.Record) uint64 {
	if r.Receiver == r.Sender {
		return 0
	}
	return requiredTokens(r)
}
