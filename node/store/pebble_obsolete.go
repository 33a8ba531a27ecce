package store

import (
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
)

// freeSpaceForRecovery deletes flushed logs and the tables of interrupted compactions if the volume is nearly full.
// Pebble does that only after it has written new files, and so could never open a database that has filled its volume.
func freeSpaceForRecovery(disk vfs.FS, dir string, logger *slog.Logger) error {
	if !lacksSpaceForRecovery(volumeOf(disk, dir)) {
		return nil
	}

	live, err := liveFiles(disk, dir, logger)
	if err != nil {
		return err
	}

	if err := removeOtherFiles(disk, dir, live); err != nil {
		return openError(dir, err)
	}
	return nil
}

// liveFiles returns the names of the tables in the manifest, and of the logs that Pebble replays.
func liveFiles(disk vfs.FS, dir string, logger *slog.Logger) ([]string, error) {
	recorder := &openRecorder{FS: disk}
	c, err := openPebble(recorder, dir, modeReadOnly, &sizeBound{}, newFailStop(), logger)
	if err != nil {
		return nil, err
	}

	db, _ := c.db.(pebbleDatabase)
	levels, err := db.SSTables()
	if err := errors.Join(err, c.Close()); err != nil {
		return nil, openError(dir, err)
	}

	names := recorder.names
	for _, table := range slices.Concat(levels...) {
		names = append(names, table.BackingSSTNum.String()+".sst")
	}
	return names, nil
}

func removeOtherFiles(disk vfs.FS, dir string, live []string) error {
	// After a crash, the entries that make files obsolete may be in the page cache only.
	for _, name := range live {
		if !strings.HasPrefix(name, "MANIFEST-") {
			continue
		}
		if err := syncFile(disk, disk.PathJoin(dir, name)); err != nil {
			return err
		}
	}
	if err := atomicfile.SyncDir(disk, dir); err != nil {
		return err
	}

	names, err := disk.List(dir)
	for _, name := range names {
		if isObsolete(name, live) {
			err = errors.Join(err, disk.Remove(disk.PathJoin(dir, name)))
		}
	}
	return err
}

func syncFile(disk vfs.FS, path string) error {
	f, err := disk.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}

	return errors.Join(f.Sync(), f.Close())
}

// openRecorder lists the files that are opened for reading.
type openRecorder struct {
	vfs.FS

	mu    sync.Mutex
	names []string
}

func (r *openRecorder) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	r.mu.Lock()
	r.names = append(r.names, r.PathBase(name))
	r.mu.Unlock()

	return r.FS.Open(name, options...)
}
