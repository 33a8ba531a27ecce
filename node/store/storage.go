// Package store persists the data of a node: the chain with state and indexes (Store) and the
// double-sign state (SignState). Open stores both in a directory on disk, NewMemory in memory.
//
// The database is Pebble, because record ids and accounts are random keys, for which a B-tree rewrites many pages.
package store

import (
	"errors"

	"github.com/posnet/posnet/node/store/diskspace"
	"github.com/posnet/posnet/node/types"
)

// ErrNotFound means that the block does not exist or was pruned.
var ErrNotFound = errors.New("storage: block not found")

// ErrNotEarliest means that the block to prune is not the oldest one.
var ErrNotEarliest = errors.New("it must be the oldest one")

// Identity identifies the owner of a data directory. It is stored when the directory is created,
// and checked by Open.
type Identity struct {
	Network   types.Hash      `json:"network"`
	Validator types.PublicKey `json:"validator"` // signing key
	Name      string          `json:"name"`      // for error messages only
}

// Change sets Key to Value; a nil Value deletes the key.
type Change = types.Change

// Commit contains the changes of one height. It is stored atomically.
type Commit struct {
	Height      uint64
	Block       []byte       // encoded; empty at height 0
	Certificate []byte       // encoded; empty at height 0
	Records     []types.Hash // ids of the block's records, in order
	State       []Change     // changes of the ledger state
	Meta        []Change     // metadata such as seeds, participants and evidence
}

// PrunedBlock is the oldest block, to be deleted with its index and metadata.
type PrunedBlock struct {
	Height  uint64
	Records []types.Hash // ids of the block's records
	Meta    []Change     // deletes the metadata of the height
}

// InstalledSnapshot describes the staged state that replaces the chain.
type InstalledSnapshot struct {
	Height       uint64   // of the staged state
	Meta         []Change // metadata of the height
	DropPrefixes [][]byte // prefixes of metadata to delete together with the blocks
}

// StateSnapshot is an immutable view of the state. Creating it is cheap, but while it is open,
// overwritten data is not deleted from disk.
type StateSnapshot interface {
	// State is Store.State at the time of the snapshot.
	State(yield func(key, value []byte) error) error
	// Close releases the snapshot. Call it before closing the store.
	Close() error
}

// Store stores the chain. It is safe for concurrent use. Returned slices belong to the caller,
// except in State. Arguments are not retained.
//
// If the disk fails, a store cannot know whether the last change is stored. All later reads and
// writes then fail, see Data.Failed.
type Store interface {
	// Head returns the height of the last committed block, or 0.
	Head() uint64

	// EarliestHeight returns the height of the oldest block, or Head+1 if there is none. It is 1
	// until the first Prune or InstallSnapshot. Only Prepend lowers it.
	EarliestHeight() uint64

	// FirstExecutedHeight is EarliestHeight without the blocks of Prepend.
	FirstExecutedHeight() uint64

	// Block returns the encoded block and certificate. It returns ErrNotFound for heights outside
	// EarliestHeight to Head.
	Block(height uint64) (block, certificate []byte, err error)

	// Blocks calls yield for the blocks from a height, or from EarliestHeight if that is higher, to
	// Head until yield returns false. It is much faster than calling Block for each height.
	Blocks(from uint64, yield func(height uint64, block, certificate []byte) bool) error

	// RecordLocation returns the block that contains a record and its index there.
	RecordLocation(id types.Hash) (height uint64, index uint32, ok bool, err error)

	// State calls yield for each entry of the ledger state, sorted by key. Key and value are valid
	// until yield returns. An error of yield ends the iteration and is returned.
	State(yield func(key, value []byte) error) error

	// Meta returns the metadata entry with this key.
	Meta(key []byte) (value []byte, ok bool, err error)

	// MetaRange returns up to limit metadata entries whose keys have the prefix, sorted by key,
	// starting at prefix+from.
	MetaRange(prefix, from []byte, limit int) ([]Change, error)

	// Commit atomically stores one or several consecutive heights after Head. They are synced when
	// Commit returns. Height 0, which contains the state of the genesis, is for an empty store.
	Commit(heights ...Commit) error

	// Prepend atomically stores consecutive blocks, the newest first, and lowers EarliestHeight. They are synced when
	// it returns. Commit.State is ignored. It returns ErrNotAdjacent unless the oldest stored block follows them.
	Prepend(blocks ...Commit) error

	// PutMeta changes metadata outside of a commit. The changes are synced when PutMeta returns.
	PutMeta(aux ...Change) error

	// Prune deletes the block at EarliestHeight, which must be below Head. Otherwise it returns an
	// ErrNotEarliest. It does not sync, so the block can reappear after a power failure.
	Prune(p PrunedBlock) error

	// StateSnapshot returns a snapshot of the state.
	StateSnapshot() (StateSnapshot, error)

	// StageSnapshot adds entries to a staged state, which is invisible until InstallSnapshot. It
	// does not sync. Call DiscardStaged before staging, because entries of an earlier process can
	// remain.
	StageSnapshot(entries ...Change) error

	// DiscardStaged deletes the staged state.
	DiscardStaged() error

	// InstallSnapshot atomically replaces the state with the staged one, whose height must be above
	// Head, and deletes all blocks. It is synced when InstallSnapshot returns.
	InstallSnapshot(i InstalledSnapshot) error

	// Volume returns the size and the free space of the disk, or of Options.Bound if that leaves less. It usually takes one
	// system call. It is zero for a store in memory.
	Volume() diskspace.Volume

	// Unit returns the size of a memtable in bytes.
	Unit() uint64

	// Usage measures the files of the store.
	Usage() (diskspace.Usage, error)

	// Reclaim deletes the files of pruned blocks, without waiting for a compaction.
	Reclaim() error

	// Close waits for writes in progress and closes the store. Only Close can be called afterwards.
	Close() error
}

// MaxSignBytes is the maximum size of a value of a SignState: the largest block with its record
// ids, and a mebibyte for proposal and votes.
const MaxSignBytes = types.MaxBlockBytes + 32*types.MaxBlockRecords + 1<<20

// SignValue identifies a value of a SignState. Package signer defines their content.
type SignValue uint8

// The values.
const (
	LastProposal SignValue = iota
	LastVotes
	LastLock
	signValueCount = int(iota)
)

// String returns the name, which is also that of the files.
func (v SignValue) String() string { return [...]string{"proposal", "votes", "lock"}[v] }

// SignState is the double-sign state of a validator: a constant number of values with limited size.
// It is safe for concurrent use.
type SignState interface {
	// Load returns a value, which is empty before the first Save.
	Load(value SignValue) ([]byte, error)

	// Save replaces a value. It is synced when Save returns. After a crash during Save, either the
	// old or the new value exists. After an error, no message that depends on the new value may be
	// sent, and all later calls fail, because the content of the disk is unknown.
	Save(value SignValue, data []byte) error

	// Uncertain reports whether the validator may have signed messages that the state does not
	// contain, so that it must not vote yet. This is the case for new, corrupt or missing states
	// until the first Save.
	Uncertain() bool

	// Close closes the state. Only Close can be called afterwards.
	Close() error
}

// Data contains all data of a validator.
type Data struct {
	Store     Store
	SignState SignState

	unlock func() error // unlocks the directory; nil in memory
	stop   *failStop    // nil in memory
	bound  *sizeBound   // nil in memory
}

// Close closes the double-sign state and the store and unlocks the directory. Further calls have no
// effect.
func (d *Data) Close() error {
	err := errors.Join(d.SignState.Close(), d.Store.Close())
	if d.unlock != nil {
		err = errors.Join(err, d.unlock())
	}
	return err
}
