// Command node runs one validator of a posnet network.
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/node"
)

// version is a variable so that the linker can set it: see VERSION in the Makefile.
var version = release.Version

func main() {
	if err := command().Execute(); err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}

func command() *cobra.Command {
	var f node.Files
	c := &cobra.Command{
		Use:   "node --genesis FILE --config FILE --keys FILE",
		Short: "Run one validator of a posnet network",
		Long: `Run one validator from three files: the genesis, which is the same for all nodes, and the
config and the keys of this node. A relative data directory is relative to the config file.
The node reloads the peers of the config when the file changes; other changes require a
restart. If first-start.json, next to the file with the peers, lists the key of a new
validator, it votes without waiting for absent peers. Logs go to standard error as JSON lines.`,
		Args:          cobra.NoArgs,
		Version:       version,
		SilenceErrors: true,
		SilenceUsage:  true,
		RunE:          func(cmd *cobra.Command, _ []string) error { return run(cmd.Context(), f) },
	}
	c.Flags().StringVar(&f.Genesis, "genesis", "", "genesis file (required)")
	c.Flags().StringVar(&f.Config, "config", "", "config file (required)")
	c.Flags().StringVar(&f.Keys, "keys", "", "key file (required)")
	for _, name := range []string{"genesis", "config", "keys"} {
		if err := c.MarkFlagRequired(name); err != nil {
			panic(err) // the flag is defined above
		}
	}
	c.AddCommand(newLoad())
	return c
}

func run(ctx context.Context, f node.Files) error {
	ctx, stop := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop) // a second signal terminates the process
	n, err := node.StartFromFiles(ctx, f, version, os.Stderr)
	if err != nil {
		return err
	}
	return n.Wait(ctx)
}
