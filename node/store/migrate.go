package store

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
)

const (
	// oldestFormat is the oldest disk format that a release wrote. It differs from format 5 only in the
	// double-sign state, so that readers of the chain need no migration.
	oldestFormat = 4

	signLogFile = "sign.log"

	// maxSignLogBytes is the largest sign log that format 4 allows. Most have less than 5 MiB.
	maxSignLogBytes = 1 << 30
)

// migrate converts a locked data directory to formatVersion and updates s.
//
// Replacing the identity file commits the migration. Before that, the files of the old format are
// unchanged, and another attempt overwrites the new ones. After it, only their deletion remains.
func migrate(disk vfs.FS, dir string, s *dirIdentity, logger *slog.Logger) error {
	if s.Format == oldestFormat {
		if s.Ready { // otherwise the validator has never run
			if err := convertSignLog(disk, dir, s.Identity, logger); err != nil {
				return err
			}
		}

		s.Format = formatVersion
		if err := writeIdentity(disk, dir, *s); err != nil {
			return err
		}
		logger.Info("data directory migrated", "directory", dir, "from", oldestFormat, "to", formatVersion)
	}

	return removeSignLog(disk, dir)
}

func convertSignLog(disk vfs.FS, dir string, id Identity, logger *slog.Logger) error {
	path := filepath.Join(dir, signLogFile)

	log, err := readSignLog(disk, path, id)
	if err != nil {
		return fmt.Errorf("storage: cannot migrate the double-sign state %s: %w: %s", path, err, repairHint)
	}

	state, err := openFileSignState(disk, filepath.Join(dir, signDir), id, true, logger)
	if err != nil {
		return err
	}

	state.uncertain = log.torn || !log.used
	for value, data := range log.values() {
		if err := state.write(SignValue(value), data); err != nil {
			err = fmt.Errorf("storage: cannot write the double-sign state in %s: %w", state.dir, err)
			return errors.Join(err, state.Close())
		}
	}

	return state.Close()
}

func readSignLog(disk vfs.FS, path string, id Identity) (*signLog, error) {
	f, err := disk.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()

	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	if info.Size() > maxSignLogBytes {
		return nil, fmt.Errorf("it has %d bytes, and the limit is %d", info.Size(), maxSignLogBytes)
	}

	file := make([]byte, info.Size())
	if _, err := io.ReadFull(f, file); err != nil {
		return nil, err
	}

	return parseSignLog(file, id)
}

func removeSignLog(disk vfs.FS, dir string) error {
	path := filepath.Join(dir, signLogFile)
	if _, err := disk.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	// A killed process may have replaced the identity file without syncing the directory.
	err := atomicfile.SyncDir(disk, dir)
	if err == nil {
		err = atomicfile.Remove(disk, path)
	}
	if err != nil {
		return fmt.Errorf("storage: cannot delete %s after its migration: %w", path, err)
	}

	return nil
}
