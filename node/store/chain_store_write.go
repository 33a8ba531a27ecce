package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/posnet/posnet/internal/basics/failpoint"
)

// write applies the changes that fill adds to a batch. The caller holds writeMu.
func (c *chainStore) write(sync bool, fill func(*pebble.Batch) error) error {
	batch := c.db.newBatch()
	err := fill(batch)
	if c.closed {
		err = errClosed
	}
	if err == nil {
		failpoint.Hit(failpoint.CommitBatch)
		err = c.db.apply(batch, sync)
	}
	if err != nil {
		return fmt.Errorf("storage: cannot write to %s, the node must stop: %w", c.dir, withRepairHint(err))
	}
	failpoint.Hit(failpoint.CommitStored)
	return nil
}

func (c *chainStore) Commit(heights ...Commit) error {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	if len(heights) == 0 {
		return nil
	}
	head := c.Head()
	for _, com := range heights {
		if com.Height != head+1 && (com.Height > 0 || head > 0) {
			return fmt.Errorf("storage: cannot commit height %d after height %d", com.Height, head)
		}
		head = com.Height
	}
	err := c.write(true, func(batch *pebble.Batch) error {
		for _, com := range heights {
			err := errors.Join(addBlock(batch, blockPrefix, com), addRecords(batch, recordPrefix, com),
				addChanges(batch, byte(c.activeState.Load()), com.State), addChanges(batch, metaPrefix, com.Meta))
			if err != nil {
				return fmt.Errorf("height %d: %w", com.Height, err)
			}
		}
		return nil
	})
	if err == nil {
		c.head.Store(head)
	}
	return err
}

func addBlock(batch *pebble.Batch, prefix byte, com Commit) error {
	if com.Height == 0 {
		return nil
	}
	op := batch.SetDeferred(1+8, 4+len(com.Block)+len(com.Certificate))
	op.Key[0] = prefix
	binary.BigEndian.PutUint64(op.Key[1:], com.Height)
	binary.BigEndian.PutUint32(op.Value, uint32(len(com.Block)))
	copy(op.Value[4:], com.Block)
	copy(op.Value[4+len(com.Block):], com.Certificate)
	return op.Finish()
}

// addRecords adds the location of each record, sorted by id. Pebble inserts sorted keys faster.
func addRecords(batch *pebble.Batch, prefix byte, com Commit) error {
	order := make([]int, len(com.Records))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(i, j int) int { return bytes.Compare(com.Records[i][:], com.Records[j][:]) })
	for _, i := range order {
		id := com.Records[i]
		op := batch.SetDeferred(1+len(id), 8+4)
		recordKey(op.Key[:0], prefix, id)
		binary.BigEndian.PutUint64(op.Value, com.Height)
		binary.BigEndian.PutUint32(op.Value[8:], uint32(i))
		if err := op.Finish(); err != nil {
			return err
		}
	}
	return nil
}

func addChanges(batch *pebble.Batch, prefix byte, changes []Change) error {
	for _, ch := range changes {
		var op *pebble.DeferredBatchOp
		if ch.Value == nil {
			op = batch.DeleteDeferred(1 + len(ch.Key))
		} else {
			op = batch.SetDeferred(1+len(ch.Key), len(ch.Value))
			copy(op.Value, ch.Value)
		}
		op.Key[0] = prefix
		copy(op.Key[1:], ch.Key)
		if err := op.Finish(); err != nil {
			return err
		}
	}
	return nil
}

func (c *chainStore) PutMeta(changes ...Change) error {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	return c.write(true, func(batch *pebble.Batch) error { return addChanges(batch, metaPrefix, changes) })
}

func (c *chainStore) Prune(p PrunedBlock) error {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	if earliest, head := c.EarliestHeight(), c.Head(); p.Height != earliest || earliest >= head {
		return fmt.Errorf("storage: cannot prune block %d: %w, and not the newest (blocks %d to %d)", p.Height, ErrNotEarliest, earliest, head)
	}

	block, records := c.prefixesOf(p.Height)
	c.earliest.Store(p.Height + 1) // first, so that a concurrent reader that misses the block knows the reason
	c.firstExecuted.Store(max(c.FirstExecutedHeight(), p.Height+1))

	return c.write(false, func(batch *pebble.Batch) error {
		err := errors.Join(batch.Delete(heightKey(block, p.Height), nil), addChanges(batch, metaPrefix, p.Meta))
		for _, id := range p.Records {
			err = errors.Join(err, batch.Delete(recordKey(nil, records, id), nil))
		}
		return err
	})
}

// inactiveState returns the prefix for staged snapshots.
func (c *chainStore) inactiveState() byte {
	if c.activeState.Load() == statePrefix {
		return altStatePrefix
	}
	return statePrefix
}

func (c *chainStore) StageSnapshot(entries ...Change) error {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	return c.write(false, func(batch *pebble.Batch) error { return addChanges(batch, c.inactiveState(), entries) })
}

func (c *chainStore) DiscardStaged() error {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	if first, _, err := c.db.bounds(c.inactiveState()); err != nil || first == nil {
		return c.wrapError("read", err)
	}
	return c.write(false, func(batch *pebble.Batch) error { return deletePrefix(batch, []byte{c.inactiveState()}) })
}

// deletePrefix deletes all keys with a prefix.
func deletePrefix(batch *pebble.Batch, prefix []byte) error {
	return batch.DeleteRange(prefix, prefixEnd(prefix), nil)
}

func (c *chainStore) InstallSnapshot(i InstalledSnapshot) error {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	if head := c.Head(); i.Height <= head {
		return fmt.Errorf("storage: cannot install a snapshot of height %d on a chain of height %d: it must be newer", i.Height, head)
	}

	prefix := c.inactiveState()
	earliest := c.earliest.Swap(i.Height + 1) // first, as in Prune: readers see the batch before write returns
	err := c.write(true, func(batch *pebble.Batch) error {
		err := errors.Join(deletePrefix(batch, []byte{blockPrefix}), deletePrefix(batch, []byte{recordPrefix}), deletePrefix(batch, []byte{byte(c.activeState.Load())}))
		for _, prefix := range i.DropPrefixes {
			err = errors.Join(err, deletePrefix(batch, append([]byte{metaPrefix}, prefix...)))
		}
		base := append(binary.BigEndian.AppendUint64(nil, i.Height), prefix)
		return errors.Join(err, deleteBackfilled(batch), addChanges(batch, metaPrefix, i.Meta), batch.Set([]byte{basePrefix}, base, nil))
	})
	if err != nil {
		c.earliest.Store(earliest)
		return err
	}

	c.activeState.Store(uint32(prefix))
	c.firstExecuted.Store(i.Height + 1)
	c.head.Store(i.Height)
	return nil
}

func (c *chainStore) Close() error {
	c.writeMu.Lock()
	defer c.writeMu.Unlock()
	if c.closed {
		return nil
	}
	c.closed = true
	return c.wrapError("close", c.db.Close())
}
