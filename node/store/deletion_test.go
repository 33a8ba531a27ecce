package store

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// observedDatabase runs a reader when a batch is visible, but its writer has not continued yet.
type observedDatabase struct {
	database
	read func()
}

func (d observedDatabase) apply(batch *pebble.Batch, sync bool) error {
	defer d.read()
	return d.database.apply(batch, sync)
}

// Readers take a missing block for corruption, unless it is below the earliest height.
func TestDeletedBlocksAreBelowEarliestHeight(t *testing.T) {
	for name, deleteBlocks := range map[string]func(Store) error{
		"prune":      func(s Store) error { return s.Prune(PrunedBlock{Height: 1}) },
		"state sync": func(s Store) error { return s.InstallSnapshot(InstalledSnapshot{Height: 9}) },
	} {
		c := openInMemory(t, vfs.NewMem()).Store.(*chainStore)
		c.db = observedDatabase{c.db, func() {
			for height := c.EarliestHeight(); height <= c.Head(); height++ {
				if _, _, err := c.Block(height); err != nil {
					t.Errorf("%s: block %d: %v", name, height, err)
				}
			}
		}}

		if err := errors.Join(c.Commit(testCommit(1), testCommit(2)), deleteBlocks(c)); err != nil {
			t.Fatal(err)
		}
	}
}
