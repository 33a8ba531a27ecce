// Package cli assembles the commands of posnet and of kubectl posnet.
package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/input"
	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/cli/chain"
	"github.com/posnet/posnet/internal/cli/cluster"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/lab"
	"github.com/posnet/posnet/internal/cli/load"
	"github.com/posnet/posnet/internal/cli/local"
	"github.com/posnet/posnet/internal/cli/manual"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/runnode"
	"github.com/posnet/posnet/internal/cli/test"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/cli/wallet"
	"github.com/posnet/posnet/internal/localnet/admin"
)

func init() { cobra.EnableCommandSorting = false } // the help lists commands in the order of their use

// duplicateSignalWindow is how long further signals are ignored after the first. One Ctrl-C arrives twice if a launcher passes
// it on, too. A later signal terminates the process.
const duplicateSignalWindow = time.Second

// Run runs the command that the arguments of the process name, and returns the exit code.
func Run(version string) int {
	signals := []os.Signal{syscall.SIGINT, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // a handler would undo nohup, also for child processes
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	context.AfterFunc(ctx, func() { time.AfterFunc(duplicateSignalWindow, stop) }) // no deferred stop: a duplicate can precede the exit
	context.AfterFunc(ctx, input.Interrupt)

	if err := usage.ExpandHomeInVariable(admin.DirEnv); err != nil { // it is the default of flags
		fmt.Fprintf(os.Stderr, "Error: %s: %v\n", admin.DirEnv, err)
		return usage.ExitCode(err)
	}

	root, args := selectProgram(version)

	return runProgram(ctx, root, args)
}

// runProgram runs a command, prints its error, and returns the exit code.
func runProgram(ctx context.Context, root *cobra.Command, args []string) int {
	passwords := redact.New(args, os.Environ())
	ctx = redact.NewContext(ctx, passwords)
	root.SetErr(passwords.Writer(root.ErrOrStderr()))

	root.SetArgs(args)
	if len(args) > 0 && strings.HasPrefix(args[0], cobra.ShellCompRequestCmd) {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, completionTimeout)
		defer cancel()
	}

	err := wallet.RefuseSecrets(ownArguments(root, args))
	if err == nil {
		err = execute(ctx, root)
	}
	defer func() { _ = output.Flush(root.ErrOrStderr()) }() // its own error has no place to go
	if err == nil {
		return 0
	}
	if !errors.As(err, new(usage.ExitError)) {
		fmt.Fprintln(output.Escaping(root.ErrOrStderr()), "Error:", usage.Abbreviate(root, args, err)) // errors can quote a node
	}

	return usage.ExitCode(err)
}

// ownArguments returns a command line without the user's COMMAND, which posnet only passes on.
func ownArguments(root *cobra.Command, args []string) []string {
	cmd, _, err := root.Find(args)
	dash := slices.Index(args, "--")
	if err == nil && dash >= 0 && strings.Contains(cmd.Use, "-- COMMAND") {
		return args[:dash]
	}
	return args
}

// completionTimeout limits the time for which a completion blocks the shell.
const completionTimeout = 3 * time.Second

// selectProgram returns the commands that the name of the process stands for, and their arguments.
func selectProgram(version string) (*cobra.Command, []string) {
	args := os.Args[1:]

	switch strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe") {
	case pluginName:
		return newPluginRoot(version), args
	case pluginCompleterName:
		return newPluginRoot(version), append([]string{cobra.ShellCompRequestCmd}, args...)
	}
	return newRoot(version), args
}

// execute runs a command. It fails if any output was lost, whether or not the command noticed.
func execute(ctx context.Context, root *cobra.Command) error {
	usage.Prepare(root)

	out := output.NewCheckedWriter(root.OutOrStdout())
	if !output.IsTerminal(root.OutOrStdout()) { // the live screen needs the terminal itself
		root.SetOut(out)
	}

	err := root.ExecuteContext(ctx)
	flushErr := output.Flush(root.OutOrStdout())

	switch {
	case err != nil:
		return local.Advise(err)
	case flushErr != nil:
		return usage.Unknown(flushErr)
	}
	return out.Err()
}

func newRoot(version string) *cobra.Command {
	root := usage.NewGroup("posnet", "Run proof-of-stake networks and query their nodes")
	root.Long = `posnet runs a network of proof-of-stake validators on this host. A YAML file,
the manifest, describes the network. The same file works in a Kubernetes
cluster.

You can also send transfers, query nodes and verify a chain. posnet calls each
transaction, such as a transfer or a delegation, a record.`
	root.Example = `  posnet up                               # run a network
  posnet send --from dev0 --to dev1 50    # use it from another terminal
  posnet manual getting-started           # read the tutorial
  posnet manual bookmark                  # search the manual for a word`

	addGroup(root, "network", "Run a network:",
		local.NewUp(),
		local.NewInit(),
		local.NewDown(),
		local.NewLogs(),
		local.NewStop(),
		local.NewStart(),
		local.NewFault(),
		local.NewMine(),
		local.NewSet(),
		runnode.New(version),
	)
	addGroup(root, "state", "Save, go back, or start over:",
		local.NewCheckpoint(),
		local.NewRevert(),
		local.NewReset(),
		local.NewSnapshot(&endpoint.Flags{}),
		local.NewFork(),
	)
	addGroup(root, "wallet", "Use accounts:",
		wallet.NewSend(&endpoint.Flags{}),
		wallet.NewBalance(&endpoint.Flags{}),
		wallet.NewHistory(&endpoint.Flags{}),
		wallet.NewMint(),
		wallet.NewResolve(&endpoint.Flags{}),
		wallet.NewKey(),
		wallet.NewDelegate(&endpoint.Flags{}),
		wallet.NewUndelegate(&endpoint.Flags{}),
		wallet.NewDelegations(&endpoint.Flags{}),
	)
	addGroup(root, "chain", "Inspect a chain:",
		chain.NewStatus(),
		wallet.NewBlock(&endpoint.Flags{}),
		chain.NewWatch(&endpoint.Flags{}),
		wallet.NewEvents(&endpoint.Flags{}),
		chain.NewCall(),
		chain.NewVerify(),
		chain.NewProof(),
	)
	addGroup(root, "test", "Test a network:",
		test.New(),
		load.New(&endpoint.Flags{}),
		lab.New(),
	)
	root.AddCommand(manual.New(), test.NewRunCase())
	addVersion(root, version)
	usage.CompleteCommonFlags(root)
	usage.WrapFlagHelp(root)
	usage.EndHelpWithExamples(root)

	return root
}

func addGroup(root *cobra.Command, id, title string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: id, Title: title})
	for _, cmd := range commands {
		cmd.GroupID = id
		root.AddCommand(cmd)
	}
}

// The names under which kubectl starts this program as "kubectl posnet", and to complete its arguments.
const (
	pluginName          = "kubectl-posnet"
	pluginCompleterName = "kubectl_complete-posnet"
)

func newPluginRoot(version string) *cobra.Command {
	root := cluster.NewRoot(pluginName, version)
	root.AddCommand(manual.New())
	addVersion(root, version)
	usage.PrefixExamples(root, "kubectl")
	usage.CompleteCommonFlags(root)
	usage.WrapFlagHelp(root)

	return root
}
