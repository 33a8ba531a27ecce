package state

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

const markerText = "posnet up keeps a network in this directory, and deletes it with --reset.\n"

func writeMarker(path string) error {
	if hasMarker(path) {
		return nil
	}
	return atomicfile.Write(filepath.Join(path, markerFile), []byte(markerText), 0o644)
}

func hasMarker(path string) bool {
	text, err := jsonfile.Read(filepath.Join(path, markerFile), len(markerText))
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

	if name, isFound := findUserEntry(entries); isFound && !hasMarker(path) {
		return fmt.Errorf("%s is not a network directory of posnet: it contains %s and no valid %s; set --dir to another directory",
			path, name, markerFile)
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

// isValidator reports whether a directory has the keys or the chain of a validator.
func (d *NetworkDir) isValidator(name string) bool {
	if types.CheckName(name) != nil { // checkFileTypes has skipped it, so its files must not be opened
		return false
	}

	s := subdirectory{name: name}
	s.config, _ = jsonfile.Read(d.join(name, configFile), maxFileBytes) // without it, the directory is no copy
	_, s.keysErr = os.Stat(d.join(name, keysFile))
	_, s.chainErr = os.Stat(d.join(name, dataDir, store.IdentityFile))
	members, _ := d.Members() // a reset must also delete a corrupt network

	return s.isValidator(members)
}
