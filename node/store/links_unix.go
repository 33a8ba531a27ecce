//go:build unix

package store

import (
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// hasOtherLink reports whether a file is known to have a second hard link.
func hasOtherLink(disk vfs.FS, name string) bool {
	info, err := disk.Stat(name)
	if err != nil {
		return false // a compaction can have deleted it
	}

	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && stat.Nlink > 1
}
