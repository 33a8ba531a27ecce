package cluster

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
)

// refuseCheckpoints explains why the plugin lacks checkpoint and revert, instead of calling them or their flags unknown.
func refuseCheckpoints(root *cobra.Command) {
	refusal := func(cmd *cobra.Command) error {
		name := cmd.Flags().Arg(0)
		if isWanted := cmd == root && (name == "checkpoint" || name == "revert"); !isWanted {
			return nil
		}

		return usage.Errorf("a network in a cluster has no checkpoints, because its volumes cannot go back together: " +
			`to copy its accounts, see "kubectl posnet fork --help"`)
	}

	checkArgs := root.Args
	root.Args = func(cmd *cobra.Command, args []string) error { return cmp.Or(refusal(cmd), checkArgs(cmd, args)) }

	explainFlag := root.FlagErrorFunc()
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return cmp.Or(refusal(cmd), explainFlag(cmd, err)) })
}
