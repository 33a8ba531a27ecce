package local

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest"
)

type resetFlags struct {
	networkFlags
	snapshot string
	format   output.Format[admin.Info]
}

// NewReset returns the command reset.
func NewReset() *cobra.Command {
	var f resetFlags
	cmd := &cobra.Command{
		Use:   "reset [NETWORK]",
		Short: "Delete the chain and its checkpoints, to start over at height 0",
		Long: `Delete the chain, the checkpoints, the keys and the logs of a network.

If the network is running, it reads its manifest again and starts a new chain at
the same addresses. The command returns when that chain is ready. You can change
any field of the manifest this way. If the manifest is invalid, nothing is
deleted.

If the network is stopped, the command prints the "posnet up" that starts the
new chain. In a subdirectory of the project, you must name the network.`,
		Example: `  posnet reset

  # return to saved accounts
  posnet snapshot save monday > monday.yaml
  posnet reset --snapshot monday.yaml`,
		Args: usage.Args("[NETWORK]"),
		RunE: f.run,
	}

	f.add(cmd)
	f.format.AddFlag(cmd)
	cmd.Flags().StringVar(&f.snapshot, "snapshot", "",
		"file with the accounts of the new chain, from posnet snapshot save; - for standard input")
	cmd.ValidArgsFunction = completeArg(f.stored)

	return cmd
}

func (f *resetFlags) run(cmd *cobra.Command, args []string) error {
	name, err := f.selectStored(cmd, args)
	if err != nil {
		return err
	}
	if err := checkReset(f.scope, name, len(args) > 0 || f.network != ""); err != nil {
		return err
	}
	if err := f.checkEnvironment(cmd, name); err != nil {
		return err
	}

	n, err := admin.Find(cmd.Context(), f.dir, name)
	if errors.As(err, new(admin.NotRunningError)) {
		return f.resetStopped(cmd, name)
	}
	if err != nil {
		return err
	}

	file := ""
	if f.snapshot != "" {
		if file, err = copySnapshot(f.snapshot, n.Dir, cmd.ErrOrStderr()); err != nil {
			return err
		}
		defer func() { _ = os.Remove(file) }() // a leftover is ignored
	}

	WarnOfCheckpoints(cmd.ErrOrStderr(), n.Dir)
	if err := n.Reset(cmd.Context(), file); err != nil {
		return err
	}
	if err := n.Refresh(cmd.Context()); err != nil {
		return err
	}
	printWarnings(cmd.ErrOrStderr(), n.Warnings)

	return cmp.Or(f.format.Print(cmd, n.Info, fmt.Sprintf("network %s has a new chain", name)), confirmSpace(cmd.Context(), n.URLs()))
}

func (f *resetFlags) resetStopped(cmd *cobra.Command, name string) error {
	if f.snapshot != "" {
		return fmt.Errorf("--snapshot requires a running network: start %s with %s", name, upCommand(f.dir, name))
	}

	dir, err := state.Open(f.dir, name)
	if err != nil {
		return err
	}
	defer dir.Close()

	WarnOfCheckpoints(cmd.ErrOrStderr(), dir.Path())
	if _, err := dir.Reset(); err != nil {
		return err
	}

	return f.format.Print(cmd, admin.Info{Name: name, Dir: dir.Path()},
		fmt.Sprintf("deleted the chain of network %s: the next %s starts a new one", name, upCommand(f.dir, name)))
}

// copySnapshot writes a snapshot to a new file in dir, and returns its absolute path. The process of the network
// cannot read the standard input or the pipes of this one.
func copySnapshot(source, dir string, warnings io.Writer) (string, error) {
	objects, err := manifest.LoadObjects([]string{source})
	if err != nil {
		return "", err
	}

	snapshot, notices, err := objects.Snapshot()
	if err != nil {
		return "", err
	}
	printWarnings(warnings, notices)

	file, err := os.CreateTemp(dir, "snapshot-*.yaml")
	if err != nil {
		return "", err
	}

	_, err = file.Write(manifest.EncodeSnapshot(snapshotName(snapshot), snapshot))
	if err = errors.Join(err, file.Close()); err != nil {
		return "", errors.Join(err, os.Remove(file.Name()))
	}

	return filepath.Abs(file.Name())
}

// WarnOfCheckpoints names the checkpoints that a reset of the network at path is about to delete. It asks no question,
// because scripts reset networks.
func WarnOfCheckpoints(out io.Writer, path string) {
	if loss, hasAny := checkpoint.Describe(path); hasAny {
		printWarnings(out, []string{"a new chain deletes " + loss})
	}
}
