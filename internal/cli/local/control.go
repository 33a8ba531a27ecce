package local

import (
	"cmp"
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
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

// NewStop returns the command stop.
func NewStop() *cobra.Command {
	return newControl(&cobra.Command{
		Use:   "stop [NETWORK/]VALIDATOR",
		Short: "Kill a validator of a network that posnet up runs",
		Long: `Kill the process of a validator with SIGKILL. The validator stays offline until
you run "posnet start".

The chain continues as long as validators with more than two thirds of the stake
are online, and one of them can propose blocks. The command warns you if it has
halted the chain.`,
		Example: `  posnet stop bob`,
		Args:    validatorArgs(adviseDown),
	}, (*admin.Network).Stop, false, "%s is stopped")
}

// NewStart returns the command start.
func NewStart() *cobra.Command {
	return newControl(&cobra.Command{
		Use:     "start [NETWORK/]VALIDATOR",
		Short:   "Start a validator after posnet stop",
		Long:    "Start a stopped validator, and wait until it responds and has caught up.",
		Example: `  posnet start bob`,
		Args:    validatorArgs(adviseUp),
	}, (*admin.Network).Start, true, "%s is started")
}

// validatorArgs accepts one validator. A user who names none probably means the network, and gets the advice.
func validatorArgs(advise func(dir, name string) string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			scope := admin.Locate(cmd.Flag("dir").Value.String(), cmd.Flags().Changed("dir"))
			only, _ := scope.Only()
			name := cmp.Or(networkName(scope.Dir, cmd.Flag("network").Value.String()), only)

			return usage.Errorf("%s requires the argument VALIDATOR: %s", cmd.CommandPath(), advise(scope.Dir, name))
		}

		return usage.Args("VALIDATOR")(cmd, args)
	}
}

func adviseDown(dir, name string) string {
	return fmt.Sprintf(`to stop the whole network, run "%s"`, admin.LinesFor(dir, name).Command("down"))
}

func adviseUp(dir, name string) string {
	command := admin.LinesFor(dir, name).Up()
	if started := admin.Started(dir); slices.Contains(started, name) {
		command = upCommand(dir, name)
	} else if len(started) == 1 {
		command = upCommand(dir, started[0])
	}

	return fmt.Sprintf(`to start the whole network, run "%s"`, command)
}

type validatorChange func(n *admin.Network, ctx context.Context, validator string) error

func newControl(cmd *cobra.Command, change validatorChange, toRunning bool, result string) *cobra.Command {
	var f networkFlags
	f.add(cmd)
	cmd.ValidArgsFunction = f.completeValidators(!toRunning)
	var format output.Format[admin.Info]
	format.AddFlag(cmd)

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		network, validator, err := splitValidator(args[0])
		if err != nil {
			return err
		}
		if network, err = f.merge(cmd, network); err != nil {
			return err
		}

		n, err := admin.Find(cmd.Context(), f.dir, network)
		if err != nil {
			return err
		}
		if err := f.checkEnvironment(cmd, n.Name); err != nil {
			return err
		}

		validator = readNodeNames(n.Dir).resolve(validator)
		if err := change(n, cmd.Context(), validator); err != nil {
			return err
		}
		if err := n.Refresh(cmd.Context()); err != nil {
			return err
		}

		if !toRunning {
			warnOfHalt(cmd, n.Info)
		}
		if err := format.Print(cmd, n.Info, fmt.Sprintf(result, validator)); err != nil {
			return err
		}

		if i := slices.Index(n.Names(), validator); toRunning && i >= 0 {
			return confirmSpace(cmd.Context(), []string{n.Nodes[i].URL})
		}
		return nil
	}

	return cmd
}

// haltCheckTimeout keeps a frozen node from holding up a command that has done its work. A busy node can need
// seconds, and without its response "posnet set" would begin a change that cannot end.
const haltCheckTimeout = 5 * time.Second

// findHalt returns why the nodes that run cannot make a block; empty: they can, or that is unknown.
func findHalt(ctx context.Context, info admin.Info) string {
	if info.URL == "" {
		return "no node is running"
	}

	ctx, cancel := context.WithTimeout(ctx, haltCheckTimeout)
	defer cancel()

	c, err := client.Dial(ctx, info.URL, client.Options{})
	if err != nil {
		return ""
	}
	defer c.Close()

	status, err := c.Status(ctx)
	if err != nil || !status.Ready {
		return ""
	}

	var stopped []string
	for _, n := range info.Nodes {
		if !n.Running {
			stopped = append(stopped, n.Name)
		}
	}
	status = liveness.WithStopped(status, stopped)

	if halt := new(nodestatus.Halts).Query(ctx, c, status); halt != nil && halt.Reason != message.HaltCutOff {
		return halt.Message
	}
	return ""
}

func warnOfHalt(cmd *cobra.Command, info admin.Info) {
	if reason := findHalt(cmd.Context(), info); reason != "" {
		fmt.Fprintf(output.Escaping(cmd.ErrOrStderr()), "Warning: the chain is halted: %s\n", reason)
	}
}

type downResult struct {
	output.OneOf
	Network *admin.Info // nil if all were stopped
}

// NewDown returns the command down.
func NewDown() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "down [NETWORK]",
		Short: "Stop a network, and keep its chain",
		Long: `Stop a local network, and wait until its validators have exited. The command
prints the "posnet up" that continues the chain. It also succeeds if the network
is already stopped.`,
		Example: `  posnet down`,
		Args:    usage.Args("[NETWORK]"),
	}
	var f networkFlags
	f.add(cmd)
	cmd.ValidArgsFunction = completeArg(f.stored)
	var format output.Format[downResult]
	format.AddFlag(cmd)

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		name, err := f.selectStored(cmd, args)
		if errors.Is(err, errAllStopped) {
			return format.Print(cmd, downResult{}, "no network is running in "+f.dir)
		}
		if err != nil {
			return err
		}

		printWarnings(cmd.ErrOrStderr(), admin.DownWarnings(cmd.Context(), f.dir, name))
		if err := admin.Down(cmd.Context(), f.dir, name); err != nil {
			return err
		}

		path, err := filepath.Abs(filepath.Join(f.dir, name))
		if err != nil {
			return err
		}

		return format.Print(cmd, downResult{Network: &admin.Info{Name: name, Dir: path}},
			fmt.Sprintf("network %s is stopped: the next %s continues its chain", name, upCommand(f.dir, name)))
	}

	return cmd
}
