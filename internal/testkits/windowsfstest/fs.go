// Package windowsfstest enforces the rules of Windows for open files on any system.
package windowsfstest

import (
	"io"
	"io/fs"
	"path/filepath"
	"strings"
	"sync"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// errSharingViolation is ERROR_SHARING_VIOLATION.
const errSharingViolation = syscall.Errno(32)

// New returns a file system on which an open file, or a directory with one, cannot be renamed,
// replaced or deleted. An open file cannot be locked, and a locked one cannot be opened.
func New(disk vfs.FS) vfs.FS { return &fileSystem{FS: disk} }

type fileSystem struct {
	vfs.FS
	handles sync.Map // set of *handle
}

type handle struct {
	vfs.File // nil for a lock
	disk     *fileSystem
	path     string
	closer   io.Closer
}

func (h *handle) Close() error {
	h.disk.handles.Delete(h)
	return h.closer.Close()
}

// find returns a handle of the path or of a file below it, or nil.
func (w *fileSystem) find(path string) *handle {
	path = filepath.Clean(path)

	for key := range w.handles.Range {
		if h := key.(*handle); h.path == path || strings.HasPrefix(h.path, path+string(filepath.Separator)) {
			return h
		}
	}

	return nil
}

func (w *fileSystem) track(path string, f vfs.File, closer io.Closer) *handle {
	h := &handle{File: f, disk: w, path: filepath.Clean(path), closer: closer}
	w.handles.Store(h, nil)

	return h
}

func (w *fileSystem) open(path string, open func() (vfs.File, error)) (vfs.File, error) {
	if h := w.find(path); h != nil && h.File == nil && h.path == filepath.Clean(path) {
		return nil, &fs.PathError{Op: "open", Path: path, Err: errSharingViolation}
	}

	f, err := open()
	if err != nil {
		return nil, err
	}

	return w.track(path, f, f), nil
}

func (w *fileSystem) Create(path string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if w.find(path) != nil { // Create deletes an existing file
		return nil, &fs.PathError{Op: "remove", Path: path, Err: errSharingViolation}
	}

	return w.open(path, func() (vfs.File, error) { return w.FS.Create(path, c) })
}

func (w *fileSystem) Open(path string, o ...vfs.OpenOption) (vfs.File, error) {
	return w.open(path, func() (vfs.File, error) { return w.FS.Open(path, o...) })
}

func (w *fileSystem) OpenReadWrite(path string, c vfs.DiskWriteCategory, o ...vfs.OpenOption) (vfs.File, error) {
	return w.open(path, func() (vfs.File, error) { return w.FS.OpenReadWrite(path, c, o...) })
}

func (w *fileSystem) OpenDir(path string) (vfs.File, error) {
	return w.open(path, func() (vfs.File, error) { return w.FS.OpenDir(path) })
}

func (w *fileSystem) ReuseForWrite(from, to string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if err := w.checkRename(from, to); err != nil {
		return nil, err
	}

	return w.open(to, func() (vfs.File, error) { return w.FS.ReuseForWrite(from, to, c) })
}

func (w *fileSystem) checkRename(from, to string) error {
	switch {
	case w.find(from) != nil:
		return &fs.PathError{Op: "rename", Path: from, Err: errSharingViolation}
	case w.find(to) != nil:
		return &fs.PathError{Op: "rename", Path: to, Err: fs.ErrPermission}
	}

	return nil
}

func (w *fileSystem) Rename(from, to string) error {
	if err := w.checkRename(from, to); err != nil {
		return err
	}

	return w.FS.Rename(from, to)
}

func (w *fileSystem) Remove(path string) error {
	if w.find(path) != nil {
		return &fs.PathError{Op: "remove", Path: path, Err: errSharingViolation}
	}

	return w.FS.Remove(path)
}

func (w *fileSystem) RemoveAll(path string) error {
	if w.find(path) != nil {
		return &fs.PathError{Op: "remove", Path: path, Err: errSharingViolation}
	}

	return w.FS.RemoveAll(path)
}

func (w *fileSystem) Lock(path string) (io.Closer, error) {
	if w.find(path) != nil {
		return nil, errSharingViolation
	}

	lock, err := w.FS.Lock(path)
	if err != nil {
		return nil, err
	}

	return w.track(path, nil, lock), nil
}
