package index

import (
	"context"
	"encoding/binary"
	"testing"
	"uuid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

var network = types.SumHash([]byte("network"))

// fixture is a chain in a store, with an index that the test advances. Its blocks are not executed.
type fixture struct {
	*Index
	t  testing.TB
	db store.Store

	made map[uint64]store.Commit // all blocks there ever were
}

func newFixture(t testing.TB, db store.Store) *fixture {
	f := &fixture{t: t, db: db}
	f.open()

	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) open() {
	var err error
	f.Index, err = Open(network, f, f.db)
	f.must(err)
}

func (f *fixture) Head() uint64 { return f.db.Head() }

func (f *fixture) Block(_ context.Context, height uint64) (*types.Block, *types.Certificate, error) {
	return chain.NewHistory(f.db).Block(height)
}

// WaitBlockOrOlder ends Run when it is idle.
func (f *fixture) WaitBlockOrOlder(context.Context, uint64, uint64) error { return errdefs.ErrStopping }

func (f *fixture) commit(records ...*types.Record) *types.Block {
	b := f.makeBlock(f.Head()+1, records...)
	f.must(f.db.Commit(f.made[b.Header.Height]))

	return b
}

// prepend backfills up to a number of blocks.
func (f *fixture) prepend(blocks int) {
	for range blocks {
		height := f.db.EarliestHeight() - 1
		if height == 0 || height == f.Head() {
			return
		}

		if _, ok := f.made[height]; !ok {
			f.makeBlock(height, transfer(0, 1, int(height)))
		}
		f.must(f.db.Prepend(f.made[height]))
	}
}

func (f *fixture) makeBlock(height uint64, records ...*types.Record) *types.Block {
	b := &types.Block{Records: records}
	b.Header = types.Header{
		Height:      height,
		Time:        types.Time(height),
		Records:     uint32(len(records)),
		RecordsRoot: types.MerkleRoot(b.IDs()),
	}
	certificate := types.Certificate{Height: height, Signatures: make([]types.CertificateSignature, 1)}
	if f.made == nil {
		f.made = map[uint64]store.Commit{}
	}
	f.made[height] = store.Commit{Height: height, Block: b.Encode(), Certificate: certificate.Encode()}

	return b
}

func (f *fixture) pruneBlock() {
	_, err := chain.NewHistory(f.db).Prune(1)
	f.must(err)
}

// pruneBlocks also lets the index delete their segments.
func (f *fixture) pruneBlocks(count int) {
	for range count {
		f.pruneBlock()
	}
	f.catchUp()
}

func (f *fixture) work() bool {
	busy, err := f.step(f.t.Context())
	f.must(err)

	return busy
}

func (f *fixture) catchUp() {
	for f.work() {
	}
}

// readAll follows the cursors to the end.
func (f *fixture) readAll(account types.Account, limit int) (records []message.CommittedRecord, pages int) {
	for cursor := ""; pages == 0 || cursor != ""; pages++ {
		page, err := f.History(account, cursor, limit)
		f.must(err)
		if len(page.Records) > limit {
			f.t.Fatalf("a page has %d records, and the limit is %d", len(page.Records), limit)
		}

		records = append(records, page.Records...)
		cursor = page.Next
	}

	return records, pages
}

func account(n int) types.Account {
	var id uuid.UUID
	binary.BigEndian.PutUint32(id[:], uint32(n)+1)

	return types.OpenAccount(id)
}

func transfer(from, to, serial int) *types.Record {
	r := types.Record{Type: types.Transfer, Sender: account(from), Receiver: account(to), Amount: uint64(serial) + 1}

	return r.Finalize()
}
