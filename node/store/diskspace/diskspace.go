// Package diskspace has the rules by which a node divides its volume between the chain and free space. All sizes are
// in bytes.
package diskspace

const (
	// MaxUnit is the unit on volumes of a gibibyte or more. A larger one would need too much memory.
	MaxUnit = 8 << 20
	// minUnit keeps a flush worth its syncs.
	minUnit = 128 << 10
	// unitsPerRoom keeps logs, flushes and the usual compaction, about 20 units together, below a sixth of the room.
	unitsPerRoom = 128

	// FlushUnits is the space for flushing the memtables. A node needs it to free any space.
	FlushUnits = 2
	// CompactionUnits is the free space below which a compaction starts no file, so that flushes remain possible.
	CompactionUnits = 2 * FlushUnits
	// BlockUnits limits the blocks that a node proposes. A block is on disk up to four times: in the log, in a table,
	// and in the double-sign state.
	BlockUnits = 2

	// The reserve has a fixed part for logs and flushes, and a share of the data for compactions.
	reserveUnits   = 2 * CompactionUnits
	reserveDivisor = 4
	// maxCompactedBytes limits the data of a node that counts. Compactions of larger databases are hardly larger.
	maxCompactedBytes = 2 << 30
	// maxSharedBytes limits that of all nodes, so that a large network does not reject records with gigabytes free.
	maxSharedBytes = 4 << 30
)

// NoBound lets a store use its whole disk.
const NoBound = 0

// Volume is the space that a store may use. It is zero if it is unknown.
type Volume struct {
	Size, Free uint64

	Bound          uint64 // the store's storage.size, or NoBound
	FileSystemSize uint64 // set only with a bound
	IsBounded      bool   // the bound leaves less than the file system, so Size and Free are those of the bound
}

// Within returns what a bound leaves of a file system, for a store that has some bytes in use.
func (v Volume) Within(bound, used uint64) Volume {
	rest := bound - min(used, bound)
	v.Bound, v.FileSystemSize = bound, v.Size

	if isUnknown := v.Size == 0; isUnknown || rest <= v.Free {
		v.Size, v.Free, v.IsBounded = bound, rest, true
	}
	return v
}

// Usage is the space that a store takes.
type Usage struct {
	Total    uint64
	Pruned   uint64 // an estimate of what Reclaim frees
	Obsolete uint64 // files that are about to be deleted
	Linked   uint64 // files with another hard link, as in a checkpoint: deleting them frees nothing
}

// FileSize returns the size of the largest files of a store. room is its size plus the free space.
func FileSize(room uint64) uint64 { return max(room/unitsPerRoom, minUnit) }

// Unit returns the size of a memtable, to which the other sizes are proportional.
func Unit(room uint64) uint64 { return min(FileSize(room), MaxUnit) }

// Reserve returns the free space that a store needs. Any of the nodes of its network may use the same volume. They
// store the same data, so they compact at the same time.
func Reserve(v Volume, unit, stored, nodes uint64) uint64 {
	used := v.Size - min(v.Free, v.Size)
	return reserveUnits*unit + min(used, nodes*min(stored, maxCompactedBytes), maxSharedBytes)/reserveDivisor
}
