// Package atomicfile replaces files so that they have the old or the new content after a crash, on
// Unix and on Windows.
package atomicfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TempSuffix is the suffix of the new version of a file before it is renamed.
const TempSuffix = ".tmp"

const (
	// busyTimeout is how long another process may keep a file open before a change fails. A node
	// that reads its configuration, or a virus scanner, needs milliseconds.
	busyTimeout = 2 * time.Second
	retryDelay  = 10 * time.Millisecond

	// errSharingViolation is ERROR_SHARING_VIOLATION of Windows. On Unix the number means EPIPE,
	// which neither rename nor unlink returns.
	errSharingViolation = syscall.Errno(32)
)

// Write creates or replaces a file. The file is on disk when Write returns. Only one process may
// write a path at a time.
func Write(path string, data []byte, mode fs.FileMode) error { return write(path, data, mode, true) }

// WriteUnsynced is like Write for a file that must survive the kill of the process, but no power failure.
func WriteUnsynced(path string, data []byte, mode fs.FileMode) error {
	return write(path, data, mode, false)
}

func write(path string, data []byte, mode fs.FileMode, syncs bool) error {
	temp := path + TempSuffix

	err := create(temp, data, mode, syncs)
	if err == nil {
		err = Rename(vfs.Default, temp, path)
	}
	if err == nil && syncs {
		err = SyncDir(vfs.Default, filepath.Dir(path))
	}
	if err != nil {
		return fmt.Errorf("cannot write %s: %w", path, err)
	}

	return nil
}

func create(path string, data []byte, mode fs.FileMode, syncs bool) error {
	// A leftover would keep its mode.
	if err := Remove(vfs.Default, path); err != nil {
		return err
	}

	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode)
	if err != nil {
		return err
	}

	if _, err = f.Write(data); err == nil && syncs {
		err = f.Sync()
	}

	return errors.Join(err, f.Close())
}

// Rename renames a file that the caller has closed. It waits for readers of both paths on Windows.
func Rename(disk vfs.FS, from, to string) error {
	return retryWhileOpen(func() error { return disk.Rename(from, to) })
}

// Remove deletes a file if it exists. It waits for readers on Windows.
func Remove(disk vfs.FS, path string) error {
	err := retryWhileOpen(func() error { return disk.Remove(path) })
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	return err
}

// retryWhileOpen repeats a change that Windows refuses for open files. It reports a sharing violation
// for the file itself, and denies access to the target of a rename.
func retryWhileOpen(change func() error) error {
	deadline := time.Now().Add(busyTimeout)

	for {
		err := change()

		mayBeOpen := errors.Is(err, errSharingViolation) || errors.Is(err, fs.ErrPermission)
		if !mayBeOpen || time.Now().After(deadline) {
			return err
		}

		time.Sleep(retryDelay)
	}
}

// SyncDir makes the entries of a directory durable. Windows cannot sync directories, and
// vfs.Default skips the call there.
func SyncDir(disk vfs.FS, dir string) error {
	d, err := disk.OpenDir(dir)
	if err != nil {
		return err
	}

	return errors.Join(IgnoreUnsupported(d.Sync()), d.Close())
}

// IgnoreUnsupported takes the result of a directory's sync. It returns nil if the file system cannot sync directories, such
// as the shared directory of a virtual machine. Any other failure can lose an entry, and remains.
func IgnoreUnsupported(err error) error {
	if errors.Is(err, syscall.EINVAL) || errors.Is(err, syscall.ENOTSUP) {
		return nil
	}

	return err
}
