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
	case start[0] == blockPrefix:
		end = []byte{blockPrefix + 1}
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
		var blocksErr, prunedErr error
		u.Blocks, blocksErr = db.EstimateDiskUsage(blockKey(earliest), blockKey(math.MaxUint64))
		u.Pruned, prunedErr = db.EstimateDiskUsage(blockKey(0), blockKey(earliest-1))

		levels, tablesErr := db.SSTables(pebble.WithKeyRangeFilter(blockKey(0), blockKey(math.MaxUint64)))
		u.ShrinksAt = c.shrinkingHeight(slices.Concat(levels...))
		return errors.Join(blocksErr, prunedErr, tablesErr)
	})
	if err != nil {
		return diskspace.Usage{}, c.wrapError("measure", err)
	}
	return u, nil
}

// shrinkingHeight returns diskspace.Usage.ShrinksAt. A table takes its space until all its blocks are pruned, and the
// newest block is never pruned.
func (c *chainStore) shrinkingHeight(tables []pebble.SSTableInfo) uint64 {
	slices.SortFunc(tables, func(a, b pebble.SSTableInfo) int { return bytes.Compare(a.Largest.UserKey, b.Largest.UserKey) })

	var freed uint64
	for _, table := range tables {
		last, err := blockHeight(table.Largest.UserKey)
		if err != nil || bytes.Compare(table.Largest.UserKey, blockKey(c.Head())) >= 0 {
			continue
		}

		if freed += table.Size; freed >= diskspace.FlushUnits*c.Unit() {
			return last + 1
		}
	}
	return 0
}

// Reclaim implements diskspace.Store. A deletion frees nothing until a compaction, and even then not while an older
// snapshot is open. Excise ignores snapshots, of which only the state is read.
func (c *chainStore) Reclaim() error {
	db, ok := c.db.(pebbleDatabase)
	if !ok {
		return nil
	}

	c.writeMu.Lock() // so that the deletions below this height are written
	pruned := pebble.KeyRange{Start: blockKey(0), End: blockKey(c.EarliestHeight())}
	c.writeMu.Unlock()

	return c.wrapError("shrink", db.stop.run(func() error {
		// A power failure must not restore the indexes of a block without the block.
		if err := db.Flush(); err != nil {
			return err
		}
		return db.Excise(context.Background(), pruned)
	}))
}
