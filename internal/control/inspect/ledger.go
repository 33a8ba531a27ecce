package inspect

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Inspector remembers the comparisons and probes of the test that runs on one network. The zero value is ready for use.
type Inspector struct {
	comparison comparison
	probe      *probe // the newest one; nil: none
}

// Ledger carries out the orders of a test, through the nodes of the last poll. With the blocks, it also reads the
// votes and compares the nodes. After an error the result is incomplete, and the next call tries again.
func (in *Inspector) Ledger(ctx context.Context, t Transport, last poll.View, o nettest.LedgerOrders) (l nettest.Ledger) {
	if len(o.Accounts) > 0 {
		l.Accounts = map[string]nettest.Account{}
	}
	if o.Blocks == 0 { // no test runs
		in.comparison = comparison{}
		in.probe = nil
	}
	if last.Head == nil {
		return l
	}

	if o.Record != nil {
		t.Query(ctx, last.Head, func(ctx context.Context, c poll.Client) { l.Record = followRecord(ctx, t, last, c, o.Record) })
	}

	if len(o.Accounts) > 0 || o.Staking {
		t.Query(ctx, last.Head, func(ctx context.Context, c poll.Client) { readState(ctx, c, last, o, &l) })
	}

	if o.Blocks > 0 {
		t.Query(ctx, last.Head, func(ctx context.Context, c poll.Client) {
			if blocks, err := readBlocks(ctx, c, last, o.Blocks); err == nil {
				l.Blocks = blocks
			}
		})
		l.Votes = readVotes(ctx, t, last)
		in.comparison.addAccounts(o.Accounts)
		l.Matches, l.Contradiction = in.comparison.run(ctx, t, last)
	}

	if o.Probe.Node != "" {
		l.Probe = in.runProbe(ctx, t, last, o.Probe)
	}

	return l
}

// followRecord returns the final state of a record, or else submits it. The head decides whether it is valid. All
// nodes receive it, because the test may have cut off the head of an idle chain.
func followRecord(ctx context.Context, t Transport, last poll.View, head poll.Client, r *types.Record) message.RecordStatus {
	known, err := head.Record(ctx, r.ID())
	if err == nil && (known.State == message.Committed || known.State == message.Dropped) {
		return message.RecordStatus{ID: r.ID(), State: known.State, Reason: known.Reason}
	}

	if refusal := head.SubmitRecord(ctx, r); refusal != "" {
		return message.RecordStatus{ID: r.ID(), State: message.Dropped, Reason: refusal}
	}

	others := slices.DeleteFunc(slices.Clone(last.Nodes), func(n *poll.Node) bool { return n == last.Head || n.Status == nil })
	t.Broadcast(ctx, others, r)

	return message.RecordStatus{}
}
