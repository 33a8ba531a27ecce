package supervisor

import (
	"bytes"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/node/config/faultfile"
)

// faultFiles keeps the same fault file in the directories of all nodes that run. It is safe for concurrent use.
type faultFiles struct {
	mu        sync.Mutex
	dirs      []string
	content   []byte // nil: there is no file
	hasFailed bool   // some directories may have an earlier content
}

// set returns when all nodes have the content.
func (f *faultFiles) set(content []byte) (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if bytes.Equal(content, f.content) && !f.hasFailed {
		return nil
	}

	for _, dir := range f.dirs {
		err = errors.Join(err, writeFaultFile(dir, content))
	}
	f.content = content
	f.hasFailed = err != nil

	return err
}

// add must precede the start of a node. It also deletes a file that a crash has left.
func (f *faultFiles) add(dir string) error {
	f.mu.Lock()
	defer f.mu.Unlock()

	f.dirs = append(f.dirs, dir)

	return writeFaultFile(dir, f.content)
}

// remove must follow the exit of a node.
func (f *faultFiles) remove(dir string) {
	f.mu.Lock()
	defer f.mu.Unlock()

	f.dirs = slices.DeleteFunc(f.dirs, func(other string) bool { return other == dir })
	if f.content != nil {
		_ = writeFaultFile(dir, nil) // add tries again
	}
}

func writeFaultFile(dir string, content []byte) error {
	path := filepath.Join(dir, faultfile.Name)
	if content == nil {
		return atomicfile.Remove(vfs.Default, path)
	}

	if err := atomicfile.Write(path, content, 0o644); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil // a node without its directory cannot restart
}
