package local

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/processgroup"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
)

const forkSuffix = "-fork"

// forkFlags are the flags of posnet fork, in addition to those of posnet up.
type forkFlags struct {
	upFlags
	name, binary string
	hasNetwork   bool // --network is set
	features     ForkFeatures
	spec         *v1alpha1.PosNetworkSpec // of the copy; nil: the settings that the node reports
}

// NewFork returns the command fork.
func NewFork() *cobra.Command {
	var f forkFlags
	node := &endpoint.Flags{}
	cmd := &cobra.Command{
		Use:   "fork URL",
		Short: "Run a copy of a network, to experiment while the original runs",
		Long: `Copy the accounts, validators and rules of a running network, and run the copy
on this host. The original continues. The copy gets its own id and keys, so a
signature for one network is invalid in the other.

The command verifies the accounts against the id of the original. Pass that id
with --network. If you omit the flag, the command shows the id that the node
reports, and asks you to confirm it. If you pass a name, it accepts the node's
id with a warning.

If a fault cuts the node off, or if it is not ready, the command copies nothing,
and exits with 3. You can copy a halted chain.

The manifest of the copy is written to .posnet/NAME.yaml. Some settings, such as
the block interval, cannot be copied from a node. A comment in the file lists
them. You can edit the file, and run it again with "posnet up -f FILE".`,
		Example: `  posnet fork ws://node.example:9000/ws

  # rehearse an upgrade: run the copy with another version of posnet
  posnet fork node.example:9000 --binary ./new-posnet`,
		Args: usage.Args("URL"),
		RunE: func(cmd *cobra.Command, args []string) error {
			output.QueueWrites(cmd, f.content())

			node.URL = args[0]
			f.hasNetwork = node.Network != ""
			return f.fork(cmd, node)
		},
	}
	cmd.Flags().StringVar(&node.Network, "network", "", endpoint.NetworkHelp)
	f.addFlags(cmd)
	cmd.ValidArgsFunction = cobra.NoFileCompletions
	return cmd
}

func (f *forkFlags) addFlags(cmd *cobra.Command) {
	f.upFlags.addFlags(cmd.Flags())
	cmd.Flags().Lookup("timeout").Usage = "how long to wait for --until (default: no limit)"
	usage.CompleteFlag(cmd, "log-level", completeLogLevels)
	for _, name := range []string{"api-port", "p2p-port", "console-port", "metrics-port"} { // the original network may run on this host
		cmd.Flags().Lookup(name).DefValue = "0"
		_ = cmd.Flags().Set(name, "0")
	}
	cmd.Flags().StringVar(&f.name, "name", "", "name of the copy; by default, a copy of dev is called dev-fork")
	cmd.Flags().StringVar(&f.binary, "binary", "", "posnet program that runs the copy; the default is this one")
	f.features.AddFlags(cmd)
}

func (f *forkFlags) fork(cmd *cobra.Command, node endpoint.Endpoint) error {
	if err := cmp.Or(usage.CheckNetworkName(f.name), f.features.Check()); err != nil {
		return err
	}
	if _, err := f.runOptions(io.Discard, io.Discard); err != nil {
		return err
	}
	if _, err := exec.LookPath(f.binary); f.binary != "" && err != nil {
		return usage.Errorf("--binary is invalid: %w", err)
	}

	snapshot, network, err := f.copyNetwork(cmd, node)
	if err != nil {
		return err
	}
	if err := admin.CheckStart(f.dir, cmd.Flags().Changed("dir"), network.Name); err != nil {
		return err
	}
	if f.files, err = f.writeFiles(network, snapshot); err != nil {
		return err
	}
	if _, err := fmt.Fprintf(output.Escaping(cmd.ErrOrStderr()), "copied %s to %s\n", describeSnapshot(snapshot), f.files[0]); err != nil {
		return err
	}
	if f.spec == nil {
		fmt.Fprintln(cmd.ErrOrStderr(), "Warning:", unreportedSettings)
	}

	if f.binary != "" {
		WarnOfCheckpoints(cmd.ErrOrStderr(), filepath.Join(f.dir, network.Name)) // only --reset gets here with a chain
		return f.runBinary(cmd)
	}
	return f.run(cmd)
}

// copyNetwork returns the accounts of a network, and a manifest with its validators and rules. If no
// network is required, the user must confirm that of the node.
func (f *forkFlags) copyNetwork(cmd *cobra.Command, node endpoint.Endpoint) (*genesis.Snapshot, *v1alpha1.PosNetwork, error) {
	ctx := cmd.Context()
	c, err := endpoint.Connect(ctx, node)
	if err != nil {
		return nil, nil, err
	}
	defer c.Close()

	if isHalted := c.Node.Halt != nil; !isHalted && !c.Node.Ready { // a running copy cannot report that with its exit code
		c.NoteLag(cmd.ErrOrStderr())
		return nil, nil, c.CheckCurrent()
	}

	snapshot, g, err := fetchSnapshot(cmd, c)
	if err != nil {
		return nil, nil, err
	}
	validators, validatorsErr := c.Validators(ctx, 0)
	var peers message.Peers
	peersErr := c.Do(ctx, message.OpPeers, nil, &peers)
	status, err := c.Status(ctx)
	if err = cmp.Or(validatorsErr, peersErr, err); err != nil {
		return nil, nil, err
	}
	var staking message.Staking
	if g.Params.Staking.Enabled() {
		if staking, err = c.Staking(ctx); err != nil {
			return nil, nil, err
		}
	}

	if c.Network.IsZero() {
		if err := f.confirmNetwork(cmd, snapshot); err != nil {
			return nil, nil, err
		}
	}
	if f.name == "" {
		f.name = g.Name[:min(len(g.Name), usage.MaxNameBytes-len(forkSuffix))] + forkSuffix
	}

	n := forkManifest(f.name, g.Params, validators, status.BuilderRule)
	if f.spec != nil {
		n.Spec = *f.spec
	} else if g.Params.Staking.Enabled() {
		copyStaking(&n.Spec, g.Params.Staking, staking.Validators)
	}
	if f.spec == nil { // last, because copyStaking replaces the validators
		copyBandwidths(&n.Spec, status, peers)
		if err := copyRegions(&n.Spec, status, peers); err != nil {
			return nil, nil, err
		}
	}
	if err := f.features.applyTyped(&n.Spec); err != nil {
		return nil, nil, err
	}

	return snapshot, n, nil
}

func (f *forkFlags) confirmNetwork(cmd *cobra.Command, s *genesis.Snapshot) error {
	if f.hasNetwork {
		_, err := fmt.Fprintf(cmd.ErrOrStderr(),
			"Warning: any node can report this name: compare the id %s with one that you trust\n", s.Network)
		return err
	}

	if file, ok := cmd.InOrStdin().(*os.File); ok && !output.IsTerminal(file) {
		return usage.Errorf("--network is required without a terminal: the node reports network %s with id %s", s.Name, s.Network)
	}
	if !output.Confirm(cmd, fmt.Sprintf("The node reports network %s with id %s.\nCopy this network?", s.Name, s.Network)) {
		return errors.New("the network was not copied")
	}
	return nil
}

// binaryStopTimeout is the time for the other program to stop the copy before it is killed.
const binaryStopTimeout = 15 * time.Second

// runBinary runs posnet up of another program, with the same flags.
func (f *forkFlags) runBinary(cmd *cobra.Command) error {
	args := []string{"up", "-f", f.files[0], "-f", f.files[1]}
	own := []string{"network", "name", "binary", "staking", "max-data-bytes", "protocol-version"}
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if !slices.Contains(own, flag.Name) {
			args = append(args, "--"+flag.Name+"="+strings.Trim(flag.Value.String(), "[]"))
		}
	})
	program := exec.CommandContext(cmd.Context(), f.binary, args...)
	program.Stdin, program.Stdout, program.Stderr = os.Stdin, cmd.OutOrStdout(), cmd.ErrOrStderr()
	program.Cancel, program.WaitDelay = func() error { return program.Process.Signal(os.Interrupt) }, binaryStopTimeout
	if err := processgroup.Run(program); err != nil && cmd.Context().Err() == nil {
		return fmt.Errorf("%s up: %w", f.binary, err)
	}
	return nil
}

// ForkOptions describe the copy of a network whose manifest is known.
type ForkOptions struct {
	Spec                 v1alpha1.PosNetworkSpec // without accounts
	Name, Binary, Output string                  // flags of posnet fork; empty: the default
}

// ForkFrom runs a copy of the network of node on this host, with the default flags of posnet fork.
func ForkFrom(cmd *cobra.Command, node endpoint.Endpoint, o ForkOptions) error {
	var local forkFlags
	up := &cobra.Command{}
	up.SetContext(cmd.Context())
	up.SetIn(cmd.InOrStdin())
	local.addFlags(up)
	local.name = o.Name
	local.binary = o.Binary
	local.spec = &o.Spec
	if err := up.Flags().Set("output", o.Output); err != nil {
		return err
	}

	output.QueueWrites(cmd, local.content()) // the program flushes only the queues of its own commands
	up.SetOut(cmd.OutOrStdout())
	up.SetErr(cmd.ErrOrStderr())

	return local.fork(up, node)
}
