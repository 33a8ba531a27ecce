package chain

import (
	"fmt"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/types"
)

// The store has each block as one value, so even its header costs a read of all its bytes, and a record can be checked
// only by hashing all others. Clients tend to request many parts of the same few blocks. The large blocks that were
// used last are therefore cached, with their records still encoded.
const (
	// maxOldBytes limits the memory of the cache. It holds ten blocks of 10,000 transfers, or one of the largest size.
	maxOldBytes = 3 * types.MaxBlockBytes
	// minOldBytes is the memory of the smallest block that is cached. A smaller one is read and checked in 0.1 ms.
	minOldBytes = 16 << 10
	// oldRecordBytes is the memory of a record in addition to its encoding: a slice, and two nodes of the Merkle tree.
	oldRecordBytes = 24 + 2*len(types.Hash{})
)

// oldBlock is a stored block whose header matches its certificate. It does not change.
type oldBlock struct {
	*types.SplitBlock
	certificate *types.Certificate
	size        int // in memory

	// checkedBody compares the records with the header at its first call. Call it before using any of them.
	checkedBody func() (oldBody, error)
}

// oldBody is what follows from all records of a block.
type oldBody struct {
	tree    types.MerkleTree
	outline types.BlockOutline
}

func (h History) readOldBlock(height uint64) (*oldBlock, error) {
	raw, rawCertificate, err := h.encodedBlock(height)
	if err != nil {
		return nil, err
	}

	split, err := types.NewSplitBlock(raw)
	if err != nil {
		return nil, corruptBlockError(height, err)
	}
	certificate, err := types.DecodeCertificate(rawCertificate)
	if err != nil {
		return nil, corruptBlockError(height, err)
	}
	if hash := split.Header.Hash(); hash != certificate.Block || split.Header.Height != height {
		return nil, corruptBlockError(height, fmt.Errorf("its header with hash %s is not the certified one", hash.Short()))
	}

	size := len(raw) + 2*len(rawCertificate) + int(split.Header.Records)*oldRecordBytes
	checkedBody := sync.OnceValues(func() (oldBody, error) { return checkBody(split) })
	return &oldBlock{SplitBlock: split, certificate: certificate, size: size, checkedBody: checkedBody}, nil
}

func checkBody(b *types.SplitBlock) (body oldBody, err error) {
	if body.tree, err = b.CheckBody(); err == nil {
		body.outline, err = b.Outline()
	}
	if err != nil {
		return oldBody{}, corruptBlockError(b.Header.Height, err)
	}
	return body, nil
}

func corruptBlockError(height uint64, cause error) error {
	return fmt.Errorf("cannot read block %d: %w: %w", height, cause, blockmeta.ErrCorrupt)
}

// oldBlocks caches large blocks. The zero value is empty.
type oldBlocks struct {
	mu     sync.Mutex
	blocks []*oldBlock // the one that was used last is first
}

// get returns a cached block. It first drops the blocks below the height earliest, which the store has deleted. No
// other block becomes outdated: blocks are final, and a revert opens the chain again.
func (o *oldBlocks) get(height, earliest uint64) (*oldBlock, bool) {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.blocks = slices.DeleteFunc(o.blocks, func(b *oldBlock) bool { return b.Header.Height < earliest })
	i := slices.IndexFunc(o.blocks, func(b *oldBlock) bool { return b.Header.Height == height })
	if i < 0 {
		return nil, false
	}

	b := o.blocks[i]
	o.putFirst(b)
	return b, true
}

// add caches a large block, and evicts those that were unused for longest.
func (o *oldBlocks) add(b *oldBlock) {
	if b.size < minOldBytes {
		return
	}

	o.mu.Lock()
	defer o.mu.Unlock()
	o.putFirst(b)

	size := 0
	o.blocks = slices.DeleteFunc(o.blocks, func(b *oldBlock) bool {
		size += b.size
		return size > maxOldBytes
	})
}

func (o *oldBlocks) putFirst(b *oldBlock) {
	others := slices.DeleteFunc(o.blocks, func(other *oldBlock) bool { return other.Header.Height == b.Header.Height })
	o.blocks = slices.Insert(others, 0, b)
}
