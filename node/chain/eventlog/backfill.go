package eventlog

import (
	"fmt"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// maxBatchEntries is the number of entries from which a backfill stores them. Each write costs a sync.
const maxBatchEntries = 10_000

// maxAttempts is the number of unfinished backfills after which a node runs once without one. The second state may
// exceed its memory limit, which must not keep it from running.
const maxAttempts = 2

// countAttempt records a start with missing events, and reports whether it may begin a backfill.
func countAttempt(db store.Store) (bool, error) {
	var attempts uint64
	if err := readHeights(db, attemptsKey, &attempts); err != nil {
		return false, err
	}

	if attempts >= maxAttempts {
		return false, db.PutMeta(store.Change{Key: []byte(attemptsKey)})
	}
	return true, db.PutMeta(heightsEntry(attemptsKey, attempts+1))
}

// backfill derives the events of old blocks by executing them again, from the genesis on a state of its own.
type backfill struct {
	genesis *genesis.Genesis
	store   store.Store
	last    uint64 // the newest block without events

	state *ledger.State // nil before the first block
	head  validation.Head
	batch []store.Change // not stored yet
}

func (b *backfill) isDone() bool { return b.head.Height == b.last }

func (b *backfill) executeNext() (err error) {
	if b.state == nil {
		if b.state, err = ledger.New(b.genesis); err != nil {
			return err
		}
		b.head = validation.GenesisHead(b.genesis)
	}

	executed, err := b.execute(b.head.Height + 1)
	if err != nil {
		return fmt.Errorf("block %d: %w", b.head.Height+1, err)
	}

	header := &executed.Block.Header
	b.state.Commit(executed.Delta)
	b.head = validation.NewHead(header)
	b.batch = append(b.batch, blockEntries(header, executed.Delta.Events())...)

	return nil
}

// execute skips the signatures of records and the VRF proof, which the node verified before it stored the block.
// The digest in each header shows that the state is right.
func (b *backfill) execute(height uint64) (*validation.ExecutedBlock, error) {
	raw, _, err := b.store.Block(height)
	if err != nil {
		return nil, err
	}
	block, err := types.DecodeBlock(raw)
	if err != nil {
		return nil, err
	}

	next, err := validation.NewHeightContext(b.state, b.head)
	if err != nil {
		return nil, err
	}
	claim, err := next.CheckHeader(&block.Header)
	if err != nil {
		return nil, err
	}
	output, err := claim.UnverifiedOutput()
	if err != nil {
		return nil, err
	}

	records := make([]types.VerifiedRecord, len(block.Records))
	for i, r := range block.Records {
		records[i] = types.AssumeRecordVerified(r)
	}
	return next.Apply(block.Header, records, output)
}

// storeBatch writes a batch that is full or the last one. Queries use the events only after the last one.
func (b *backfill) storeBatch() error {
	if b.isDone() {
		b.batch = append(b.batch, heightsEntry(filledKey, b.last), store.Change{Key: []byte(attemptsKey)})
	} else if len(b.batch) < maxBatchEntries {
		return nil
	}

	err := b.store.PutMeta(b.batch...)
	b.batch = nil
	return err
}
