package store

import (
	"bytes"
	"context"
	"errors"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/diskspace"
)

const (
	// baseLevelUnits gives Pebble's default with the largest unit. Keys are random, so that a compaction of level 0
	// rewrites all indexes in the base level.
	baseLevelUnits = 8
	// minRecyclingUnit is the unit from which logs are reused, which makes syncs faster. Up to five logs then keep the
	// size of the largest block that was ever in them.
	minRecyclingUnit = diskspace.MaxUnit / 2
	// stallThreshold is the depth of level 0 at which writes wait. Pruning must continue while compactions lack space.
	stallThreshold = 1000
)

func volumeOf(disk vfs.FS, dir string) diskspace.Volume {
	usage, err := disk.GetDiskUsage(dir)
	if err != nil {
		return diskspace.Volume{}
	}

	return diskspace.Volume{Size: usage.TotalBytes, Free: usage.AvailBytes}
}

// roomOf returns the size of a database plus the free space. There is no limit if that is unknown.
func roomOf(disk vfs.FS, dir string) uint64 {
	volume := volumeOf(disk, disk.PathDir(dir))
	if volume.Size == 0 {
		return math.MaxInt64
	}

	room := volume.Free
	names, _ := disk.List(dir) // the database is new, or Pebble reports the error
	for _, name := range names {
		if info, err := disk.Stat(disk.PathJoin(dir, name)); err == nil {
			room += uint64(info.Size())
		}
	}
	return room
}

// fitToRoom sets the options on which the disk usage depends. None of them changes the format.
func fitToRoom(o *pebble.Options, room uint64) {
	unit := diskspace.Unit(room)
	o.MemTableSize = unit
	o.LBaseMaxBytes = int64(baseLevelUnits * unit)
	o.MaxManifestFileSize = int64(unit)
	o.L0StopWritesThreshold = stallThreshold
	o.Experimental.SpanPolicyFunc = separateBlocks

	for level := range o.TargetFileSizes {
		o.TargetFileSizes[level] = int64(min(unit<<level, diskspace.FileSize(room)))
	}
	if unit < minRecyclingUnit {
		o.Cleaner = nonRecyclingCleaner{}
		o.EventListener.WriteStallBegin = func(pebble.WriteStallBeginInfo) {} // routine if one block fills a memtable
	}
}

// separateBlocks gives blocks tables of their own. Compactions of the indexes then do not copy them, and Reclaim can
// delete whole files.
func separateBlocks(start []byte) (policy pebble.SpanPolicy, end []byte, err error) {
	switch {
	case len(start) == 0 || start[0] < blockPrefix:
		end = []byte{blockPrefix}
	case start[0] == blockPrefix || start[0] == backfilledBlockPrefix:
		end = []byte{start[0] + 1}
	}

	return policy, end, nil
}

// nonRecyclingCleaner deletes obsolete files. Pebble has no option for reusing logs, but reuses none if the cleaner has
// an unexported method of ArchiveCleaner. The methods of DeleteCleaner take precedence, because they are less deep.
type nonRecyclingCleaner struct {
	pebble.DeleteCleaner
	archiveMarker
}

type archiveMarker struct{ pebble.ArchiveCleaner }

// Volume implements diskspace.Store.
func (c *chainStore) Volume() diskspace.Volume {
	if db, ok := c.db.(pebbleDatabase); ok {
		return volumeOf(db.disk.FS, c.dir)
	}
	return diskspace.Volume{}
}

// Unit implements diskspace.Store.
func (c *chainStore) Unit() uint64 {
	if db, ok := c.db.(pebbleDatabase); ok {
		return diskspace.Unit(db.disk.room)
	}
	return diskspace.MaxUnit
}

// Usage implements diskspace.Store.
func (c *chainStore) Usage() (diskspace.Usage, error) {
	var u diskspace.Usage
	db, ok := c.db.(pebbleDatabase)
	if !ok {
		return u, nil
	}

	err := db.stop.run(func() error {
		metrics := db.Metrics()
		u.Total = metrics.DiskSpaceUsage()
		u.Obsolete = metrics.Table.Local.ObsoleteSize

		earliest := c.EarliestHeight()
		var tables []pebble.SSTableInfo
		for _, prefix := range []byte{backfilledBlockPrefix, blockPrefix} { // the oldest blocks first
			start, end := heightKey(prefix, 0), heightKey(prefix, math.MaxUint64)
			kept, keptErr := db.EstimateDiskUsage(heightKey(prefix, earliest), end)
			pruned, prunedErr := db.EstimateDiskUsage(start, heightKey(prefix, earliest-1))
			levels, tablesErr := db.SSTables(pebble.WithKeyRangeFilter(start, end))
			if err := errors.Join(keptErr, prunedErr, tablesErr); err != nil {
				return err
			}

			u.Blocks += kept
			u.Pruned += pruned
			tables = append(tables, tablesEndingIn(prefix, levels)...)
		}

		levels, err := db.SSTables()
		if err != nil {
			return err
		}
		_, u.Linked = c.withoutLinked(db.disk.FS, slices.Concat(levels...))
		tables, linkedBlocks := c.withoutLinked(db.disk.FS, tables)
		u.Blocks -= min(u.Blocks, linkedBlocks)

		// Pruning also changes the indexes. A compaction then writes their linked tables again, while the old files stay.
		linkedIndexes := u.Linked - min(u.Linked, linkedBlocks)
		u.ShrinksAt = c.shrinkingHeight(tables, diskspace.FlushUnits*c.Unit()+linkedIndexes)
		return nil
	})
	if err != nil {
		return diskspace.Usage{}, c.wrapError("measure", err)
	}
	return u, nil
}

// withoutLinked returns the tables whose files have no other hard link, and the size of the rest.
func (c *chainStore) withoutLinked(disk vfs.FS, tables []pebble.SSTableInfo) (own []pebble.SSTableInfo, linkedBytes uint64) {
	for _, table := range tables {
		if hasOtherLink(disk, disk.PathJoin(c.dir, table.BackingSSTNum.String()+".sst")) {
			linkedBytes += table.Size
		} else {
			own = append(own, table)
		}
	}

	return own, linkedBytes
}

// tablesEndingIn returns the tables whose last key has a prefix, in the order of that key.
func tablesEndingIn(prefix byte, levels [][]pebble.SSTableInfo) []pebble.SSTableInfo {
	tables := slices.DeleteFunc(slices.Concat(levels...), func(t pebble.SSTableInfo) bool { return t.Largest.UserKey[0] != prefix })
	slices.SortFunc(tables, func(a, b pebble.SSTableInfo) int { return bytes.Compare(a.Largest.UserKey, b.Largest.UserKey) })

	return tables
}

// shrinkingHeight returns diskspace.Usage.ShrinksAt. A table takes its space until all its blocks are pruned, and the
// newest block is never pruned. cost is the bytes that pruning itself writes.
func (c *chainStore) shrinkingHeight(tables []pebble.SSTableInfo, cost uint64) uint64 {
	var freed uint64
	for _, table := range tables {
		last, err := blockHeight(table.Largest.UserKey)
		if err != nil || last >= c.Head() {
			continue
		}

		if freed += table.Size; freed >= cost {
			return last + 1
		}
	}
	return 0
}

// Reclaim implements diskspace.Store. A deletion frees nothing until a compaction, and even then not while an older
// snapshot is open. Excise ignores snapshots, of which only the state is read. It must not run concurrently with Prepend.
func (c *chainStore) Reclaim() error {
	db, ok := c.db.(pebbleDatabase)
	if !ok {
		return nil
	}

	c.writeMu.Lock() // so that the deletions below this height are written
	pruned := pebble.KeyRange{Start: blockKey(0), End: blockKey(c.FirstExecutedHeight())}
	backfilled := pebble.KeyRange{Start: heightKey(backfilledBlockPrefix, 0), End: heightKey(backfilledBlockPrefix, c.EarliestHeight())}
	c.writeMu.Unlock()

	return c.wrapError("shrink", db.stop.run(func() error {
		// A power failure must not restore the indexes of a block without the block.
		if err := db.Flush(); err != nil {
			return err
		}
		if err := db.Excise(context.Background(), pruned); err != nil {
			return err
		}

		if size, err := db.EstimateDiskUsage(backfilled.Start, backfilled.End); err != nil || size == 0 {
			return err
		}
		return db.Excise(context.Background(), backfilled)
	}))
}
