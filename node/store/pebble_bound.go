package store

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/store/diskspace"
)

// To measure a database can wait for a sync of its manifest. So a result stays in use for the time that the fastest writer
// would need to reach the bound: a second if a gigabyte is left, and 10 ms if 10 MB are left.
const (
	minTimePerByte    = time.Nanosecond
	maxMeasurementAge = time.Second
)

// sizeBound limits the space that a database reports as free. Pebble itself sees the whole disk, so that compactions and
// recovery also work above the bound.
type sizeBound struct {
	size atomic.Uint64 // bytes, or diskspace.NoBound

	mu         sync.Mutex
	used       uint64 // bytes
	measuredAt time.Time
}

func newSizeBound(size uint64) *sizeBound {
	b := &sizeBound{}
	b.size.Store(size)

	return b
}

// limit returns the part of a disk that a database may use.
func (b *sizeBound) limit(disk diskspace.Volume, db pebbleDatabase) diskspace.Volume {
	size := b.size.Load()
	if size == diskspace.NoBound {
		return disk
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	rest := size - min(b.used, size)
	if time.Since(b.measuredAt) >= min(time.Duration(rest)*minTimePerByte, maxMeasurementAge) {
		if used, err := db.liveBytes(); err == nil { // otherwise the database has failed, and the node stops
			b.used, b.measuredAt = used, time.Now()
		}
	}
	return disk.Within(size, b.used)
}

// liveBytes returns the size of the files, without the tables that are about to be deleted.
func (p pebbleDatabase) liveBytes() (uint64, error) {
	var size uint64
	err := p.stop.run(func() error {
		metrics := p.Metrics()
		size = metrics.DiskSpaceUsage() - metrics.Table.Local.ObsoleteSize
		return nil
	})
	if err != nil {
		return 0, err
	}

	return size, nil
}

// SetBound replaces Options.Bound. The sizes of files and memtables stay those of the start. Data in memory has no bound.
func (d *Data) SetBound(size uint64) {
	if d.bound != nil {
		d.bound.size.Store(size)
	}
}
