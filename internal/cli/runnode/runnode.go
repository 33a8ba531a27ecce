// Package runnode has the command that runs one node from its files. It is both the program node and "posnet node".
package runnode

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/input"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node"
)

// New returns the command node. The node reports the version to its peers and clients.
func New(version string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "node --genesis FILE --config FILE --keys FILE",
		Short: "Run one node from its files, for a network on several hosts",
		Long: `Run one node from three files: the genesis, its config and its keys. Logs go to
standard error as JSON lines. "posnet manual nodes-by-hand" shows how to get the
files, and says what a network of such nodes cannot do.

If the config gives a relative path for the data directory, the path starts at
the directory of the config file. The node picks up changes to its list of peers
while it runs. All other changes require a restart.

A validator with an empty data directory may have lost earlier votes, so it
waits for its peers before it votes. If the validator is new, list its key in
first-start.json, next to the file with the peers. It then does not wait for
peers that are absent.`,
		Example: "  posnet node --genesis genesis.json --config config.json --keys keys.json",
		Args:    usage.Args(""),
	}

	var files node.Files
	cmd.Flags().StringVar(&files.Genesis, "genesis", "", "genesis file, the same for all nodes (required)")
	cmd.Flags().StringVar(&files.Config, "config", "", "file with the settings of this node (required)")
	cmd.Flags().StringVar(&files.Keys, "keys", "", "file with the secret keys of this node (required)")
	for _, name := range []string{"genesis", "config", "keys"} {
		if err := cmd.MarkFlagRequired(name); err != nil {
			panic(err) // the flag is defined above
		}
	}

	// Cobra checks this too, but its error would not get the exit code of invalid arguments.
	cmd.PreRunE = func(cmd *cobra.Command, _ []string) error {
		if err := cmd.ValidateRequiredFlags(); err != nil {
			return usage.Errorf("%w: see %s --help", err, cmd.CommandPath())
		}
		return nil
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error { return run(cmd.Context(), files, version) }

	return cmd
}

func run(ctx context.Context, files node.Files, version string) error {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal terminates the process
	defer context.AfterFunc(ctx, input.Interrupt)()

	n, err := node.StartFromFiles(ctx, files, node.ProcessOptions{Version: version, Log: os.Stderr})
	if err != nil {
		return err
	}

	return n.Wait(ctx)
}
