package pruning

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/validation"
)

const (
	// maxStepEntries is the number of entries that one step reads or deletes, which takes some milliseconds.
	maxStepEntries = 128
	// collectionsPerWindow is how often the collector runs while all kept blocks are replaced. It reads the metadata of
	// each block that often, and the garbage is that of at most a quarter of the kept blocks.
	collectionsPerWindow = 4
)

// collector is an incremental mark-and-sweep garbage collector. It stores no reference counts, so that it also cleans
// up after programs that have none, and after state sync.
type collector struct {
	store   *barrierStore
	genesis *genesis.Genesis
	floor   *floor

	startedAt uint64  // the earliest height at the start of the last collection
	phases    []phase // the rest of the collection
	used      marks
}

// phase does one step of a part of a collection, and reports whether that part is done.
type phase func() (done bool, err error)

// step reports whether there was any work. It does not wait for a write, because each commit wakes the caller.
func (c *collector) step() (bool, error) {
	c.startedAt = min(c.startedAt, c.store.EarliestHeight()) // after backfill
	if len(c.phases) == 0 && !c.isDue() || !c.store.mu.TryLock() {
		return false, nil
	}
	defer c.store.mu.Unlock()

	if len(c.phases) == 0 {
		return true, c.start()
	}

	done, err := c.phases[0]()
	if done {
		c.phases = c.phases[1:]
	}
	if len(c.phases) == 0 {
		c.used = nil
		c.store.written = nil
	}

	return true, err
}

func (c *collector) isDue() bool {
	earliest := c.store.EarliestHeight()
	kept := max(c.store.Head(), earliest) - earliest

	return earliest > 1 && (c.startedAt == 0 || earliest > c.startedAt+kept/collectionsPerWindow)
}

func (c *collector) start() error {
	c.startedAt = c.store.EarliestHeight()
	c.used = marks{}
	c.store.written = c.used
	c.phases = []phase{c.scan(blockmeta.KeyBlockMeta, c.markParticipants), c.scan(blockmeta.KeyParticipants, c.sweep)}

	if c.genesis.Version() < validation.FirstSkippingVersion {
		return nil // each set belongs to a change, and all changes stay
	}

	first, err := c.genesis.ValidatorSet()
	if err != nil {
		return err
	}
	hash := first.Hash()
	c.used.add(hash[:])

	c.phases = append(c.phases,
		func() (bool, error) { return pruneChanges(c.store.Store, first, c.floor.height()) },
		c.scan(blockmeta.KeyValidatorSetChange, c.markSets),
		c.scan(blockmeta.KeyValidatorSet, c.sweep))
	return nil
}

// scan returns a phase that visits all entries of a kind.
func (c *collector) scan(kind byte, visit func([]store.Change) error) phase {
	var from []byte

	return func() (bool, error) {
		entries, err := c.store.MetaRange([]byte{kind}, from, maxStepEntries)
		if err != nil || len(entries) == 0 {
			return true, err
		}

		from = slices.Concat(entries[len(entries)-1].Key[1:], []byte{0})
		return len(entries) < maxStepEntries, visit(entries)
	}
}

func (c *collector) markParticipants(blocks []store.Change) error {
	for _, entry := range blocks {
		meta, err := blockmeta.DecodeBlockMeta(entry.Value)
		if err != nil {
			return corruptError(entry.Key, err)
		}
		c.used.add(meta.Participants[:])
	}

	return nil
}

// markSets also covers the sets of the kept blocks, because the last change before them is never pruned.
func (c *collector) markSets(changes []store.Change) error {
	for _, entry := range changes {
		header, _, err := blockmeta.DecodeCertifiedHeader(entry.Value)
		if err != nil {
			return corruptError(entry.Key, err)
		}
		c.used.add(header.NextValidators[:])
	}

	return nil
}

func (c *collector) sweep(entries []store.Change) error {
	var deletions []store.Change
	for _, entry := range entries {
		if hash := hashOf(entry.Key); hash != nil && !c.used.has(hash) {
			deletions = append(deletions, store.Change{Key: entry.Key})
		}
	}

	if len(deletions) == 0 {
		return nil
	}
	return c.store.Store.PutMeta(deletions...)
}

func corruptError(key []byte, err error) error {
	return fmt.Errorf("cannot read the entry %.40x: %w: %w", key, err, blockmeta.ErrCorrupt)
}
