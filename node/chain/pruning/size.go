package pruning

import (
	"errors"
	"slices"

	"github.com/posnet/posnet/node/chain/eventlog"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

const (
	// Approximate bytes of metadata and indexes, in addition to the encoded block and certificate.
	overheadPerBlock  = 300
	overheadPerRecord = 100

	// maxCountBytes is how much one step reads, which takes some milliseconds.
	maxCountBytes = 1 << 20
	// spansPerLimit is the precision of the count. It limits the memory, however small the blocks are.
	spansPerLimit = 256
)

// sizeLimit compares the size of the stored blocks with their limit. It reads no block while there is no limit.
type sizeLimit struct {
	store store.Store
	limit uint64 // 0: none

	spans []span // of the counted blocks, the oldest first
	total uint64 // their bytes
	next  uint64 // the first height that is not counted
}

// span is the size of consecutive blocks. It counts until the last of them is pruned.
type span struct {
	last  uint64
	bytes uint64
}

// count adds some blocks to the total, and reports whether there were any.
func (l *sizeLimit) count() (bool, error) {
	if l.limit == 0 || l.next > l.store.Head() {
		return false, nil
	}

	var read uint64
	var invalid error
	err := l.store.Blocks(l.next, func(height uint64, block, certificate []byte) bool {
		var size uint64
		if size, invalid = storedSize(block, certificate); invalid != nil {
			return false
		}

		var events uint64
		if events, invalid = eventlog.StoredSize(l.store, height); invalid != nil {
			return false
		}
		size += events

		l.add(height, size)
		read += size
		return read < maxCountBytes
	})

	return read > 0, errors.Join(err, invalid)
}

func (l *sizeLimit) add(height, size uint64) {
	if n := len(l.spans); n == 0 || l.spans[n-1].bytes+size > l.limit/spansPerLimit {
		l.spans = append(l.spans, span{})
	}

	newest := &l.spans[len(l.spans)-1]
	newest.last = height
	newest.bytes += size
	l.total += size
	l.next = height + 1
	l.dropPruned()
}

// addOlder counts the block below the counted ones.
func (l *sizeLimit) addOlder(height, size uint64) {
	if len(l.spans) == 0 || l.spans[0].bytes+size > l.limit/spansPerLimit {
		l.spans = slices.Insert(l.spans, 0, span{last: height})
	}

	l.spans[0].bytes += size
	l.total += size
}

func (l *sizeLimit) dropPruned() {
	for earliest := l.store.EarliestHeight(); len(l.spans) > 0 && l.spans[0].last < earliest; {
		l.total -= l.spans[0].bytes
		l.spans = l.spans[1:]
	}
}

// isExceeded reports whether the blocks that are counted so far exceed the limit.
func (l *sizeLimit) isExceeded() bool {
	l.dropPruned()
	return l.total > l.limit
}

// headerBytes is the offset of the number of records in an encoded block.
var headerBytes = len(new(types.Block).Encode()) - 4

// storedSize returns the bytes that a block takes in the store. It decodes no record.
func storedSize(block, certificate []byte) (uint64, error) {
	d := types.NewDecoder(block[min(headerBytes, len(block)):])
	records := d.Count(4, types.MaxBlockRecords)

	return uint64(len(block) + len(certificate) + overheadPerBlock + records*overheadPerRecord), d.Err()
}
