package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/store/diskspace"
)

// Pebble gets little memory, because a node needs only 100 MiB in total.
const (
	memTableBytes   = diskspace.MaxUnit // at most two: one is filled while the other is flushed
	cacheBytes      = 8 << 20
	maxOpenFiles    = 256
	bloomBitsPerKey = 10 // 1% false positives in lookups of unknown records

	// Most keys are hashes and rarely read. Larger blocks and later compactions than Pebble's
	// defaults reduce the work by an eighth.
	tableBlockBytes     = 32 << 10
	compactionThreshold = 8
)

// pebbleFormat is the format of the database in disk formats 4 and 5. Pebble upgrades a database to it
// on opening, after which older programs refuse it. Change it only together with formatVersion.
const pebbleFormat = pebble.FormatValueSeparation

// slowDiskThreshold is the duration of a write after which a warning is logged. It is Pebble's default.
const slowDiskThreshold = 5 * time.Second

// pebbleLogger implements pebble.Logger.
type pebbleLogger struct {
	*slog.Logger
	stop *failStop
}

// Infof does nothing, because routine operations are not logged.
func (pebbleLogger) Infof(string, ...any) {}

// Errorf logs a warning, because Pebble handles the error itself.
func (l pebbleLogger) Errorf(format string, args ...any) {
	l.Warn("storage: " + fmt.Sprintf(format, args...))
}

// Fatalf must not return, because Pebble cannot continue.
func (l pebbleLogger) Fatalf(format string, args ...any) {
	l.stop.halt(fmt.Errorf(format, args...))
}

// newEventListener halts the database if a compaction fails. Pebble would retry forever and block
// writes, but a validator that cannot store data must not look alive. A flush only writes, so that
// pebbleFS handles its failures.
func newEventListener(stop *failStop, logger *slog.Logger) *pebble.EventListener {
	l := &pebble.EventListener{
		CompactionEnd: func(info pebble.CompactionInfo) {
			if info.Err != nil && !errors.Is(info.Err, pebble.ErrCancelledCompaction) {
				stop.halt(info.Err)
			}
		},
		// The remaining errors are those of disk usage queries and table statistics, which Pebble retries.
		BackgroundError: func(err error) {
			if pebble.IsCorruptionError(err) {
				stop.halt(err)
			}
			logger.Warn("background task of the database failed", "error", singleLineError{err})
		},
		DataCorruption: func(info pebble.DataCorruptionInfo) {
			logger.Error("corrupt file", "file", info.Path, "error", info.Details)
		},
		WriteStallBegin: func(info pebble.WriteStallBeginInfo) {
			logger.Warn("write stall", "reason", info.Reason)
		},
	}
	l.EnsureDefaults(nil)
	return l
}

func pebbleOptions(disk pebbleFS, mode openMode, logger *slog.Logger) *pebble.Options {
	o := &pebble.Options{
		FS:                          disk,
		ErrorIfNotExists:            mode != modeCreate,
		ReadOnly:                    mode == modeReadOnly,
		FormatMajorVersion:          pebbleFormat,
		MemTableStopWritesThreshold: 2,
		CacheSize:                   cacheBytes + 2*memTableBytes, // includes the memtables
		MaxOpenFiles:                maxOpenFiles,
		L0CompactionThreshold:       compactionThreshold,
		CompactionConcurrencyRange:  func() (int, int) { return 1, 1 },
		Logger:                      pebbleLogger{logger, disk.stop},
		EventListener:               newEventListener(disk.stop, logger),
	}
	o.Experimental.FileCacheShards = 1
	// The default scheduler wakes up ten times per second, only to see whether more compactions may run. Here, that is fixed.
	o.Experimental.CompactionScheduler = pebble.NewConcurrencyLimitSchedulerWithNoPeriodicGrantingForTest()
	fitToRoom(o, disk.room)
	for i := range o.Levels {
		o.Levels[i].FilterPolicy = bloom.FilterPolicy(bloomBitsPerKey)
		o.Levels[i].BlockSize = tableBlockBytes
	}
	// Keys and signatures do not compress.
	o.ApplyCompressionSettings(func() pebble.DBCompressionSettings { return pebble.DBCompressionNone })
	return o
}

// pebbleDatabase is the database on disk.
type pebbleDatabase struct {
	*pebble.DB
	disk         pebbleFS
	stop         *failStop
	bound        *sizeBound
	healthChecks io.Closer
}

func (p pebbleDatabase) get(key []byte) (value []byte, ok bool, err error) {
	if err := p.stop.err(); err != nil {
		return nil, false, err
	}

	v, closer, err := p.Get(key)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	value = append(make([]byte, 0, len(v)), v...)
	return value, true, closer.Close()
}

func (p pebbleDatabase) bounds(prefix byte) (first, last []byte, err error) {
	it, err := p.NewIter(&pebble.IterOptions{LowerBound: []byte{prefix}, UpperBound: []byte{prefix + 1}})
	if err != nil {
		return nil, nil, err
	}
	if it.First() {
		first = bytes.Clone(it.Key())
	}
	if it.Last() {
		last = bytes.Clone(it.Key())
	}
	return first, last, p.stop.run(it.Close)
}

func (p pebbleDatabase) scan(prefix, from []byte, yield func(key, value []byte) bool) error {
	return pebbleReader{p.DB, p.stop}.scan(prefix, from, yield)
}

func (p pebbleDatabase) snapshot() reader {
	var snapshot *pebble.Snapshot

	err := p.stop.run(func() error {
		snapshot = p.NewSnapshot()
		return nil
	})
	if err != nil {
		return pebbleReader{p.DB, p.stop} // its methods return the failure
	}

	return pebbleReader{snapshot, p.stop}
}

func (p pebbleDatabase) newBatch() *pebble.Batch { return p.NewBatch() }

func (p pebbleDatabase) apply(batch *pebble.Batch, sync bool) error {
	return p.stop.run(func() error {
		if err := p.Apply(batch, &pebble.WriteOptions{Sync: sync}); err != nil {
			return err
		}
		return batch.Close()
	})
}

func (p pebbleDatabase) Close() error {
	return errors.Join(p.stop.run(p.DB.Close), p.healthChecks.Close())
}

// pebbleReader reads a pebble.DB or a pebble.Snapshot.
type pebbleReader struct {
	pebble.Reader
	stop *failStop
}

func (r pebbleReader) scan(prefix, from []byte, yield func(key, value []byte) bool) error {
	if err := r.stop.err(); err != nil {
		return err
	}

	it, err := r.NewIter(&pebble.IterOptions{LowerBound: slices.Concat(prefix, from), UpperBound: prefixEnd(prefix)})
	if err != nil {
		return err
	}

	for ok := it.First(); ok; ok = it.Next() {
		var value []byte
		if value, err = it.ValueAndErr(); err != nil || !yield(it.Key(), value) {
			break
		}
	}

	return cmp.Or(err, r.stop.run(it.Close))
}

func (r pebbleReader) Close() error { return r.stop.run(r.Reader.Close) }

// openMode selects what openPebble may change.
type openMode int

const (
	modeReadOnly openMode = iota
	modeReadWrite
	modeCreate
)

// openDiskStore opens the store in dir. create allows creating it.
func openDiskStore(disk vfs.FS, dir string, create bool, bound *sizeBound, stop *failStop, logger *slog.Logger) (*chainStore, error) {
	if create {
		// Pebble creates the first log in an old format, in which corruption looks like the end
		// of the log after a power failure. Opening the database again starts a new log.
		c, err := openPebble(disk, dir, modeCreate, bound, stop, logger)
		if err == nil {
			err = c.Close()
		}
		if err != nil {
			return nil, err
		}
	}

	if err := freeSpaceForRecovery(disk, dir, logger); err != nil {
		return nil, err
	}
	return openPebble(disk, dir, modeReadWrite, bound, stop, logger)
}

func openPebble(disk vfs.FS, dir string, mode openMode, bound *sizeBound, stop *failStop, logger *slog.Logger) (*chainStore, error) {
	// Pebble adds these checks only to its default file system.
	disk, healthChecks := vfs.WithDiskHealthChecks(disk, slowDiskThreshold, nil, func(info vfs.DiskSlowInfo) {
		logger.Warn("slow disk", "file", info.Path, "operation", info.OpType.String(), "duration", info.Duration)
	})

	files := pebbleFS{disk, stop, roomOf(disk, dir, bound.size.Load())}

	var c *chainStore
	err := stop.run(func() (err error) {
		defer recoverOpenError(dir, &err)

		db, err := pebble.Open(dir, pebbleOptions(files, mode, logger))
		if err != nil {
			return openError(dir, err)
		}

		c, err = openChainStore(pebbleDatabase{db, files, stop, bound, healthChecks}, dir)
		if err != nil || mode == modeReadOnly {
			return err
		}

		if err = c.deleteDetached(); err != nil {
			_ = c.Close() // the first error says more
		}
		return err
	})
	if failure := stop.err(); failure != nil {
		err = openError(dir, failure)
	}
	if err != nil {
		return nil, errors.Join(err, healthChecks.Close())
	}

	return c, nil
}

// recoverOpenError turns a panic of Pebble, which a corrupt database can cause, into an error.
func recoverOpenError(dir string, err *error) {
	switch r := recover().(type) {
	case nil:
	case error:
		*err = openError(dir, r)
	default:
		*err = openError(dir, fmt.Errorf("%v", r))
	}
}

// singleLineError limits the text of a Pebble error to one line. Some errors have several lines or
// quote a corrupt file.
type singleLineError struct{ error }

// maxErrorBytes limits the text of a Pebble error.
const maxErrorBytes = 400

func (e singleLineError) Error() string {
	first, _, _ := strings.Cut(e.error.Error(), "\n")
	return printable.Line(first, maxErrorBytes)
}

func (e singleLineError) Unwrap() error { return e.error }

// repairHint explains what to do about corrupt files.
const repairHint = "restore the files, or delete the data directory to resync from other nodes"

// withRepairHint formats a Pebble error for users. Corruption can be detected long after the start,
// by a read or a compaction.
func withRepairHint(err error) error {
	if pebble.IsCorruptionError(err) {
		return fmt.Errorf("corrupt file: %s (%w)", repairHint, singleLineError{err})
	}
	return singleLineError{err}
}

func openError(dir string, err error) error {
	var errno syscall.Errno
	switch {
	case errors.Is(err, pebble.ErrDBDoesNotExist):
		return fmt.Errorf("storage: the chain in %s is missing or incomplete: %s", dir, repairHint)
	case errors.As(err, &errno) && !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("storage: cannot open the chain in %s: %w", dir, singleLineError{err})
	}
	return fmt.Errorf("storage: the chain in %s is corrupt: %s (%w)", dir, repairHint, singleLineError{err})
}
