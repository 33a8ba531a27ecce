package state

import (
	"encoding/json"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/basics/clutter"
	"github.com/posnet/posnet/node/types"
)

// findUserEntry returns the first entry that posnet cannot have written before the marker file. In a directory without
// that file, it belongs to the user.
func findUserEntry(entries []fs.DirEntry) (name string, isFound bool) {
	for _, e := range entries {
		isLeftover := e.Name() == lockFile || e.Name() == markerFile+tempSuffix // the creation of the directory was interrupted
		if !isLeftover && !clutter.Is(e.Name()) {
			return e.Name(), true
		}
	}
	return "", false
}

// isForeign reports whether posnet never opens a path, which is relative to the network's directory.
func isForeign(path string) bool {
	parts := strings.Split(strings.ToLower(filepath.ToSlash(path)), "/") // macOS and Windows ignore the case
	name := strings.TrimSuffix(parts[len(parts)-1], tempSuffix)

	switch {
	case path == "." || slices.Contains([]string{preparingDir, deletingDir, installingDir, trashDir, CheckpointsDir}, parts[0]):
		return false
	case len(parts) == 1:
		own := append([]string{markerFile, lockFile, networkLog, ControlFile, startFile}, chainFiles...)
		return !slices.Contains(own, name) && types.CheckName(name) != nil
	case len(parts) == 2:
		return !slices.Contains(nodeFiles, name)
	}

	return clutter.Is(name)
}

// subdirectory is a directory in that of a network, with the name of a possible validator.
type subdirectory struct {
	name     string
	config   []byte // content of the config file
	keysErr  error  // of looking up the keys
	chainErr error  // of looking up the identity of the chain
}

// isValidator reports whether a reset deletes the files of a node from the directory.
func (s subdirectory) isValidator(members []string) bool {
	hasNodeFiles := s.keysErr == nil || s.chainErr == nil

	return hasNodeFiles && (slices.Contains(members, s.name) || !s.isCopy())
}

// isCopy reports whether the config is that of another validator, as in the user's alice-backup.
func (s subdirectory) isCopy() bool {
	var c struct{ Name string }

	return json.Unmarshal(s.config, &c) == nil && c.Name != "" && c.Name != s.name
}
