package store

import (
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/node/internal/workcount"
)

// hostFS is the file system of the host. It counts the syncs, or omits them. The option NoSync of Pebble could not do
// the latter, because it leaves writes in the memory of the process.
type hostFS struct {
	vfs.FS
	omitsSyncs bool
}

// isDisposable reports whether a file system is that of OpenDisposable, or wraps it.
func isDisposable(disk vfs.FS) bool {
	for ; disk != nil; disk = disk.Unwrap() {
		if host, isHost := disk.(hostFS); isHost {
			return host.omitsSyncs
		}
	}
	return false
}

func (h hostFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return h.wrap(h.FS.Create(name, category))
}

func (h hostFS) OpenReadWrite(name string, category vfs.DiskWriteCategory, options ...vfs.OpenOption) (vfs.File, error) {
	return h.wrap(h.FS.OpenReadWrite(name, category, options...))
}

func (h hostFS) ReuseForWrite(from, to string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return h.wrap(h.FS.ReuseForWrite(from, to, category))
}

func (h hostFS) OpenDir(name string) (vfs.File, error) {
	dir, err := h.FS.OpenDir(name)

	return h.wrap(hostDir{dir}, err)
}

func (h hostFS) Unwrap() vfs.FS { return h.FS }

func (h hostFS) wrap(f vfs.File, err error) (vfs.File, error) {
	switch {
	case err != nil:
		return nil, err
	case h.omitsSyncs:
		return unsyncedFile{f}, nil
	}
	return syncedFile{f}, nil
}

type hostDir struct{ vfs.File }

func (d hostDir) Sync() error { return atomicfile.IgnoreUnsupported(d.File.Sync()) }

type syncedFile struct{ vfs.File }

func (f syncedFile) Sync() error {
	workcount.AddSync()
	return f.File.Sync()
}

func (f syncedFile) SyncData() error {
	workcount.AddSync()
	return f.File.SyncData()
}

type unsyncedFile struct{ vfs.File }

// Preallocate would only make syncs faster.
func (unsyncedFile) Preallocate(_, _ int64) error { return nil }

func (unsyncedFile) Sync() error                         { return nil }
func (unsyncedFile) SyncData() error                     { return nil }
func (unsyncedFile) SyncTo(int64) (isFull bool, _ error) { return false, nil }
