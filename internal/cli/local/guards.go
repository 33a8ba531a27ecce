package local

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/node/genesis"
)

// This file decides what the commands may stop, delete or overwrite, and when a run has succeeded. It reads no files.

var errAllStopped = errors.New("several networks are stopped")

// selectNamed returns a name if it is among the networks that are stored in dir.
func selectNamed(dir string, stored []string, name string) (string, error) {
	switch {
	case len(stored) == 0:
		return "", noNetworkError(dir)
	case !slices.Contains(stored, name):
		return "", fmt.Errorf("there is no network %q in %s: name one of %s", name, dir, strings.Join(stored, ", "))
	}
	return name, nil
}

// selectDefault returns the network of a command that names none. It never guesses, because reset deletes that network.
func selectDefault(dir string, stored, running []string) (string, error) {
	switch {
	case len(stored) == 0:
		return "", noNetworkError(dir)
	case len(stored) == 1:
		return stored[0], nil
	case len(running) == 0:
		return "", fmt.Errorf("%w in %s: name one of %s", errAllStopped, dir, strings.Join(stored, ", "))
	case len(running) == 1:
		return running[0], nil
	}
	return "", fmt.Errorf("several networks are running in %s: name one of %s", dir, strings.Join(running, ", "))
}

func noNetworkError(dir string) error {
	return admin.NotRunningError{Dir: dir, Cause: fmt.Errorf("there is no network in %s", dir), Advice: admin.StartAdvice(dir)}
}

// checkReset returns an error if a reset would delete a chain above the working directory that the user has not named.
// A script may reset before each posnet up, which starts its network in the working directory.
func checkReset(scope admin.Scope, name string, isNamed bool) error {
	if scope.Origin == admin.FromParent && !isNamed {
		return fmt.Errorf("network %s is in %s, above the working directory: to delete its chain, add --network %[1]s", name, scope.Dir)
	}
	return nil
}

// isDisposable reports whether the directory that a variable names may be deleted. A variable can be inherited by
// mistake, so it must name the working directory, and by a path that means the same everywhere.
func isDisposable(path string, named, working fs.FileInfo) bool {
	return filepath.IsAbs(path) && os.SameFile(named, working)
}

// checkHibernation rejects the flags that need running nodes. --reset would delete a chain and start no other.
func (f *upFlags) checkHibernation(n *v1alpha1.PosNetwork) error {
	needsNodes := f.reset || f.until != "" || f.awaitsReady()
	if n.Spec.Hibernate && needsNodes {
		return fmt.Errorf("network %s is hibernated: set spec.hibernate to false to run it", n.Name)
	}
	return nil
}

// checkUntil returns an error if a network has stopped below the height of --until, or has reached it with a fork.
func (f *upFlags) checkUntil(stopped *v1alpha1.PosNetwork, until uint64) error {
	if until > 0 && stopped.Status.Phase == v1alpha1.PhaseDiverged {
		return fmt.Errorf("the chain of network %s has forked: its validators have different blocks", stopped.Name)
	}
	if height := uint64(stopped.Status.Height); height < until {
		return fmt.Errorf("network %s was stopped at height %d, before --until %s", stopped.Name, height, f.until)
	}
	return nil
}

// forkSnapshotName returns the name under which a copy stores its accounts. statErr is that of the usual file. The
// chains before and after a reset have the same name and heights, and another copy may need that file.
func forkSnapshotName(s *genesis.Snapshot, network string, statErr error) string {
	name := snapshotName(s)
	if statErr == nil || name == network {
		name += "-" + s.Hash.String()[:8]
	}
	return name
}

const replaceHint = "replace it with --reset, or choose another --name"

// checkOldManifest returns an error if a copy must not overwrite the file at path.
func (f *forkFlags) checkOldManifest(path, runCommand string, statErr error) error {
	if statErr == nil && !f.reset {
		return fmt.Errorf("%s exists: run this copy with %s, %s", path, runCommand, replaceHint)
	}
	return nil
}

// checkOldChain returns an error if a copy must not use a directory. A genesis that cannot be read counts as a chain.
func (f *forkFlags) checkOldChain(dir string, g *genesis.Genesis, readErr error) error {
	hasChain := g != nil || readErr != nil
	if hasChain && !f.reset {
		return fmt.Errorf("%s has a chain already: %s", dir, replaceHint)
	}
	return nil
}
