package store

import (
	"context"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/store/diskspace"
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

// roomOf returns the size of a database plus the space that disk and bound leave. There is no limit if that is unknown.
func roomOf(disk vfs.FS, dir string, bound uint64) uint64 {
	var used uint64
	names, _ := disk.List(dir) // the database is new, or Pebble reports the error
	for _, name := range names {
		if info, err := disk.Stat(disk.PathJoin(dir, name)); err == nil {
			used += uint64(info.Size())
		}
	}

	volume := volumeOf(disk, disk.PathDir(dir))
	if bound != diskspace.NoBound {
		volume = volume.Within(bound, used)
	}
	if volume.Size == 0 {
		return math.MaxInt64
	}
	return used + volume.Free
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

// Volume implements Store.
func (c *chainStore) Volume() diskspace.Volume {
	if db, ok := c.db.(pebbleDatabase); ok {
		return db.bound.limit(volumeOf(db.disk.FS, c.dir), db)
	}
	return diskspace.Volume{}
}

// Unit implements Store.
func (c *chainStore) Unit() uint64 {
	if db, ok := c.db.(pebbleDatabase); ok {
		return diskspace.Unit(db.disk.room)
	}
	return diskspace.MaxUnit
}

// Usage implements Store.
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
		for _, prefix := range []byte{backfilledBlockPrefix, blockPrefix} {
			pruned, err := db.EstimateDiskUsage(heightKey(prefix, 0), heightKey(prefix, earliest-1))
			if err != nil {
				return err
			}
			u.Pruned += pruned
		}

		levels, err := db.SSTables()
		if err != nil {
			return err
		}
		for _, table := range slices.Concat(levels...) {
			if hasOtherLink(db.disk.FS, db.disk.FS.PathJoin(c.dir, table.BackingSSTNum.String()+".sst")) {
				u.Linked += table.Size
			}
		}
		return nil
	})
	if err != nil {
		return diskspace.Usage{}, c.wrapError("measure", err)
	}
	return u, nil
}

// Reclaim implements Store. A deletion frees nothing until a compaction, and even then not while an older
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
