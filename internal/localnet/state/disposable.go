package state

import (
	"github.com/cockroachdb/pebble/v2/vfs"
)

// OmitSyncs is for a network that is deleted with its test. From now on, changes of the directory survive the kill of the
// process, but no power failure.
func (d *NetworkDir) OmitSyncs() { d.disk = unsyncedDisk{d.disk} }

// Syncs reports whether changes must survive a power failure.
func (d *NetworkDir) Syncs() bool {
	_, omitsSyncs := d.disk.(unsyncedDisk)

	return !omitsSyncs
}

type unsyncedDisk struct{ vfs.FS }

func (u unsyncedDisk) OpenDir(name string) (vfs.File, error) {
	dir, err := u.FS.OpenDir(name)
	if err != nil {
		return nil, err
	}
	return unsyncedDir{dir}, nil
}

type unsyncedDir struct{ vfs.File }

func (unsyncedDir) Sync() error { return nil }
