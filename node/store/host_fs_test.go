package store

import (
	"errors"
	"log/slog"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestHostFSSyncsUnlessDisposable(t *testing.T) {
	for _, sync := range []func(vfs.File) error{vfs.File.Sync, vfs.File.SyncData} {
		for _, omitsSyncs := range []bool{false, true} {
			memory := vfs.NewCrashableMem()
			disk := hostFS{FS: memory, omitsSyncs: omitsSyncs}

			dir, dirErr := disk.OpenDir("/")
			file, err := disk.Create("/vote", vfs.WriteCategoryUnspecified)
			if err := errors.Join(dirErr, err); err != nil {
				t.Fatal(err)
			}
			_, err = file.Write([]byte("yes"))
			if err := errors.Join(err, sync(file), dir.Sync()); err != nil {
				t.Fatal(err)
			}

			info, err := memory.CrashClone(vfs.CrashCloneCfg{}).Stat("/vote")
			if survives := err == nil && info.Size() == 3; survives == omitsSyncs {
				t.Errorf("omitsSyncs is %t, and the file survives a power failure: %t", omitsSyncs, survives)
			}
		}
	}
}

// refusingFS fails each sync of a directory, or each one of a file.
type refusingFS struct {
	vfs.FS
	ofDirs, ofFiles error
}

type refusingFile struct {
	vfs.File
	err error
}

func (f refusingFile) Sync() error     { return f.err }
func (f refusingFile) SyncData() error { return f.err }

func (r refusingFS) OpenDir(name string) (vfs.File, error) {
	dir, err := r.FS.OpenDir(name)
	return refusingFile{dir, r.ofDirs}, err
}

func (r refusingFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := r.FS.Create(name, category)
	return refusingFile{file, r.ofFiles}, err
}

func TestOnlyUnsupportedSyncsOfDirectoriesAreIgnored(t *testing.T) {
	for _, tt := range []struct {
		disk  refusingFS
		opens bool
	}{
		{refusingFS{ofDirs: syscall.EINVAL}, true},
		{refusingFS{ofDirs: syscall.ENOTSUP}, true},
		{refusingFS{ofDirs: syscall.EIO}, false},
		{refusingFS{ofDirs: syscall.ENOSPC}, false},
		{refusingFS{ofFiles: syscall.EINVAL}, false},
	} {
		tt.disk.FS = vfs.NewMem()

		data, err := OpenFS(hostFS{FS: tt.disk}, "/data", Identity{}, slog.New(slog.DiscardHandler))
		if err == nil {
			err = data.Close()
		}
		if (err == nil) != tt.opens {
			t.Errorf("syncs of directories fail with %v, and those of files with %v: got %v", tt.disk.ofDirs, tt.disk.ofFiles, err)
		}
	}
}
