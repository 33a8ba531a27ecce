package nodemonitor

import (
	"context"
	"errors"
	"sync"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// PollLedger submits the record of a test and reads its accounts, through the nodes of the last poll. After an
// error the result is incomplete, and the next call tries again.
func (p *Poller) PollLedger(ctx context.Context, o testrun.LedgerOrders) (l testrun.Ledger) {
	if o.Record != nil {
		_ = p.withHead(ctx, func(ctx context.Context, c *client.Client) error {
			l.Record = p.followRecord(ctx, c, o.Record)
			return nil
		})
	}
	if len(o.Accounts) == 0 {
		return l
	}

	l.Accounts = map[string]testrun.Account{}
	_ = p.withHead(ctx, func(ctx context.Context, c *client.Client) error {
		for name, account := range o.Accounts {
			balance, balanceErr := c.Balance(ctx, account)
			delegations, delegationsErr := c.Delegations(ctx, account)
			if err := errors.Join(balanceErr, delegationsErr); err != nil {
				return err
			}
			l.Accounts[name] = testrun.Account{Balance: balance, Delegations: delegations.Delegations}
		}
		return nil
	})
	return l
}

// followRecord returns the final state of a record, or else submits it. All nodes receive it, because the test may
// have cut off the head of an idle chain.
func (p *Poller) followRecord(ctx context.Context, head *client.Client, r *types.Record) message.RecordStatus {
	known, err := head.Record(ctx, r.ID())
	if err == nil && (known.State == message.Committed || known.State == message.Dropped) {
		return message.RecordStatus{ID: r.ID(), State: known.State, Reason: known.Reason}
	}

	var refused *client.Error
	if errors.As(head.Merge(ctx, r), &refused) && isPermanent(refused) {
		return message.RecordStatus{ID: r.ID(), State: message.Dropped, Reason: refused.Error()}
	}

	var wg sync.WaitGroup
	for _, n := range p.nodes {
		if n != p.head && n.client != nil && n.Status != nil {
			wg.Go(func() { _ = n.client.Merge(ctx, r) }) // the head decides whether it is valid
		}
	}
	wg.Wait()

	return message.RecordStatus{}
}

func isPermanent(e *client.Error) bool {
	return e.Status != message.StatusServiceUnavailable && e.Status != message.StatusTooManyRequests
}
