package store

import (
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/node/store/diskspace"
)

// pebbleFS is the file system of a database. A failed write halts the database before Pebble sees the
// error, because Pebble would panic in a goroutine of its own or retry forever.
type pebbleFS struct {
	vfs.FS
	stop *failStop
	room uint64 // see roomOf
}

const (
	// compactionCategory is Pebble's name for the files that compactions write.
	compactionCategory vfs.DiskWriteCategory = "pebble-compaction"
	// compactionRetryDelay is how long a compaction waits for pruning before it gives up. Pebble retries at once.
	compactionRetryDelay = 500 * time.Millisecond
	// expansionDivisor hides free space from Pebble, which would expand a compaction to half of it.
	expansionDivisor = 8
)

func (p pebbleFS) GetDiskUsage(dir string) (vfs.DiskUsage, error) {
	usage, err := p.FS.GetDiskUsage(dir)
	usage.AvailBytes /= expansionDivisor

	return usage, err
}

// awaitCompactionSpace reports whether a compaction may write another file.
func (p pebbleFS) awaitCompactionSpace(dir string) bool {
	hasSpace := func() bool {
		v := volumeOf(p.FS, dir)
		return v.Size == 0 || v.Free >= diskspace.CompactionUnits*diskspace.Unit(p.room)
	}
	if hasSpace() {
		return true
	}

	time.Sleep(compactionRetryDelay)
	return hasSpace()
}

// haltOn does not return if err is not nil.
func (p pebbleFS) haltOn(err error) {
	if err != nil {
		p.stop.halt(err)
	}
}

// Lock does nothing. The data directory is already locked, and a database that cannot be opened
// must not keep a lock.
func (pebbleFS) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }

// markerName matches the names of Pebble's marker files, such as marker.manifest.000002.MANIFEST-000005.
var markerName = regexp.MustCompile(`^marker\.[a-z-]+\.\d+\.[A-Z-]*\d+$`)

// List hides copies of marker files, such as backups of editors. Pebble ignores other foreign files, but
// would follow or delete these.
func (p pebbleFS) List(dir string) ([]string, error) {
	names, err := p.FS.List(dir)

	return slices.DeleteFunc(names, func(name string) bool {
		return strings.HasPrefix(name, "marker.") && !markerName.MatchString(name)
	}), err
}

// Create syncs the directory after creating a new manifest, before Pebble writes the marker that refers
// to it. Pebble syncs both directory entries at once, and some file systems can then lose only the first
// one in a power failure.
func (p pebbleFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if category == compactionCategory && !p.awaitCompactionSpace(p.PathDir(name)) {
		return nil, pebble.ErrCancelledCompaction // Pebble deletes its files
	}

	f, err := p.FS.Create(name, category)
	if err == nil && strings.HasPrefix(p.PathBase(name), "MANIFEST-") {
		if err = atomicfile.SyncDir(p.FS, p.PathDir(name)); err != nil {
			err = errors.Join(err, f.Close())
		}
	}
	p.haltOn(err)

	return pebbleFile{f, p}, nil
}

func (p pebbleFS) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := p.FS.ReuseForWrite(from, to, category)
	p.haltOn(err)

	return pebbleFile{f, p}, nil
}

func (p pebbleFS) Rename(from, to string) error {
	p.haltOn(atomicfile.Rename(p.FS, from, to))
	return nil
}

func (p pebbleFS) OpenDir(name string) (vfs.File, error) {
	f, err := p.FS.OpenDir(name)
	if err != nil {
		return nil, err
	}

	return pebbleFile{f, p}, nil
}

// pebbleFile is a file or directory that Pebble writes.
type pebbleFile struct {
	vfs.File
	disk pebbleFS
}

func (f pebbleFile) Write(data []byte) (int, error) {
	n, err := f.File.Write(data)
	f.disk.haltOn(err)

	return n, nil
}

func (f pebbleFile) Sync() error {
	f.disk.haltOn(f.File.Sync())
	return nil
}

func (f pebbleFile) SyncData() error {
	f.disk.haltOn(f.File.SyncData())
	return nil
}

func (f pebbleFile) SyncTo(length int64) (bool, error) {
	full, err := f.File.SyncTo(length)
	f.disk.haltOn(err)

	return full, nil
}

func (f pebbleFile) Close() error {
	f.disk.haltOn(f.File.Close())
	return nil
}
