package eventlog

import (
	"encoding/binary"
	"fmt"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Writer turns the events of new blocks into changes of the store.
type Writer struct {
	first, last uint64 // the newest consecutive blocks that were stored with their events; 0: none
}

// OpenWriter returns the writer of a store.
func OpenWriter(db store.Store) (w Writer, err error) {
	err = readHeights(db, rangeKey, &w.first, &w.last)
	return w, err
}

// Last returns the height of the newest block with stored events. It is below the head of the store if a program
// without events has added blocks.
func (w *Writer) Last() uint64 { return w.last }

// Add returns the changes for the events of a block. They must be stored atomically, and not before the block.
func (w *Writer) Add(h *types.Header, events []staking.Event) []store.Change {
	if w.first == 0 || h.Height != w.last+1 {
		w.first = h.Height
	}
	w.last = h.Height

	return append(blockEntries(h, events), heightsEntry(rangeKey, w.first, w.last))
}

// MarkMissing returns the change that must be stored with blocks that are added below the earliest one. The node may once
// have had these blocks with their events. Without the mark, they would now seem to have none.
func MarkMissing(db store.Store, earliest uint64) (store.Change, error) {
	var floor uint64
	err := readHeights(db, floorKey, &floor)

	return heightsEntry(floorKey, max(floor, earliest)), err
}

func heightsEntry(key string, heights ...uint64) store.Change {
	var value []byte
	for _, height := range heights {
		value = binary.BigEndian.AppendUint64(value, height)
	}

	return store.Change{Key: []byte(key), Value: value}
}

// readHeights leaves the heights unchanged if the entry does not exist.
func readHeights(db store.Store, key string, heights ...*uint64) error {
	value, ok, err := db.Meta([]byte(key))
	if err != nil || !ok {
		return err
	}

	d := types.NewDecoder(value)
	for _, height := range heights {
		*height = d.Uint64()
	}
	if err := d.Finish(); err != nil {
		return fmt.Errorf("cannot read which blocks have events: %w: %w", err, blockmeta.ErrCorrupt)
	}

	return nil
}
