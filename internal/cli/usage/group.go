package usage

import (
	"strings"

	"github.com/spf13/cobra"
)

// NewGroup returns a command that only has subcommands.
func NewGroup(name, short string) *cobra.Command {
	cmd := &cobra.Command{
		Use:           name,
		Short:         short,
		SilenceErrors: true,
		SilenceUsage:  true,
		// SuggestionsFor compares names by their edit distance.
		SuggestionsMinimumDistance: 2,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				if outer, _, err := cmd.Root().Find(args[:1]); err == nil && outer.HasParent() { // as for "checkpoint revert"
					return Errorf("unknown command %q: did you mean %s?", args[0], outer.CommandPath())
				}
				if similar := cmd.SuggestionsFor(args[0]); len(similar) > 0 {
					return Errorf("unknown command %q: did you mean %s?", args[0], strings.Join(similar, " or "))
				}
				return Errorf("unknown command %q: see %s --help", args[0], cmd.CommandPath())
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		return Errorf("%w: see %s --help", err, cmd.CommandPath())
	})
	return cmd
}
