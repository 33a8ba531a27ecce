// Package logs stores the output of validator processes in files of limited size, and
// extracts warnings and exit reasons from it. A Journal writes the log of the network itself, and keeps its notices.
package logs

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"

	"github.com/posnet/posnet/internal/localnet/state"
)

// MaxFileBytes is the size at which a log is rotated. It holds a few days of a busy node.
const MaxFileBytes = 8 << 20

// File is a log file with one backup, FILE.1. Both are limited in size. It is safe for
// concurrent use.
type File struct {
	path  string
	limit int64

	mu     sync.Mutex
	file   *os.File // nil if closed, or if it could not be opened after a rotation
	size   int64
	closed bool
}

// OpenFile opens or creates a log for appending. limit is in bytes.
func OpenFile(path string, limit int64) (*File, error) {
	f := &File{path: path, limit: limit}
	if err := f.open(); err != nil {
		return nil, fmt.Errorf("cannot open the log: %w", err)
	}
	return f, nil
}

func (f *File) open() error {
	file, err := os.OpenFile(f.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	info, err := file.Stat()
	if err != nil {
		return errors.Join(err, file.Close())
	}
	f.file, f.size = file, info.Size()
	return nil
}

func (f *File) Write(line []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return 0, fs.ErrClosed
	}
	if f.file == nil {
		if err := f.open(); err != nil {
			return 0, err
		}
	}
	if f.size > 0 && f.size+int64(len(line)) > f.limit {
		// Windows cannot rename a log while a viewer has it open. Until then, it may grow to twice its limit.
		if err := f.rotate(); err != nil && (f.file == nil || f.size+int64(len(line)) > 2*f.limit) {
			return 0, err
		}
	}
	n, err := f.file.Write(line)
	f.size += int64(n)
	return n, err
}

func (f *File) rotate() error {
	err := f.file.Close()
	f.file = nil
	return errors.Join(err, os.Rename(f.path, f.path+state.RotatedSuffix), f.open())
}

// Close implements io.Closer.
func (f *File) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	if f.file == nil {
		return nil
	}
	err := f.file.Close()
	f.file = nil
	return err
}
