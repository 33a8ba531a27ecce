package poll

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Ledger carries out the orders of a test, through the nodes of the last poll. With the blocks, it also reads the
// votes and compares the nodes. After an error the result is incomplete, and the next call tries again.
func (p *Poller) Ledger(ctx context.Context, t Transport, o nettest.LedgerOrders) (l nettest.Ledger) {
	if len(o.Accounts) > 0 {
		l.Accounts = map[string]nettest.Account{}
	}
	if o.Blocks == 0 { // no test runs
		p.comparison = comparison{}
		p.probe = nil
	}
	if p.head == nil {
		return l
	}

	if o.Record != nil {
		t.Query(ctx, p.head, func(ctx context.Context, c Client) { l.Record = p.followRecord(ctx, t, c, o.Record) })
	}

	if len(o.Accounts) > 0 || o.Staking {
		t.Query(ctx, p.head, func(ctx context.Context, c Client) { p.readState(ctx, c, o, &l) })
	}

	if o.Blocks > 0 {
		t.Query(ctx, p.head, func(ctx context.Context, c Client) {
			if blocks, err := p.readBlocks(ctx, c, o.Blocks); err == nil {
				l.Blocks = blocks
			}
		})
		l.Votes = p.readVotes(ctx, t)
		p.comparison.addAccounts(o.Accounts)
		l.Matches, l.Contradiction = p.comparison.run(ctx, t, p)
	}

	if o.Probe.Node != "" {
		l.Probe = p.runProbe(ctx, t, o.Probe)
	}

	return l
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
