package chain

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// blockReads counts the reads of blocks, and can change their bytes.
type blockReads struct {
	store.Store
	count  int
	damage func(block []byte)
}

func (s *blockReads) Block(height uint64) (block, certificate []byte, err error) {
	s.count++
	block, certificate, err = s.Store.Block(height)
	if s.damage != nil {
		s.damage(block)
	}
	return block, certificate, err
}

// cachedRecords is the size of a block that is large enough for the cache.
const cachedRecords = 70

// openOld returns a chain that has none of its blocks in memory.
func openOld(t *testing.T, source *testchain.Chain) (*Chain, *blockReads) {
	db := &blockReads{Store: store.NewMemory().Store}
	commit(t, reopen(t, source.Genesis, db), source.Blocks...)
	c := reopen(t, source.Genesis, db)
	db.count = 0
	return c, db
}

// checkParts compares all parts of a block with the decoded one. It returns the error of each read that fails.
func checkParts(t *testing.T, c *Chain, b testchain.Block, index int) (failures []error) {
	t.Helper()
	check := func(part string, isRight bool, err error) {
		t.Helper()
		if err != nil {
			failures = append(failures, err)
		} else if !isRight {
			t.Errorf("block %d, index %d: the %s is wrong", b.Header.Height, index, part)
		}
	}
	height, ids := b.Header.Height, b.IDs()

	header, err := c.BlockHeader(height)
	check("header", header == b.Header, err)

	outline, certificate, err := c.BlockOutline(height)
	check("outline", err == nil && outline == b.Outline() && bytes.Equal(certificate.Encode(), b.Certificate.Encode()), err)

	record, err := c.BlockRecord(height, index)
	previous := slices.Concat([]types.Hash{{}}, ids)[index]
	check("record", err == nil && record.ID() == ids[index] && record.PrevRecordID == previous, err)

	path, err := c.MerkleProof(height, index)
	check("proof", types.VerifyMerkleProof(b.Header.RecordsRoot, ids[index], index, len(ids), path), err)

	return failures
}

func TestAlternatingReadsOfOldBlocks(t *testing.T) {
	source := testchain.TransferChain(3, cachedRecords)
	c, db := openOld(t, source)

	for index := range cachedRecords {
		for _, b := range source.Blocks {
			if failures := checkParts(t, c, b, index); failures != nil {
				t.Fatal(failures)
			}
		}
	}
	if db.count != len(source.Blocks) {
		t.Errorf("%d reads of %d blocks", db.count, len(source.Blocks))
	}

	if _, err := c.Prune(1); err != nil {
		t.Fatal(err)
	}
	failures := checkParts(t, c, source.Blocks[0], 0)
	if len(failures) != 4 || slices.ContainsFunc(failures, func(err error) bool { return errdefs.KindOf(err) != errdefs.Pruned }) {
		t.Errorf("reads of a pruned block: %v", failures)
	}
}

// The outline of an old block depends on its signers record and on the reading of its winner.
func TestOutlineOfOldBlock(t *testing.T) {
	reading := func(key types.PublicKey, bpm uint64) *types.Record {
		return (&types.Record{Type: types.Reading, Time: 1, Sender: types.KeyedAccount(key), BPM: bpm}).Finalize()
	}
	winner, signers := types.PublicKey{1}, (&types.Record{Type: types.Signers}).Finalize()
	b := types.Block{
		Header:  types.Header{Winner: winner, Records: 3},
		Records: []*types.Record{signers, reading(types.PublicKey{2}, 60), reading(winner, 70)},
	}
	b.Header.RecordsRoot = types.MerkleRoot(b.IDs())

	split, err := types.NewSplitBlock(b.Encode())
	if err != nil {
		t.Fatal(err)
	}
	body, err := checkBody(split)
	if want := (types.BlockOutline{Header: b.Header, VisibleRecords: 2, BPM: 70}); err != nil || body.outline != want {
		t.Errorf("got %+v, %v", body.outline, err)
	}
}

// A read of a damaged block is right or fails. Only the header can be read without checking the records.
func TestDamagedOldBlock(t *testing.T) {
	source := testchain.TransferChain(1, 3)
	c, db := openOld(t, source)

	for position := range source.Blocks[0].Encode() {
		db.damage = func(block []byte) { block[position] ^= 1 }
		failures := checkParts(t, c, source.Blocks[0], 1)
		if len(failures) < 3 || !errors.Is(failures[0], blockmeta.ErrCorrupt) {
			t.Fatalf("with a wrong byte %d: %v", position, failures)
		}
	}
}

func TestOldBlocksLimit(t *testing.T) {
	var cache oldBlocks
	add := func(height uint64, size int) {
		cache.add(&oldBlock{SplitBlock: &types.SplitBlock{Header: types.Header{Height: height}}, size: size})
	}

	for _, height := range []uint64{1, 2, 3, 3} {
		add(height, maxOldBytes/3)
	}
	cache.get(1, 1)
	add(4, maxOldBytes/3)
	add(5, minOldBytes-1)

	for height, want := range map[uint64]bool{1: true, 2: false, 3: true, 4: true, 5: false} {
		if _, isCached := cache.get(height, 1); isCached != want {
			t.Errorf("block %d is cached: %t", height, isCached)
		}
	}
}
