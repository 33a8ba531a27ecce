package cluster

import (
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
)

// newCheckpointRefusal returns a command that explains why the plugin lacks checkpoint and revert.
func newCheckpointRefusal() *cobra.Command {
	return &cobra.Command{
		Use:                "checkpoint",
		Aliases:            []string{"revert"},
		Hidden:             true,
		DisableFlagParsing: true,
		ValidArgsFunction:  cobra.NoFileCompletions,
		RunE: func(*cobra.Command, []string) error {
			return usage.Errorf("a network in a cluster has no checkpoints, because its volumes cannot go back together: " +
				`to copy its accounts, see "kubectl posnet fork --help"`)
		},
	}
}
