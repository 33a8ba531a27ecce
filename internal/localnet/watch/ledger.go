package watch

import (
	"context"

	"github.com/posnet/posnet/internal/nettest"
)

// PollLedger submits the record of a test and reads its accounts and blocks, through the nodes of the last poll.
func (w *Watcher) PollLedger(ctx context.Context, o nettest.LedgerOrders) nettest.Ledger {
	return w.poller.PollLedger(ctx, o)
}
