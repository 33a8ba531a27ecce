// Package manifest loads networks, tests and snapshots from files without an API server. Defaults and
// validation rules come from the CustomResourceDefinitions that clusters install, so that a
// manifest which is valid here is valid in a cluster.
package manifest

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/document"
)

// Objects are the objects of manifests, with defaults.
type Objects struct {
	Networks  []*v1alpha1.PosNetwork
	Tests     []*v1alpha1.PosTest
	Snapshots Snapshots

	// Unstructured has the objects of all kinds as they are in the files, for an API server.
	Unstructured []map[string]any
	// Notices name the files that contribute nothing, objects that occur twice, and doubtful spellings. See also Unused.
	Notices []string

	sources    []string // the files and directories that were given
	emptyFiles []string // that have no objects, as messages name them
	total      document.Total
	entries    []entry
	warnings   []string // the Notices about spellings, for which nothing is ignored
}

// LoadObjects reads what kubectl reads: YAML or JSON files with any number of objects of any kind, and
// directories; "-" is standard input. If a network names a snapshot that is in none of the files, it is
// read from NAME.yaml next to the manifest, if that exists.
//
// If the content is invalid, the error is an *Error with all problems of the first invalid object. CEL
// expressions of networks and tests are not compiled.
func LoadObjects(paths []string) (*Objects, error) {
	files, err := document.Open(paths)
	if err != nil {
		return nil, fmt.Errorf("manifest: %w", err)
	}

	o, err := readObjects(files)
	if err != nil {
		return nil, err
	}
	o.addAdjacentSnapshots()
	return o, nil
}

// IsEmptyFile reports whether a path is that of a file without objects. That of a directory or a pattern is not.
func (o *Objects) IsEmptyFile(path string) bool {
	return slices.Contains(o.emptyFiles, document.Name(path))
}

// Load is like LoadObjects for a file with one network and no other objects.
func Load(path string) (*v1alpha1.PosNetwork, error) {
	_, network, err := Open(path)
	return network, err
}

// Read is like Load for a reader. Errors refer to it as source.
func Read(source string, r io.Reader) (*v1alpha1.PosNetwork, error) {
	data, err := document.ReadAll(r)
	if err != nil {
		return nil, fmt.Errorf("manifest: %s: %w", source, err)
	}

	o := &Objects{Snapshots: Snapshots{}, sources: []string{source}}
	if err := o.parse(source, data); err != nil {
		return nil, err
	}
	return o.onlyNetwork()
}

func readObjects(files *document.Files) (*Objects, error) {
	paths, notices, err := files.List()
	if err != nil {
		return nil, fmt.Errorf("manifest: %w", err)
	}

	o := &Objects{Snapshots: Snapshots{}, sources: files.Names()}
	for _, text := range notices {
		o.Notices = append(o.Notices, notice("%s", text))
	}

	var tested testedNetworks
	for _, path := range paths {
		data, err := files.Read(path)
		if err != nil {
			return nil, fmt.Errorf("manifest: %w", err)
		}
		if err := o.parse(document.Name(path), data); err != nil {
			return nil, err
		}
		if err := tested.add(o.entries, document.Name(path)); err != nil {
			return nil, err
		}
	}
	return o, nil
}

const networkHint = `a PosNetwork begins with "apiVersion: posnet.dev/v1alpha1"`

// onlyNetwork is for the functions that return no notices, and therefore must not ignore anything.
func (o *Objects) onlyNetwork() (*v1alpha1.PosNetwork, error) {
	switch {
	case len(o.Unstructured) != 1:
		return nil, o.errorf("the file has %d objects, and must have one: %s", len(o.Unstructured), networkHint)
	case len(o.Networks) == 0:
		return nil, o.errorf("%s is not a PosNetwork: %s", o.entries[0].title(), networkHint)
	}

	for _, text := range o.Notices {
		if !slices.Contains(o.warnings, text) {
			return nil, o.errorf("%s", text)
		}
	}
	return o.Networks[0], nil
}

// errorf returns an error about all files.
func (o *Objects) errorf(format string, args ...any) error {
	return &Error{Source: strings.Join(o.sources, ", "), Problems: []Problem{{Message: fmt.Sprintf(format, args...)}}}
}

// Clone returns objects whose networks and tests can be edited without changing these.
func (o *Objects) Clone() *Objects {
	clone := *o
	clone.Networks = nil
	clone.Tests = nil
	clone.entries = slices.Clone(o.entries)

	for i := range clone.entries {
		switch e := &clone.entries[i]; value := e.value.(type) {
		case *v1alpha1.PosNetwork:
			network := value.DeepCopy()
			e.value = network
			clone.Networks = append(clone.Networks, network)
		case *v1alpha1.PosTest:
			test := value.DeepCopy()
			e.value = test
			clone.Tests = append(clone.Tests, test)
		}
	}
	return &clone
}

// Source returns the file of one of the networks, tests and snapshots, or "" for any other value.
func (o *Objects) Source(object any) string {
	for _, e := range o.entries {
		if e.value == object {
			return e.source
		}
	}
	return ""
}

// Unused returns the Notices, and one for each object that is not among the given networks, tests and snapshots.
// A network also uses the snapshot that it names. Images that only some nodes would get have a notice, too,
// and so do values that only a cluster rejects.
func (o *Objects) Unused(used ...any) []string {
	isUsed := map[any]bool{}
	for _, value := range used {
		isUsed[value] = true
		if n, ok := value.(*v1alpha1.PosNetwork); ok {
			isUsed[o.Snapshots[n.Spec.Ledger.Snapshot]] = true
		}
	}

	notices := slices.Clone(o.Notices)
	for _, e := range o.entries {
		reason := "only a cluster uses this kind"
		switch {
		case isUsed[e.value]:
			notices = append(append(notices, e.unusedImages()...), o.clusterErrors(e)...)
			continue
		case e.kind == v1alpha1.SnapshotKind && o.Snapshots[e.name] != nil:
			continue
		case e.kind == v1alpha1.SnapshotKind:
			reason = "no file has its accounts; posnet snapshot save writes them"
		case e.kind == snapshotEntry:
			reason = "to start a network with it, set spec.ledger.snapshot to " + e.name
		case e.kind == v1alpha1.TestKind:
			reason = "posnet test runs it, unless --random is set"
		case e.kind == v1alpha1.Kind:
			reason = "posnet up runs it"
		}
		notices = append(notices, notice("%s: %s is ignored: %s", e.place(), e.title(), reason))
	}
	return notices
}

func notice(format string, args ...any) string {
	return printable.Line(fmt.Sprintf(format, args...), maxProblemBytes)
}
