package network

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/devnet/manifest"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet"
)

type setFlags struct {
	faultFlags
	reset  bool
	format output.Format[localnet.Info]
}

// NewSet returns the command set.
func NewSet() *cobra.Command {
	var f setFlags
	cmd := &cobra.Command{
		Use:   "set SETTINGS...",
		Short: "Change a running network without editing its manifest",
		Long: `Merge SETTINGS into the spec of a running network, and wait until they are in
effect. They are written in YAML or JSON, as for "posnet init --spec". Invalid
settings change nothing. A new stake is on the chain when the command returns,
and counts two blocks later, or from the next epoch with staking.

The manifest stays as it is. It applies again when you save it, reset the
network, or restart "posnet up".

The settings for the ledger, the faucet, staking and guests are fixed when a
chain begins. To change them, add --reset. Such a chain continues after a
restart of "posnet up" only if you add these settings to the manifest.`,
		Example: `  posnet set "builder: {when: idle >= duration('2s')}"
  posnet set "validators: [{name: dave, stake: 60}]"
  posnet set --reset "ledger: {blockReward: 10}"`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              f.run,
	}

	f.AddFlags(cmd)
	f.format.AddFlag(cmd)
	cmd.Flags().BoolVar(&f.reset, "reset", false, "delete the chain, and start a new one with the settings")

	return cmd
}

func (f *setFlags) run(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return usage.Errorf(`%s requires settings, such as "console: {guestsClosed: true}"`, cmd.CommandPath())
	}

	settings := localnet.Settings{Reset: f.reset}
	for _, text := range args {
		edit, warnings, err := manifest.ParseEdit(text)
		if err != nil {
			return usage.Errorf("%.64q is invalid: %w", text, err)
		}
		printWarnings(cmd.ErrOrStderr(), warnings)
		settings.Edits = append(settings.Edits, edit)
	}

	n, err := localnet.Find(cmd.Context(), f.dir, f.network)
	if err != nil {
		return err
	}
	if !f.reset && n.URL != "" { // a network without nodes may hibernate
		if reason := findHalt(cmd.Context(), n.Info); reason != "" {
			return fmt.Errorf("the settings could not take effect, because the chain is halted: %s", reason)
		}
	}

	if err := n.Set(cmd.Context(), settings); err != nil {
		return err
	}
	if err := n.Refresh(cmd.Context()); err != nil {
		return err
	}

	result := "network %s has the new settings"
	if f.reset {
		result = "network %s has a new chain with the new settings"
	}

	return f.format.Print(cmd, n.Info, fmt.Sprintf(result, n.Name))
}
