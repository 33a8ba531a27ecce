package store

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// ReadOnlyData is a data directory opened for reading. Writes to its store fail.
type ReadOnlyData struct {
	Store
	Identity Identity // owner of the directory

	lock io.Closer
}

// Close closes the store and unlocks the directory.
func (k *ReadOnlyData) Close() error { return errors.Join(k.Store.Close(), k.lock.Close()) }

// OpenReadOnly opens the data directory of any validator for reading. It works on a read-only file
// system. It fails if a node uses the directory, and prevents nodes from using it until Close.
// Several processes can read at the same time. A process must not open the directory of its own
// node.
func OpenReadOnly(dir string, logger *slog.Logger) (*ReadOnlyData, error) {
	if logger == nil {
		logger = slog.New(slog.DiscardHandler)
	}
	s, err := readIdentity(vfs.Default, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("storage: %s is not a posnet data directory: it has no file %s (%w)", dir, IdentityFile, err)
	}
	if err != nil {
		return nil, err
	}
	if err := s.check(dir, s.Identity); err != nil {
		return nil, err
	}
	lock, err := lockShared(filepath.Join(dir, lockFile))
	if err != nil {
		return nil, fmt.Errorf("storage: the data directory %s is in use by a running node: stop it, or use its client API (%w)", dir, err)
	}
	c, err := openPebble(vfs.Default, filepath.Join(dir, chainDir), modeReadOnly, &sizeBound{}, newFailStop(), logger)
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return &ReadOnlyData{Store: c, Identity: s.Identity, lock: lock}, nil
}
