//go:build !failpoints

package failpoint

import "github.com/cockroachdb/pebble/v2/vfs"

// Hit does nothing.
func Hit(Point) {}

// FileSystem returns fs unchanged.
func FileSystem(fs vfs.FS) vfs.FS { return fs }
