// Package checkpoint saves and restores the files of all nodes of a local network. A checkpoint is a directory below
// state.CheckpointsDir, with a description and the same files as the network. Each operation takes effect with one rename.
//
// The package starts and stops no nodes: see package supervisor.
package checkpoint

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/config/revertfile"
	"github.com/posnet/posnet/node/types"
)

const (
	descriptionFile = "checkpoint.json"
	// scratchPrefix begins the name of a checkpoint while it is written or deleted. No other name of a checkpoint has a dot.
	scratchPrefix = "incomplete."
	// maxDescriptionBytes allows for 200,000 files, which is more than a laptop stores.
	maxDescriptionBytes = 16 << 20
)

// description is the content of descriptionFile.
type description struct {
	admin.Checkpoint
	// Files has the size of each file, by its path with slashes. A revert must not replace a chain by a damaged copy.
	Files map[string]int64 `json:"files"`
}

// Store has the checkpoints of one network. It must not be used concurrently.
type Store struct {
	dir   *state.NetworkDir
	lines admin.CommandLines
}

// NewStore returns the store of a directory.
func NewStore(dir *state.NetworkDir, lines admin.CommandLines) Store { return Store{dir, lines} }

func (s Store) path(names ...string) string {
	return filepath.Join(s.dir.Path(), state.CheckpointsDir, filepath.Join(names...))
}

// newScratchPath deletes what earlier operations have left, and returns a path that none of them had. A database that has met a
// full disk keeps its path locked until this process ends. On Windows, its files cannot be deleted before that either.
func (s Store) newScratchPath() string {
	entries, _ := os.ReadDir(s.path()) // it is missing until the first checkpoint is saved
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), scratchPrefix) {
			_ = os.RemoveAll(s.path(e.Name())) // the next call tries again
		}
	}

	return s.path(scratchPrefix + rand.Text()[:8])
}

// CheckName returns an error unless a checkpoint can have a name.
func CheckName(name string) error {
	if types.CheckName(name) != nil || name[0] == '-' || !filepath.IsLocal(name) { // Windows reserves names such as nul
		return fmt.Errorf("the name %.80q of a checkpoint is invalid: use up to %d lower-case letters, digits or hyphens, "+
			"and begin with no hyphen", name, types.MaxNameBytes)
	}
	return nil
}

// Names returns those of the checkpoints in the directory of a network. It needs no lock.
func Names(networkDir string) (names []string) {
	entries, _ := os.ReadDir(filepath.Join(networkDir, state.CheckpointsDir)) // it is missing until the first one is saved
	for _, e := range entries {
		if e.IsDir() && CheckName(e.Name()) == nil {
			names = append(names, e.Name())
		}
	}
	return names
}

// maxDescribed keeps a description within a line. A test suite can leave hundreds of checkpoints.
const maxDescribed = 3

// Describe names the checkpoints in the directory of a network for a sentence, as in "the checkpoints a, b".
func Describe(networkDir string) (text string, hasAny bool) {
	switch names := Names(networkDir); {
	case len(names) == 0:
		return "", false
	case len(names) == 1:
		return "the checkpoint " + names[0], true
	case len(names) <= maxDescribed:
		return "the checkpoints " + strings.Join(names, ", "), true
	default:
		return fmt.Sprintf("all %d checkpoints", len(names)), true
	}
}

// List returns the checkpoints. A damaged one does not hide the others.
func (s Store) List() admin.CheckpointList {
	all := admin.CheckpointList{Checkpoints: []admin.Checkpoint{}}
	for _, name := range Names(s.dir.Path()) {
		if d, err := s.read(name); err != nil {
			all.Warnings = append(all.Warnings, err.Error())
		} else {
			all.Checkpoints = append(all.Checkpoints, d.Checkpoint)
		}
	}

	slices.SortStableFunc(all.Checkpoints, func(a, b admin.Checkpoint) int { return a.Time.Compare(b.Time) })
	return all
}

func (s Store) checkExists(name string) error {
	if err := CheckName(name); err != nil {
		return err
	}
	if _, err := os.Lstat(s.path(name)); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf(`there is no checkpoint %s, or a reset has deleted it: see "%s"`, name, s.lines.Command("checkpoint", "list"))
	}
	return nil
}

// Describe returns one checkpoint.
func (s Store) Describe(name string) (admin.Checkpoint, error) {
	d, err := s.read(name)

	return d.Checkpoint, err
}

func (s Store) read(name string) (d description, err error) {
	if err := s.checkExists(name); err != nil {
		return d, err
	}

	data, err := jsonfile.Read(s.path(name, descriptionFile), maxDescriptionBytes)
	if err == nil {
		err = jsonfile.Decode(data, &d)
	}
	if err != nil {
		return d, s.unusableError(name, fmt.Errorf("%s: %w", descriptionFile, err))
	}

	d.Name = name // the user may have renamed the directory
	return d, nil
}

func (s Store) unusableError(name string, cause error) error {
	return fmt.Errorf(`checkpoint %s is unusable (%w): delete it with "%s"`, name, cause, s.lines.Command("checkpoint", "delete", name))
}

// Delete removes a checkpoint, even a damaged one.
func (s Store) Delete(name string) error {
	if err := s.checkExists(name); err != nil {
		return err
	}

	scratch := s.newScratchPath()
	err := atomicfile.Rename(vfs.Default, s.path(name), scratch)
	if err == nil {
		err = os.RemoveAll(scratch)
	}
	if err != nil {
		return fmt.Errorf("cannot delete checkpoint %s: %w", name, err)
	}
	return nil
}

// Revert replaces the chain of the network with an id by that of a checkpoint, as state.NetworkDir.Replace does. prepare
// receives the restored files before they are installed.
func (s Store) Revert(
	name string, network types.Hash, prepare func(next *state.NetworkDir) error, stop func(),
) (admin.Checkpoint, error) {
	d, err := s.read(name)
	if err != nil {
		return admin.Checkpoint{}, err
	}
	if d.NetworkID != network { // the reset of an earlier release leaves checkpoints behind
		return admin.Checkpoint{}, s.unusableError(name, errors.New("it belongs to another chain"))
	}

	reverts, err := revertfile.Read(s.dir.Path())
	if err != nil {
		return admin.Checkpoint{}, err
	}

	_, err = s.dir.Replace(func(next *state.NetworkDir) error {
		if err := s.restore(d, next); err != nil {
			return err
		}
		if err := next.WriteSecret(revertfile.Name, revertfile.Content{Reverts: reverts + 1}); err != nil {
			return err
		}

		last := revertfile.Last{NetworkID: network, Reverts: reverts + 1, Checkpoint: d.Name, Height: d.Height}
		if err := next.WriteSecret(revertfile.LastName, last); err != nil {
			return err
		}
		return prepare(next)
	}, stop)

	return d.Checkpoint, err
}

func (s Store) restore(d description, next *state.NetworkDir) error {
	found, err := listFiles(s.path(d.Name), ".")
	if err == nil {
		err = checkComplete(d.Files, found)
	}
	if err != nil {
		return s.unusableError(d.Name, err)
	}

	_, err = mirror(s.path(d.Name), next.Path(), d.Files)
	if err == nil && s.dir.Syncs() {
		err = syncTree(next.Path())
	}
	if err != nil {
		return fmt.Errorf("cannot copy checkpoint %s: %w; the network is unchanged", d.Name, err)
	}
	return nil
}

// checkComplete returns an error unless all saved files were found. Further ones, as from a file manager, do no harm.
func checkComplete(saved, found map[string]int64) error {
	if _, hasGenesis := saved[state.GenesisFile]; !hasGenesis {
		return errors.New("it has no genesis")
	}

	for path, size := range saved {
		foundSize, exists := found[path]
		hasGrown := isTable(path) && foundSize > size // a node was still writing it, so the saved database does not use it
		if isIntact := exists && (foundSize == size || hasGrown); !isIntact {
			return fmt.Errorf("the file %q is missing or was changed", path)
		}
	}
	return nil
}
