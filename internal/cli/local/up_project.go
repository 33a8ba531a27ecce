package local

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
)

// This file selects the manifest of up and test if the user has named none. It is the first of these:
//
//  1. ./posnet.yaml.
//  2. None, if the user has chosen a directory for the chain, or if ./.posnet has a network. That network must continue.
//  3. The posnet.yaml of the project that contains the working directory.
//
// Without a manifest, the command runs the built-in network.

// misnamedManifests are files that the user may expect a command to read.
var misnamedManifests = []string{"posnet.yml", "posnet.json"}

// hasDefaultManifest also counts a file that cannot be read, such as a broken link. That must not select another network.
func hasDefaultManifest() bool {
	_, err := os.Lstat(admin.DefaultManifest)

	return !errors.Is(err, fs.ErrNotExist)
}

// ImpliedManifest returns the manifest of a command without -f. The command must have the flag --dir.
func ImpliedManifest(cmd *cobra.Command) (path string, isFound bool, err error) {
	if hasDefaultManifest() {
		return admin.DefaultManifest, true, nil
	}

	hasChosenDir := cmd.Flags().Changed("dir") || os.Getenv(admin.DirEnv) != ""
	if hasChosenDir || len(admin.Started(admin.DefaultDir)) > 0 {
		return "", false, nil
	}

	if name, isFound := findMisnamedManifest(); isFound {
		return "", false, usage.Errorf("%s", describeMisnamed(name))
	}
	path, isFound = admin.ProjectManifest()

	return path, isFound, nil
}

func findMisnamedManifest() (name string, isFound bool) {
	for _, name := range misnamedManifests {
		if info, err := os.Stat(name); err == nil && info.Size() > 0 { // the shell creates an empty one for "> posnet.json"
			return name, true
		}
	}
	return "", false
}

func describeMisnamed(name string) string {
	return name + " is not used: rename it to posnet.yaml, or name it with -f"
}

// UnusedManifests names the files that the user may expect a command to read, if it has no implied manifest.
func UnusedManifests() (notices []string) {
	if path, isFound := admin.ProjectManifest(); isFound {
		notices = append(notices, "the manifest of this project is not used: to use it, add -f "+shell.Words(path))
	}
	if name, isFound := findMisnamedManifest(); isFound {
		notices = append(notices, describeMisnamed(name))
	}

	return notices
}

// adoptProject makes up in a subdirectory run the network of the project, with the chain that it has there.
func (f *upFlags) adoptProject(cmd *cobra.Command) error {
	hasChosenNetwork := len(f.files) > 0 || f.sample.name != ""
	if hasChosenNetwork || f.tethered {
		return nil
	}

	path, isFound, err := ImpliedManifest(cmd)
	if err != nil || !isFound {
		return err
	}

	project := filepath.Dir(path)
	switch {
	case f.sample.isSet():
		return specWithoutSampleError(path)
	case project == ".":
		return nil
	case f.reset:
		return usage.Errorf("--reset would delete the chain of the project from a subdirectory: run this command in %s", shell.Words(project))
	}

	f.files = []string{path}
	f.dir = filepath.Join(project, admin.DefaultDir)
	f.isInSubdirectory = true

	return nil
}
