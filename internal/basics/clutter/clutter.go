// Package clutter recognizes the files that operating systems, file managers and editors leave in
// directories. Such a file does not mean that a directory belongs to another program.
package clutter

import (
	"path"
	"slices"
	"strings"
)

// patterns are in lower case, because Windows and macOS ignore the case of names.
var patterns = []string{
	// macOS
	".ds_store", "._*", ".localized", ".fseventsd", ".spotlight-v100", ".temporaryitems", ".trashes", "icon\r",
	// Windows
	"thumbs.db", "desktop.ini", "$recycle.bin", "system volume information",
	// Linux and network file systems
	"lost+found", ".directory", ".trash-*", ".nfs*", ".snapshot",
	// editors
	"*~", ".*.sw?", ".#*", "#*#", "*.bak", "*.orig",
	// placeholders of empty directories
	".gitignore", ".gitkeep", ".keep",
}

// Is reports whether a file or directory with this base name is clutter.
func Is(name string) bool {
	name = strings.ToLower(name)

	return slices.ContainsFunc(patterns, func(pattern string) bool {
		matched, err := path.Match(pattern, name)
		return err == nil && matched
	})
}
