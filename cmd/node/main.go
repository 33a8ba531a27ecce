// Command node runs one validator of a posnet network.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/node"
)

// version is a variable so that the linker can set it: see VERSION in the Makefile.
var version = release.Version

func main() { os.Exit(runProgram(os.Args[1:], os.Stderr)) }

// runProgram runs a command, prints its error, and returns the exit code.
func runProgram(args []string, stderr io.Writer) int {
	c := command()
	c.SetArgs(args)
	c.SetErr(redact.New(args, os.Environ()).Writer(stderr))

	if err := c.Execute(); err != nil {
		fmt.Fprintln(c.ErrOrStderr(), "Error:", err)
		return 1
	}
	return 0
}

func command() *cobra.Command {
	var f node.Files
	c := &cobra.Command{
		Use:   "node --genesis FILE --config FILE --keys FILE",
		Short: "Run one validator of a posnet network",
		Long: `Run one validator from three files: the genesis, its config and its keys. Logs
go to standard error as JSON lines.

If the config gives a relative path for the data directory, the path starts at
the directory of the config file. The node picks up changes to its list of peers
while it runs. All other changes require a restart.

A validator with an empty data directory may have lost earlier votes, so it
waits for its peers before it votes. If the validator is new, list its key in
first-start.json, next to the file with the peers. It then does not wait for
peers that are absent.`,
		Example:       "  node --genesis genesis.json --config alice/config.json --keys alice/keys.json",
		Args:          cobra.NoArgs,
		Version:       version,
		SilenceErrors: true,
		SilenceUsage:  true,
		RunE:          func(cmd *cobra.Command, _ []string) error { return run(cmd.Context(), f) },
	}
	c.Flags().StringVar(&f.Genesis, "genesis", "", "genesis file, the same for all nodes (required)")
	c.Flags().StringVar(&f.Config, "config", "", "file with the settings of this node (required)")
	c.Flags().StringVar(&f.Keys, "keys", "", "file with the secret keys of this node (required)")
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
