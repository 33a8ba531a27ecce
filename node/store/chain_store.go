package store

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/posnet/posnet/node/types"
)

// Key prefixes. Sizes are in bytes.
const (
	metaPrefix   = 'a' // key of the caller -> value
	blockPrefix  = 'b' // height 8 -> size of the block 4 | block | certificate
	basePrefix   = 'i' // empty -> height 8 of the last installed snapshot | prefix of the state 1
	recordPrefix = 'r' // record id 32 -> height 8 | index 4
	// The state has one of two prefixes: key of the ledger -> value. Snapshots are staged
	// under the other one.
	statePrefix    = 's'
	altStatePrefix = 't'

	backfilledBlockPrefix  = 'c' // like blockPrefix
	backfilledRecordPrefix = 'l' // like recordPrefix
)

// database is an ordered key-value store: Pebble on disk, or a tree in memory.
type database interface {
	reader
	// get returns a copy of a value.
	get(key []byte) (value []byte, ok bool, err error)
	// bounds returns copies of the first and last key with a prefix, or nil if there is none.
	bounds(prefix byte) (first, last []byte, err error)
	snapshot() reader
	newBatch() *pebble.Batch
	// apply writes a batch atomically. A power failure can undo a batch that is not synced.
	apply(batch *pebble.Batch, sync bool) error
}

// reader reads a database or a snapshot of it.
type reader interface {
	// scan calls yield for each key with a prefix, starting at prefix+from, until yield returns
	// false. Key and value are valid until then.
	scan(prefix, from []byte, yield func(key, value []byte) bool) error
	Close() error
}

// prefixEnd returns the first key after all keys with a prefix, or nil if there is none.
func prefixEnd(prefix []byte) []byte {
	for i := len(prefix) - 1; i >= 0; i-- {
		if prefix[i] < 0xff {
			end := append([]byte{}, prefix[:i+1]...)
			end[i]++
			return end
		}
	}
	return nil
}

// chainStore is the Store in a database.
type chainStore struct {
	db          database
	dir         string // for error messages
	head        atomic.Uint64
	earliest    atomic.Uint64 // height of the oldest block
	activeState atomic.Uint32 // prefix of the state

	firstExecuted atomic.Uint64 // the blocks below this height are backfilled

	writeMu sync.Mutex // held during writes
	closed  bool
}

// openChainStore reads the head of a database. It closes the database if that fails.
func openChainStore(db database, dir string) (*chainStore, error) {
	c := &chainStore{db: db, dir: dir}
	if err := c.loadHead(); err != nil {
		_ = db.Close() // also fails if a file is corrupt
		return nil, err
	}
	return c, nil
}

// loadHead finds the state and sets the head to the last block, which must be complete, or to the
// height of an installed snapshot.
func (c *chainStore) loadHead() error {
	base, err := c.loadBase()
	if err != nil {
		return c.wrapError("read", err)
	}
	c.head.Store(base)
	c.earliest.Store(base + 1)
	c.firstExecuted.Store(base + 1)

	earliest, head, ok, err := c.heightBounds(blockPrefix)
	if !ok {
		return err
	}
	c.head.Store(head)
	c.earliest.Store(earliest)
	c.firstExecuted.Store(earliest)
	if err := c.loadBackfilled(); err != nil {
		return err
	}

	// No user edits the files of a test, and the check would make each revert slower as the chain grows.
	if db, isOnDisk := c.db.(pebbleDatabase); isOnDisk && isDisposable(db.disk) {
		return nil
	}
	return c.checkGap()
}

// heightBounds returns the heights of the first and the last block with a prefix, if there are any.
func (c *chainStore) heightBounds(prefix byte) (first, last uint64, ok bool, err error) {
	firstKey, lastKey, err := c.db.bounds(prefix)
	if err != nil || firstKey == nil {
		return 0, 0, false, c.wrapError("read", err)
	}

	first, firstErr := blockHeight(firstKey)
	last, lastErr := blockHeight(lastKey)
	err = cmp.Or(firstErr, lastErr)
	return first, last, err == nil, c.wrapError("read", err)
}

// loadBase finds the prefix of the state and returns the height of the last installed snapshot, or
// 0.
func (c *chainStore) loadBase() (height uint64, err error) {
	c.activeState.Store(statePrefix)
	value, ok, err := c.db.get([]byte{basePrefix})
	if err != nil || !ok {
		return 0, err
	}
	d := types.NewDecoder(value)
	height = d.Uint64()
	prefix := d.Uint8()
	if prefix != statePrefix && prefix != altStatePrefix {
		return 0, fmt.Errorf("unknown state prefix %d", prefix)
	}
	c.activeState.Store(uint32(prefix))
	return height, d.Finish()
}

// gapCheckBytes is the size of the newest blocks that are checked for gaps. It exceeds the data
// that can be in logs only, which is limited by the size of the memtables.
const gapCheckBytes = 4 * memTableBytes

// checkGap fails if one of the newest blocks is missing or incomplete. Pebble does not notice a
// deleted log file, after which the state would be wrong too.
func (c *chainStore) checkGap() error {
	for height, size := c.Head(), 0; height >= c.EarliestHeight() && size < gapCheckBytes; height-- {
		value, ok, err := c.readBlock(height)
		if err == nil && !ok {
			return fmt.Errorf("storage: the chain in %s is corrupt: block %d is missing, but block %d exists: %s", c.dir, height, height+1, repairHint)
		}
		if err == nil {
			_, _, err = decodeStoredBlock(height, value)
		}
		if err != nil {
			return c.wrapError("read", err)
		}
		size += len(value)
	}
	return nil
}

// wrapError describes an error of the database for users. It returns nil for nil.
func (c *chainStore) wrapError(verb string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("storage: cannot %s the chain in %s: %w", verb, c.dir, withRepairHint(err))
}

func (c *chainStore) Head() uint64 { return c.head.Load() }

func (c *chainStore) EarliestHeight() uint64 { return c.earliest.Load() }

func (c *chainStore) Block(height uint64) (block, certificate []byte, err error) {
	value, ok, err := c.readBlock(height)
	if err != nil {
		return nil, nil, c.wrapError("read", err)
	}
	if !ok || height > c.Head() {
		return nil, nil, ErrNotFound
	}
	return decodeStoredBlock(height, value)
}

func (c *chainStore) readBlock(height uint64) (value []byte, ok bool, err error) {
	prefix, _ := c.prefixesOf(height)
	return c.db.get(heightKey(prefix, height))
}

func (c *chainStore) Blocks(from uint64, yield func(height uint64, block, certificate []byte) bool) error {
	head := c.Head()
	wantsMore := true
	var invalid error
	visit := func(key, value []byte) bool {
		height, err := blockHeight(key)
		var block, certificate []byte
		if err == nil {
			block, certificate, err = decodeStoredBlock(height, append([]byte{}, value...))
		}
		invalid = err
		wantsMore = err == nil && height <= head && yield(height, block, certificate)
		return wantsMore
	}

	var err error
	start := blockKey(from)[1:]
	if c.hasBackfilled() {
		err = c.db.scan([]byte{backfilledBlockPrefix}, start, visit)
	}
	if err == nil && wantsMore {
		err = c.db.scan([]byte{blockPrefix}, start, visit)
	}
	return c.wrapError("read", cmp.Or(err, invalid))
}

func blockKey(height uint64) []byte { return heightKey(blockPrefix, height) }

func heightKey(prefix byte, height uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{prefix}, height)
}

func blockHeight(key []byte) (uint64, error) {
	if len(key) != 1+8 {
		return 0, fmt.Errorf("key %.16x of %d bytes is not a block key", key, len(key))
	}
	return binary.BigEndian.Uint64(key[1:]), nil
}

func decodeStoredBlock(height uint64, value []byte) (block, certificate []byte, err error) {
	d := types.NewDecoder(value)
	block = d.Bytes(len(value))
	if d.Err() != nil {
		return nil, nil, fmt.Errorf("storage: the stored block at height %d is corrupt: %w", height, d.Err())
	}
	end := 4 + len(block)
	return block, value[end:len(value):len(value)], nil
}

func (c *chainStore) RecordLocation(id types.Hash) (height uint64, index uint32, ok bool, err error) {
	height, index, ok, err = c.readLocation(recordPrefix, id)
	if ok || err != nil || !c.hasBackfilled() {
		return height, index, ok, err
	}

	height, index, ok, err = c.readLocation(backfilledRecordPrefix, id)
	return height, index, ok && c.isBackfilled(height), err
}

func (c *chainStore) readLocation(prefix byte, id types.Hash) (height uint64, index uint32, ok bool, err error) {
	var key [1 + len(id)]byte
	value, ok, err := c.db.get(recordKey(key[:0], prefix, id))
	if err == nil && ok {
		d := types.NewDecoder(value)
		height, index = d.Uint64(), d.Uint32()
		err = d.Finish()
	}
	if err != nil {
		return 0, 0, false, c.wrapError("read", err)
	}
	return height, index, ok && height <= c.Head(), nil
}

func recordKey(b []byte, prefix byte, id types.Hash) []byte {
	return append(append(b, prefix), id[:]...)
}

func (c *chainStore) State(yield func(key, value []byte) error) error {
	return c.scanState(c.db, byte(c.activeState.Load()), yield)
}

// scanState calls yield for each entry with a state prefix.
func (c *chainStore) scanState(from reader, prefix byte, yield func(key, value []byte) error) error {
	var stopped error
	err := from.scan([]byte{prefix}, nil, func(key, value []byte) bool {
		stopped = yield(key[1:], value)
		return stopped == nil
	})
	if stopped != nil {
		return stopped
	}
	return c.wrapError("read", err)
}

// stateSnapshot is the StateSnapshot of a chainStore.
type stateSnapshot struct {
	reader
	store  *chainStore
	prefix byte
}

func (c *chainStore) StateSnapshot() (StateSnapshot, error) {
	c.writeMu.Lock() // so that the prefix matches the snapshot
	defer c.writeMu.Unlock()
	if c.closed {
		return nil, c.wrapError("read", errClosed)
	}
	return stateSnapshot{c.db.snapshot(), c, byte(c.activeState.Load())}, nil
}

func (s stateSnapshot) State(yield func(key, value []byte) error) error {
	return s.store.scanState(s.reader, s.prefix, yield)
}

func (c *chainStore) Meta(key []byte) (value []byte, ok bool, err error) {
	value, ok, err = c.db.get(append([]byte{metaPrefix}, key...))
	return value, ok, c.wrapError("read", err)
}

func (c *chainStore) MetaRange(prefix, from []byte, limit int) (list []Change, err error) {
	if limit == 0 {
		return nil, nil
	}
	err = c.db.scan(append([]byte{metaPrefix}, prefix...), from, func(key, value []byte) bool {
		list = append(list, Change{Key: append([]byte{}, key[1:]...), Value: append([]byte{}, value...)})
		return len(list) < limit
	})
	return list, c.wrapError("read", err)
}
