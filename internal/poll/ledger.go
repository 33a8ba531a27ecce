package poll

import (
	"context"
	"maps"
	"slices"

	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Ledger submits the record of a test and reads its accounts and blocks, through the nodes of the last poll. After an
// error the result is incomplete, and the next call tries again.
func (p *Poller) Ledger(ctx context.Context, t Transport, o testrun.LedgerOrders) (l testrun.Ledger) {
	if len(o.Accounts) > 0 {
		l.Accounts = map[string]testrun.Account{}
	}
	if p.head == nil {
		return l
	}

	if o.Record != nil {
		t.Query(ctx, p.head, func(ctx context.Context, c Client) { l.Record = p.followRecord(ctx, t, c, o.Record) })
	}

	t.Query(ctx, p.head, func(ctx context.Context, c Client) {
		for _, name := range slices.Sorted(maps.Keys(o.Accounts)) {
			account, err := p.readAccount(ctx, c, o.Accounts[name])
			if err != nil {
				return
			}
			l.Accounts[name] = account
		}
	})

	if o.Blocks > 0 {
		t.Query(ctx, p.head, func(ctx context.Context, c Client) {
			if blocks, err := p.readBlocks(ctx, c, o.Blocks); err == nil {
				l.Blocks = blocks
			}
		})
		l.Votes = p.readVotes(ctx, t)
	}

	return l
}

func (p *Poller) readAccount(ctx context.Context, c Client, account types.Account) (testrun.Account, error) {
	balance, err := c.Balance(ctx, account)
	if err != nil || !p.head.Status.Params.Staking.Enabled() {
		return testrun.Account{Balance: balance}, err
	}

	list, err := c.Delegations(ctx, account)

	return testrun.Account{Balance: balance, Delegations: list.Delegations}, err
}

// followRecord returns the final state of a record, or else submits it. The head decides whether it is valid. All
// nodes receive it, because the test may have cut off the head of an idle chain.
func (p *Poller) followRecord(ctx context.Context, t Transport, head Client, r *types.Record) message.RecordStatus {
	known, err := head.Record(ctx, r.ID())
	if err == nil && (known.State == message.Committed || known.State == message.Dropped) {
		return message.RecordStatus{ID: r.ID(), State: known.State, Reason: known.Reason}
	}

	if refusal := head.SubmitRecord(ctx, r); refusal != "" {
		return message.RecordStatus{ID: r.ID(), State: message.Dropped, Reason: refusal}
	}

	others := slices.DeleteFunc(slices.Clone(p.nodes), func(n *Node) bool { return n == p.head || n.Status == nil })
	t.Broadcast(ctx, others, r)

	return message.RecordStatus{}
}
