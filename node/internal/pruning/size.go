package pruning

import (
	"errors"
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/internal/eventlog"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

const (
	// Without a configured limit, blocks are limited to 1/limitDivisor of the volume once less than 1/lowDivisor of it
	// is free. Until then, no block is deleted for its size. The disk needs twice the limit, because it retains pruned
	// blocks while an older snapshot of the state is open, and over three times during a compaction.
	limitDivisor = 4
	lowDivisor   = 3

	// Approximate bytes of metadata and indexes, in addition to the encoded block and certificate.
	overheadPerBlock  = 300
	overheadPerRecord = 100

	// maxCountBytes is how much one step reads, which takes some milliseconds.
	maxCountBytes = 1 << 20
	// spansPerLimit is the precision of the count. It limits the memory, however small the blocks are.
	spansPerLimit = 256
)

// Volume is the space of a file system in bytes. It is zero if it is unknown.
type Volume struct{ Size, Free uint64 }

// VolumeOf returns a function that reads the volume of a directory. The directory is empty for a store in memory.
func VolumeOf(dir string) func() Volume {
	return func() Volume {
		if dir == "" {
			return Volume{}
		}

		usage, err := vfs.Default.GetDiskUsage(dir)
		if err != nil {
			return Volume{}
		}
		return Volume{Size: usage.TotalBytes, Free: usage.AvailBytes}
	}
}

// sizeLimit compares the size of the stored blocks with their limit. It reads no block while there is no limit.
type sizeLimit struct {
	store    store.Store
	volume   func() Volume
	log      *slog.Logger
	maxBytes uint64 // as configured; 0: follow the volume

	limit    uint64 // 0: none
	limitAt  uint64 // the head when limit was set
	isLogged bool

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
	head := l.store.Head()
	if head != l.limitAt {
		l.limitAt = head
		l.updateLimit()
	}
	if l.limit == 0 || l.next > head {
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

// updateLimit keeps a limit after space has become free again, so that the volume does not fill in cycles.
func (l *sizeLimit) updateLimit() {
	if l.maxBytes > 0 {
		l.limit = l.maxBytes
		return
	}

	if v := l.volume(); v.Size > 0 && (l.limit > 0 || v.Free < v.Size/lowDivisor) {
		l.limit = v.Size / limitDivisor
	}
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

func (l *sizeLimit) dropPruned() {
	for earliest := l.store.EarliestHeight(); len(l.spans) > 0 && l.spans[0].last < earliest; {
		l.total -= l.spans[0].bytes
		l.spans = l.spans[1:]
	}
}

// isExceeded reports whether the blocks that are counted so far exceed the limit.
func (l *sizeLimit) isExceeded() bool {
	l.dropPruned()
	if l.total <= l.limit {
		return false
	}

	if !l.isLogged && l.maxBytes == 0 {
		l.isLogged = true
		l.log.Warn("the volume is too small for storage.keepBlocks, keeping fewer blocks", "maxBytes", l.limit)
	}
	return true
}

// headerBytes is the offset of the number of records in an encoded block.
var headerBytes = len(new(types.Block).Encode()) - 4

// storedSize returns the bytes that a block takes in the store. It decodes no record.
func storedSize(block, certificate []byte) (uint64, error) {
	d := types.NewDecoder(block[min(headerBytes, len(block)):])
	records := d.Count(4, types.MaxBlockRecords)

	return uint64(len(block) + len(certificate) + overheadPerBlock + records*overheadPerRecord), d.Err()
}
