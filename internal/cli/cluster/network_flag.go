package cluster

import (
	"cmp"
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
)

// networkArgument lets --network stand for the first argument of a command, NETWORK.
type networkArgument struct {
	cluster   *cluster
	checkArgs cobra.PositionalArgs
	args      []string // begin with the network, unless there are none
	hasBoth   bool     // the flag and the argument
}

// addNetworkFlag adds --network to a command whose first argument is NETWORK.
func (c *cluster) addNetworkFlag(cmd *cobra.Command) {
	c.AddFlags(cmd)
	cmd.Flag("network").Usage = "name or id of the network, instead of the argument NETWORK"

	a := &networkArgument{cluster: c, checkArgs: cmd.Args}
	cmd.Args = a.parse

	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := a.checkConflict(cmd.Context()); err != nil {
			return err
		}
		return run(cmd, a.args)
	}

	complete := cmd.ValidArgsFunction
	cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
		if c.network != "" {
			args = slices.Concat([]string{c.network}, args)
		}
		return complete(cmd, args, prefix)
	}
}

func (a *networkArgument) parse(cmd *cobra.Command, args []string) error {
	if a.cluster.network == "" {
		a.args = args
		if len(args) > 0 {
			a.cluster.network = args[0]
		}
		return a.checkArgs(cmd, args)
	}

	// The arguments name a network, too, if there is one too many with that of the flag.
	a.args = slices.Concat([]string{a.cluster.network}, args)
	err := a.checkArgs(cmd, a.args)
	if err != nil && len(args) > 0 && a.checkArgs(cmd, args) == nil {
		a.args = args
		a.hasBoth = true
		return nil
	}

	return err
}

// checkConflict compares the networks of the flag and the argument. One can be a name, and the other an id.
func (a *networkArgument) checkConflict(ctx context.Context) error {
	if !a.hasBoth {
		return nil
	}

	named := *a.cluster
	named.network = a.args[0]
	if err := named.resolveNetwork(ctx); err != nil {
		return err
	}
	a.cluster.required = cmp.Or(a.cluster.required, named.required)

	return usage.CheckSameNetwork(named.network, a.cluster.network)
}
