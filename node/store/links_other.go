//go:build !unix && !windows

package store

import "github.com/cockroachdb/pebble/v2/vfs"

func hasOtherLink(vfs.FS, string) bool { return false }
