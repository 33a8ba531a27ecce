package store

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// Backfilled blocks have prefixes of their own, which releases up to 0.5.0 do not read. Those releases expect the draw
// of each block, and a node knows that only if it has executed the block. So after a rollback, the chain begins at the
// first executed block again.
//
// If such a release prunes that block or installs a snapshot, the backfilled blocks no longer adjoin the chain. They
// are then ignored, and deleted when the directory is opened for writing.

// BackfillMetaPrefix begins the keys of the metadata that is deleted whenever all backfilled blocks are.
const BackfillMetaPrefix = 'o'

// ErrNotAdjacent means that blocks do not end directly below the oldest one.
var ErrNotAdjacent = errors.New("storage: the blocks do not adjoin the oldest block")

func (c *chainStore) FirstExecutedHeight() uint64 { return c.firstExecuted.Load() }

func (c *chainStore) hasBackfilled() bool { return c.EarliestHeight() < c.FirstExecutedHeight() }

func (c *chainStore) isBackfilled(height uint64) bool {
	return c.EarliestHeight() <= height && height < c.FirstExecutedHeight()
}

// prefixesOf returns the prefixes of a block and of the locations of its records.
func (c *chainStore) prefixesOf(height uint64) (block, records byte) {
	if c.isBackfilled(height) {
		return backfilledBlockPrefix, backfilledRecordPrefix
	}
	return blockPrefix, recordPrefix
}

func (c *chainStore) Prepend(blocks ...Commit) error {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()

	earliest := c.EarliestHeight()
	if earliest > c.Head() {
		return ErrNotAdjacent
	}
	for _, b := range blocks {
		if b.Height == 0 || b.Height != earliest-1 {
			return ErrNotAdjacent
		}
		earliest = b.Height
	}

	err := c.write(true, func(batch *pebble.Batch) error {
		for _, b := range blocks {
			err := errors.Join(
				addBlock(batch, backfilledBlockPrefix, b),
				addRecords(batch, backfilledRecordPrefix, b),
				addChanges(batch, metaPrefix, b.Meta))
			if err != nil {
				return fmt.Errorf("height %d: %w", b.Height, err)
			}
		}
		return nil
	})
	if err == nil {
		c.earliest.Store(earliest)
	}
	return err
}

// loadBackfilled lowers the earliest height if backfilled blocks adjoin the executed ones.
func (c *chainStore) loadBackfilled() error {
	first, last, ok, err := c.heightBounds(backfilledBlockPrefix)
	if ok && last+1 == c.FirstExecutedHeight() {
		c.earliest.Store(first)
	}
	return err
}

// deleteDetached deletes the backfilled blocks if they do not adjoin the executed ones.
func (c *chainStore) deleteDetached() error {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()

	_, _, exist, err := c.heightBounds(backfilledBlockPrefix)
	if !exist || c.hasBackfilled() {
		return err
	}
	return c.write(false, deleteBackfilled)
}

func deleteBackfilled(batch *pebble.Batch) error {
	return errors.Join(
		deletePrefix(batch, []byte{backfilledBlockPrefix}),
		deletePrefix(batch, []byte{backfilledRecordPrefix}),
		deletePrefix(batch, []byte{metaPrefix, BackfillMetaPrefix}))
}
