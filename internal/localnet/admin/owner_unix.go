//go:build unix

package admin

import (
	"os"
	"syscall"
)

func belongsToOtherUser(path string) bool {
	info, err := os.Lstat(path)
	if err != nil {
		return false
	}

	stat, ok := info.Sys().(*syscall.Stat_t)

	return ok && int(stat.Uid) != os.Geteuid()
}
