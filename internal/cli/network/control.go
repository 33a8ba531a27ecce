package network

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/liveness"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/node/rpc/message"
)

// NewStop returns the command stop.
func NewStop() *cobra.Command {
	return newControl(&cobra.Command{
		Use:   "stop [NETWORK/]VALIDATOR",
		Short: "Kill a validator of a network that posnet up runs",
		Long: `Kill the process of a validator with SIGKILL. The validator is offline until posnet start.
The chain continues while validators with more than two thirds of the stake are online,
and one of them can propose. Otherwise the command warns.`,
		Example: `  posnet stop bob`,
	}, (*localnet.Network).Stop, false, "%s is stopped")
}

// NewStart returns the command start.
func NewStart() *cobra.Command {
	return newControl(&cobra.Command{
		Use:     "start [NETWORK/]VALIDATOR",
		Short:   "Start a validator after posnet stop",
		Long:    "Start a stopped validator, and wait until it responds and has caught up.",
		Example: `  posnet start bob`,
	}, (*localnet.Network).Start, true, "%s is started")
}

type validatorChange func(n *localnet.Network, ctx context.Context, validator string) error

func newControl(cmd *cobra.Command, change validatorChange, toRunning bool, result string) *cobra.Command {
	dir := addDirFlag(cmd)
	cmd.Args = usage.Args("VALIDATOR")
	cmd.ValidArgsFunction = completeValidators(dir, !toRunning)
	var format output.Format
	format.AddFlag(cmd)

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		network, validator, err := splitValidator(args[0])
		if err != nil {
			return err
		}

		n, err := localnet.Find(cmd.Context(), *dir, network)
		if err != nil {
			return err
		}
		if err := change(n, cmd.Context(), validator); err != nil {
			return err
		}
		if err := n.Refresh(cmd.Context()); err != nil {
			return err
		}

		if !toRunning {
			warnOfHalt(cmd, n.Info)
		}
		return format.Print(cmd, n.Info, fmt.Sprintf(result, validator))
	}

	return cmd
}

// haltCheckTimeout keeps a frozen node from holding up a command that has done its work.
const haltCheckTimeout = 2 * time.Second

// warnOfHalt prints a warning if the nodes that run cannot make a block. It prints nothing if that is unknown.
func warnOfHalt(cmd *cobra.Command, info localnet.Info) {
	ctx, cancel := context.WithTimeout(cmd.Context(), haltCheckTimeout)
	defer cancel()

	c, err := client.Dial(ctx, info.URL, client.Options{})
	if err != nil {
		return
	}
	defer c.Close()

	status, statusErr := c.Status(ctx)
	list, err := c.Validators(ctx, 0)
	if statusErr != nil || err != nil || !status.Ready {
		return
	}

	network := liveness.FromValidators(list, func(v message.Validator) liveness.State {
		return liveness.VotingIf(slices.ContainsFunc(info.Nodes, func(n localnet.Node) bool { return n.Name == v.Name && n.Running }))
	})
	if halt := network.Halt(); halt != nil {
		fmt.Fprintf(output.Escaping(cmd.ErrOrStderr()), "Warning: the chain is halted: %s\n", halt.Message)
	}
}

// NewDown returns the command down.
func NewDown() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "down [NETWORK]",
		Short: "Stop a network, and keep its chain",
		Long: `Stop a network that posnet up runs, and wait until its validators have exited. The next
posnet up continues the chain. It is no error if the network is stopped already.`,
		Example: `  posnet down`,
		Args:    usage.Args("[NETWORK]"),
	}
	dir := addDirFlag(cmd)
	cmd.ValidArgsFunction = completeNetworks(dir)
	var format output.Format
	format.AddFlag(cmd)

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		name, err := selectNetwork(*dir, args)
		if errors.Is(err, errAllStopped) {
			return format.Print(cmd, struct{}{}, "no network is running in "+*dir)
		}
		if err != nil {
			return err
		}

		if err := localnet.Down(cmd.Context(), *dir, name); err != nil {
			return err
		}

		path, err := filepath.Abs(filepath.Join(*dir, name))
		if err != nil {
			return err
		}

		return format.Print(cmd, localnet.Info{Name: name, Dir: path},
			fmt.Sprintf("network %s is stopped: the next posnet up continues its chain", name))
	}

	return cmd
}
