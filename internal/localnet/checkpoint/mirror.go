package checkpoint

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
)

// link is a variable for the test of a file system without hard links.
var link = os.Link

// listFiles returns the sizes of the files at and below some paths in a directory. All paths are relative, with slashes.
// It leaves out the lock files of nodes, which Windows would refuse to read.
func listFiles(dir string, paths ...string) (map[string]int64, error) {
	files := map[string]int64{}
	add := func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || e.Name() == "LOCK" {
			return err
		}

		info, err := e.Info()
		if err == nil {
			files[name] = info.Size()
		}
		return err
	}

	for _, root := range paths {
		if err := fs.WalkDir(os.DirFS(dir), root, add); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// isTable reports whether a file is a table of a database. Tables have nearly all of a long chain. They are written once,
// from front to back, so copies can share them, and their size stands for their content.
func isTable(name string) bool { return path.Ext(name) == ".sst" }

// mirror gives a directory exactly the listed files of another one, and reports whether it had them already.
func mirror(from, to string, files map[string]int64) (wasEqual bool, err error) {
	// Unlike os.Open, a root lets a node on Windows rename and delete the files that are being read.
	source, err := os.OpenRoot(from)
	if err != nil {
		return false, err
	}
	defer source.Close()

	copies, err := listFiles(to, ".")
	if err != nil {
		return false, err
	}

	wasEqual = true
	for name, copiedSize := range copies {
		size, isListed := files[name]
		if isListed && size == copiedSize && (isTable(name) || hasSameContent(source, to, name)) {
			continue
		}

		wasEqual = false
		delete(copies, name)
		if err := os.Remove(filepath.Join(to, name)); err != nil { // to overwrite a link would change the original
			return false, err
		}
	}

	for name := range files {
		if _, isCopied := copies[name]; isCopied {
			continue
		}

		wasEqual = false
		if err := copyFile(source, to, name); err != nil {
			return false, err
		}
	}

	return wasEqual, nil
}

// hasSameContent reads both files, because nodes overwrite some in place, faster than a modification time changes.
func hasSameContent(source *os.Root, to, name string) bool {
	original, originalErr := source.ReadFile(name)
	copied, copiedErr := os.ReadFile(filepath.Join(to, name))

	return originalErr == nil && copiedErr == nil && bytes.Equal(original, copied)
}

func copyFile(source *os.Root, to, name string) error {
	target := filepath.Join(to, name)
	if err := os.MkdirAll(filepath.Dir(target), 0o700); err != nil {
		return err
	}
	if isTable(name) && link(filepath.Join(source.Name(), name), target) == nil {
		return nil
	}

	in, err := source.Open(name)
	if err != nil {
		return err
	}
	defer in.Close()

	out, err := os.OpenFile(target, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = out.ReadFrom(in)

	return errors.Join(err, out.Close())
}

// syncTree makes a directory and all that it contains survive a power failure.
func syncTree(dir string) error {
	return filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if e.IsDir() {
			return atomicfile.SyncDir(vfs.Default, name)
		}

		f, err := os.OpenFile(name, os.O_WRONLY, 0) // Windows syncs no file that is only read
		if err != nil {
			return err
		}
		return errors.Join(f.Sync(), f.Close())
	})
}
