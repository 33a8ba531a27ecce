package manifest

import (
	"fmt"
	"strings"
	"sync"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/document"
)

// Input is what files contain for running one network.
type Input struct {
	Network   *v1alpha1.PosNetwork
	Source    string // the file of the network
	Snapshots Snapshots
	Notices   []string // a line for each file and object that is not used; show them to the user
}

// File stands for the files of one network, which can change. Standard input and pipes never change.
// It is safe for concurrent use.
type File struct {
	files       *document.Files
	networkOnly bool // other objects are an error

	mu       sync.Mutex
	reported string // version of the files at the last result of opening or reloading
	polled   string // version of the files at the last poll
}

// OpenInput is like LoadObjects for files with one network, and returns them for later changes.
func OpenInput(paths []string) (*File, *Input, error) { return open(paths, false) }

// Open is like Load, and returns the file for later changes.
func Open(path string) (*File, *v1alpha1.PosNetwork, error) {
	f, in, err := open([]string{path}, true)
	if err != nil {
		return f, nil, err
	}
	return f, in.Network, nil
}

func open(paths []string, networkOnly bool) (*File, *Input, error) {
	files, err := document.Open(paths)
	if err != nil {
		return nil, nil, fmt.Errorf("manifest: %w", err)
	}

	version := files.Version()
	f := &File{files: files, networkOnly: networkOnly, reported: version, polled: version}
	in, err := f.Read()
	return f, in, err
}

// Read returns the content of the files as they are now.
func (f *File) Read() (*Input, error) {
	o, err := readObjects(f.files)
	if err != nil {
		return nil, err
	}

	if f.networkOnly {
		_, err = o.onlyNetwork()
	} else if err = o.checkOneNetwork(); err == nil {
		o.addAdjacentSnapshots()
	}
	if err != nil {
		return nil, err
	}

	n := o.Networks[0]
	return &Input{Network: n, Source: o.Source(n), Snapshots: o.Snapshots, Notices: o.Unused(n)}, nil
}

func (o *Objects) checkOneNetwork() error {
	var found []string
	for _, e := range o.entries {
		if e.kind == v1alpha1.Kind {
			found = append(found, fmt.Sprintf("%s (%s)", e.name, e.place()))
		}
	}

	switch len(found) {
	case 0:
		return o.errorf("found no network: %s", strings.Join(append(o.Unused(), networkHint), "; "))
	case 1:
		return nil
	}
	return o.errorf("found %d networks, and must have one: %s", len(found), strings.Join(found, ", "))
}

// ReloadInput reads the files again. It returns nil if the content has not changed since its last result.
// An error is returned only once as long as the content does not change. A new content must be the
// same in two consecutive calls: programs write files in several steps. The first part of a manifest
// can be a valid manifest.
func (f *File) ReloadInput() (*Input, error) {
	f.mu.Lock()
	defer f.mu.Unlock()

	previous := f.polled
	f.polled = f.files.Version()
	if f.polled != previous || f.polled == f.reported {
		return nil, nil
	}

	in, err := f.Read()
	if f.files.Version() != f.polled { // the next write has begun
		return nil, nil
	}
	f.reported = f.polled
	return in, err
}

// Reload is like ReloadInput, and returns only the network.
func (f *File) Reload() (*v1alpha1.PosNetwork, error) {
	in, err := f.ReloadInput()
	if in == nil {
		return nil, err
	}
	return in.Network, nil
}
