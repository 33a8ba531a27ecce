package local

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
)

// upCommand returns the command that runs a stored network again, from the working directory.
func upCommand(dir, name string) string {
	start, isKnown := admin.ReadStart(dir, name)
	if !isKnown {
		start = guessStart(dir, name)
	}

	args := slices.Concat(manifestArgs(dir, name, start), start.Flags)
	f, cmd := parseUp(dir, args)
	if lastManifest := filepath.Join(dir, name, state.ManifestFile); !isTransient(lastManifest) && f.needsNewChain(name) {
		args = append([]string{"-f", lastManifest}, f.nodeArgs(cmd, f.nodes)...)
	}

	return admin.LinesFor(dir, name).Up(args...)
}

// parseUp reads stored arguments of posnet up.
func parseUp(dir string, args []string) (*upFlags, *cobra.Command) {
	f := &upFlags{}
	cmd := &cobra.Command{}
	f.addAllFlags(cmd)
	_ = cmd.ParseFlags(args) // the advised command reports what is invalid
	f.dir = dir

	return f, cmd
}

// needsNewChain reports whether posnet up would reject its arguments, because their manifest does not fit the stored
// genesis. That happens after posnet set --reset, and after an edit of a fixed field.
func (f *upFlags) needsNewChain(name string) bool {
	o := localnet.RunOptions{Err: io.Discard}
	path := filepath.Join(f.dir, name, state.GenesisFile)
	if isTransient(path) || f.readNetwork(&o) != nil || o.Manifest == nil { // the built-in network keeps its settings
		return false
	}
	g, err := genesis.Load(path)
	if err != nil {
		return false
	}

	changes, err := topology.ImmutableChanges(g, name, &o.Manifest.Spec)

	return err == nil && changes != ""
}

// guessStart assumes the defaults of posnet up. manifestArgs checks whether they lead to the network.
func guessStart(dir, name string) admin.Start {
	files := []string{filepath.Join(filepath.Dir(dir), admin.DefaultManifest)}
	if name == devName && !mayDescribe(files, name) {
		return admin.Start{Source: admin.SourceBuiltIn}
	}
	return admin.Start{Source: admin.SourceFiles, Files: files}
}

// manifestArgs returns the arguments that name the manifest of a stored network. If the original is gone or now
// describes another network, they name the copy of the last run.
func manifestArgs(dir, name string, start admin.Start) (args []string) {
	defaultFiles := []string{admin.DefaultManifest}
	isBuiltIn := start.Source == admin.SourceBuiltIn
	hasFiles := start.Source == admin.SourceFiles && mayDescribe(start.Files, name)
	lastManifest := filepath.Join(dir, name, state.ManifestFile)

	switch {
	case start.Source == admin.SourceSample:
		return nil
	case isBuiltIn && (!hasDefaultManifest() || mayDescribe(defaultFiles, name)):
		return nil
	case hasFiles && slices.Equal(start.Files, defaultFiles):
		return nil
	case hasFiles:
		for _, file := range start.Files {
			args = append(args, "-f", file)
		}
		return args
	case !isTransient(lastManifest):
		return []string{"-f", lastManifest}
	case isBuiltIn:
		return []string{"--sample", devName}
	}

	return []string{"-f", "FILE"} // a reset has deleted the copy, too
}

// mayDescribe reports whether files exist, and describe no other network. posnet up explains what is invalid in them.
func mayDescribe(files []string, name string) bool {
	if len(files) == 0 || slices.ContainsFunc(files, isTransient) {
		return false
	}

	_, in, err := manifest.OpenInput(files)

	return err != nil || in.Network.Name == name
}

// isTransient reports whether another process cannot read what a path contained, because it is a stream or is gone.
func isTransient(path string) bool {
	if path == "-" || path == "/dev/stdin" || strings.HasPrefix(path, "/dev/fd/") {
		return true
	}

	info, err := os.Stat(path)

	return err != nil || (!info.IsDir() && !info.Mode().IsRegular())
}

// Advise replaces the general advice of an error about a network that does not run with advice for the stored
// networks. It returns other errors unchanged.
func Advise(err error) error {
	stopped, ok := errors.AsType[admin.NotRunningError](usage.Reason(err))
	if !ok {
		return err
	}

	advice, isFound := adviceFor(stopped)
	switch isWrapped := err.Error() != stopped.Error(); {
	case !isFound:
		return err
	case isWrapped:
		return fmt.Errorf("%w\n%s", err, advice)
	}

	stopped.Advice = advice
	return advisedError{err, stopped.Error()}
}

func adviceFor(stopped admin.NotRunningError) (advice string, isFound bool) {
	var choices []string
	for _, name := range admin.Started(stopped.Dir) {
		if stopped.Name == "" || stopped.Name == name {
			choices = append(choices, fmt.Sprintf("start network %s with %s", name, upCommand(stopped.Dir, name)))
		}
	}
	if len(choices) > 0 {
		return strings.Join(choices, ", or "), true
	}

	if parent, isFound := admin.ParentDir(); isFound && stopped.Dir == admin.DefaultDir {
		return "start one with posnet up, or use that of a parent directory with --dir " + shell.Words(parent), true
	}
	return "", false
}

// advisedError is an error with another text, and the same exit code.
type advisedError struct {
	cause error
	text  string
}

func (e advisedError) Error() string { return e.text }
func (e advisedError) Unwrap() error { return e.cause }
