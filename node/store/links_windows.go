package store

import (
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// hasOtherLink reports whether a file is known to have a second hard link. It opens the file without access rights, so
// that Pebble can delete it meanwhile.
func hasOtherLink(_ vfs.FS, name string) bool {
	const shareAll = syscall.FILE_SHARE_READ | syscall.FILE_SHARE_WRITE | syscall.FILE_SHARE_DELETE

	path, err := syscall.UTF16PtrFromString(name)
	if err != nil {
		return false
	}
	file, err := syscall.CreateFile(path, 0, shareAll, nil, syscall.OPEN_EXISTING, 0, 0)
	if err != nil {
		return false // a compaction can have deleted it
	}
	defer func() { _ = syscall.CloseHandle(file) }() // nothing was written

	var info syscall.ByHandleFileInformation
	return syscall.GetFileInformationByHandle(file, &info) == nil && info.NumberOfLinks > 1
}
