package state

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/basics/clutter"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/types/jsonfile"
)

const markerText = "posnet up keeps a network in this directory, and deletes it with --reset.\n"

func writeMarker(path string) error {
	if hasMarker(path) {
		return nil
	}
	return replaceFile(filepath.Join(path, markerFile), []byte(markerText), 0o644)
}

func hasMarker(path string) bool {
	text, err := os.ReadFile(filepath.Join(path, markerFile))
	return err == nil && string(text) == markerText
}

// checkOwned returns an error if a directory has files but no marker file: it belongs to the
// user or to another program.
func checkOwned(path string) error {
	entries, err := os.ReadDir(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot read directory %s: %w", path, err)
	}
	for _, e := range entries {
		switch e.Name() {
		case lockFile, markerFile + tempSuffix: // the creation of the directory was interrupted
		default:
			if !hasMarker(path) && !clutter.Is(e.Name()) {
				return fmt.Errorf("%s is not a network directory of posnet: it contains %s and no valid %s; set --dir to another directory",
					path, e.Name(), markerFile)
			}
		}
	}
	return nil
}

// checkFileTypes returns an error if a path that posnet uses is neither a file nor a directory. The
// directory can come with a manifest, such as in a repository. Through a symbolic link in it, posnet
// would overwrite other files of the user.
func checkFileTypes(path string) error {
	return filepath.WalkDir(path, func(name string, e fs.DirEntry, err error) error {
		relative, _ := filepath.Rel(path, name) // name is below path
		switch foreign := isForeign(relative); {
		case foreign && e.IsDir():
			return fs.SkipDir
		case foreign:
			return nil
		case errors.Is(err, fs.ErrNotExist): // a running network has deleted it
			return nil
		case err != nil:
			return fmt.Errorf("cannot read directory %s: %w", path, err)
		case !e.IsDir() && !e.Type().IsRegular():
			return fmt.Errorf("%s is neither a file nor a directory: delete it, or set --dir to another directory", name)
		}
		return nil
	})
}

// isForeign reports whether posnet never opens a path, which is relative to the network's directory.
func isForeign(path string) bool {
	parts := strings.Split(strings.ToLower(filepath.ToSlash(path)), "/") // macOS and Windows ignore the case
	name := strings.TrimSuffix(parts[len(parts)-1], tempSuffix)

	switch {
	case path == "." || slices.Contains([]string{preparingDir, deletingDir, installingDir, trashDir}, parts[0]):
		return false
	case len(parts) == 1:
		own := append([]string{markerFile, lockFile, networkLog, ControlFile}, chainFiles...)
		return !slices.Contains(own, name) && types.CheckName(name) != nil
	case len(parts) == 2:
		return !slices.Contains(nodeFiles, name)
	}

	return clutter.Is(name)
}

// isCopy reports whether a directory is the user's copy of that of a validator, such as alice-backup.
func (d *NetworkDir) isCopy(name string) bool {
	if members, _ := d.Members(); slices.Contains(members, name) {
		return false
	}

	var c struct{ Name string }
	data, err := jsonfile.Read(d.join(name, configFile), maxFileBytes)

	return err == nil && json.Unmarshal(data, &c) == nil && c.Name != "" && c.Name != name
}

// isValidator reports whether a directory has the keys or the chain of a validator.
func (d *NetworkDir) isValidator(name string) bool {
	if types.CheckName(name) != nil || d.isCopy(name) {
		return false
	}

	for _, file := range []string{keysFile, filepath.Join(dataDir, store.IdentityFile)} {
		if _, err := os.Stat(filepath.Join(d.path, name, file)); err == nil {
			return true
		}
	}
	return false
}
