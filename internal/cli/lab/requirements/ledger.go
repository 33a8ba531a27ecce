package requirements

import (
	"context"
	"slices"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
)

// ledger is the latest observation of a server. Of the chain it keeps only the records of this check.
type ledger struct {
	client *dialogue.Client
	own    map[string]bool // the receivers of all records that the check has sent
	start  int             // of the first page to read

	pool   []dialogue.Item
	packed map[string]placement // by receiver
	length int                  // of the chain
}

// placement is where a record is in the chain.
type placement struct {
	item       dialogue.Item
	block      int  // counted from 0
	copies     int  // in all blocks
	hasForeign bool // the block also has records of another client
}

func newLedger(client *dialogue.Client) *ledger {
	return &ledger{client: client, own: map[string]bool{}}
}

// skipEarlierBlocks reads the whole chain. If the server pages it, later reads begin at its present end. Other
// servers always get a request without start, so that a mistake in that argument fails only its own requirement.
func (l *ledger) skipEarlierBlocks(ctx context.Context) (err error) {
	l.start, err = l.readChain(ctx)
	return err
}

// refresh reads the pool first. A record that moves meanwhile is then seen twice, and does not seem to be lost.
func (l *ledger) refresh(ctx context.Context) (err error) {
	if l.pool, err = l.client.Pool(ctx); err != nil {
		return err
	}

	_, err = l.readChain(ctx)
	return err
}

// readChain returns the start of the last page.
func (l *ledger) readChain(ctx context.Context) (int, error) {
	l.packed = map[string]placement{}
	l.length = l.start

	for start := l.start; ; start = l.length {
		page, err := l.client.Blocks(ctx, start)
		if err != nil {
			return 0, err
		}

		for _, items := range page.Blocks {
			l.addBlock(items)
		}
		if len(page.Blocks) == 0 || page.Next != l.length {
			return start, nil
		}
	}
}

func (l *ledger) addBlock(items []dialogue.Item) {
	hasForeign := slices.ContainsFunc(items, l.isForeign)

	for _, item := range items {
		if receiver, _ := item["receiver"].(string); l.own[receiver] {
			copies := l.packed[receiver].copies + 1
			l.packed[receiver] = placement{item: item, block: l.length, copies: copies, hasForeign: hasForeign}
		}
	}
	l.length++
}

func (l *ledger) isForeign(item dialogue.Item) bool {
	receiver, _ := item["receiver"].(string)
	return !l.own[receiver]
}

func (l *ledger) isPooled(r dialogue.Record) bool { return r.Find(l.pool) != nil }

func (l *ledger) isPacked(r dialogue.Record) bool { return l.packed[r.Receiver].copies > 0 }

func (l *ledger) isMissing(r dialogue.Record) bool { return !l.isPooled(r) && !l.isPacked(r) }

// isTaken reports whether the builder has packed or dropped a record that was in the pool.
func (l *ledger) isTaken(r dialogue.Record) bool { return !l.isPooled(r) || l.isPacked(r) }
