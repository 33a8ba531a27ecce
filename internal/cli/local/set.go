package local

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/manifest"
)

type setFlags struct {
	faultFlags
	reset  bool
	wait   bool
	remove []string
	format output.Format[admin.Info]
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

Validators are merged by name, so an unknown name adds one. --remove takes one
out of the network. If the validators have regions, a new one needs a region,
too. To remove the regions, give each validator "region: null". Likewise,
"bandwidth: null" removes the limit of a validator.

If the change waits for blocks or for stopped validators, the command says what
to run. Ctrl-C ends only the wait: the change stays pending.

The manifest stays as it is. It applies again when you save it, reset the
network, or restart "posnet up". Until a reset, settings that prune fewer blocks
stay in effect, and the built-in network keeps all of its settings.

The settings for the ledger, the faucet, staking and guests are fixed when a
chain begins. To change them, add --reset. Such a chain continues after a
restart of "posnet up" only if you add these settings to the manifest.`,
		Example: `  posnet set "builder: {when: idle >= duration('2s')}"
  posnet set "validators: [{name: dave, stake: 60}]"
  posnet set --remove dave
  posnet set --reset "ledger: {blockReward: 10}"`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              f.run,
	}

	f.AddFlags(cmd)
	f.format.AddFlag(cmd)
	cmd.Flags().BoolVar(&f.reset, "reset", false, "delete the chain and the checkpoints, and start a new chain with the settings")
	cmd.Flags().StringSliceVar(&f.remove, "remove", nil, "`names` of validators or full nodes that leave the network")
	cmd.Flags().BoolVar(&f.wait, "wait", true, "wait until the settings are in effect")
	usage.CompleteFlag(cmd, "remove", usage.Complete(f.Validators))
	cmd.SetFlagErrorFunc(explainDocumentMarker)

	return cmd
}

// explainDocumentMarker is for YAML that begins with ---, which looks like a flag.
func explainDocumentMarker(cmd *cobra.Command, err error) error {
	if strings.HasPrefix(err.Error(), "bad flag syntax: ---") {
		return usage.Errorf("settings that begin with --- look like a flag: put the argument -- before them")
	}

	return cmd.Parent().FlagErrorFunc()(cmd, err)
}

func (f *setFlags) run(cmd *cobra.Command, args []string) error {
	if len(args)+len(f.remove) == 0 {
		return usage.Errorf(`%s requires settings, such as "console: {guestsClosed: true}"`, cmd.CommandPath())
	}

	settings := admin.Settings{Reset: f.reset, NoWait: !f.wait}
	for _, text := range args {
		edit, warnings, err := manifest.ParseEdit(text)
		if err != nil {
			return usage.Errorf("%.64q is invalid: %w", text, err)
		}
		printWarnings(cmd.ErrOrStderr(), warnings)
		settings.Edits = append(settings.Edits, edit)
	}

	n, err := admin.Find(cmd.Context(), f.dir, f.network)
	if err != nil {
		return err
	}
	if err := f.checkEnvironment(cmd, n.Name); err != nil {
		return err
	}

	names := readNodeNames(n.Dir)
	for _, name := range f.remove {
		settings.Remove = append(settings.Remove, names.resolve(name))
	}

	if f.reset {
		if err := checkReset(f.scope, n.Name, f.isNamed(cmd)); err != nil {
			return err
		}
		WarnOfCheckpoints(cmd.ErrOrStderr(), n.Dir)
	}

	if err := f.apply(cmd, n, settings); err != nil {
		return err
	}
	if err := n.Refresh(cmd.Context()); err != nil {
		return err
	}

	if f.wait && n.URL != "" { // a network without nodes hibernates
		warnOfHalt(cmd, n.Info)
	}
	return f.format.Print(cmd, n.Info, "network "+n.Name+" "+f.result())
}

func (f *setFlags) result() string {
	switch {
	case f.reset:
		return "has a new chain with the new settings"
	case f.wait:
		return "has the new settings"
	}
	return "has accepted the new settings, and applies them in the background"
}

func (f *setFlags) apply(cmd *cobra.Command, n *admin.Network, settings admin.Settings) error {
	view := newSetView(cmd)
	defer view.line.Clear()

	err := n.Set(cmd.Context(), settings, view.show)
	switch isInterrupted := err != nil && cmd.Context().Err() != nil; {
	case isInterrupted && view.isAccepted:
		return fmt.Errorf("interrupted, but the change continues: %s%s", view.state, adviseStart(n))
	case isInterrupted:
		return errors.New("interrupted: the network may still apply the settings")
	}

	if _, isHosted := admin.Host(cmd.Context()); isHosted && err != nil { // the helpers for tests pass no flags
		text := strings.Replace(err.Error(), admin.ResetAdvice, "start a network that has these settings in its spec", 1)
		return errors.New(removalAdvice.ReplaceAllString(text, ""))
	}

	return err
}

// removalAdvice is the first half of the advice for a banned validator. The second half works without it.
var removalAdvice = regexp.MustCompile(`run "posnet set --remove .*", and `)

// adviseStart completes the state of a change if all nodes are stopped. The state then names no validator.
func adviseStart(n *admin.Network) string {
	if n.URL != "" || len(n.Nodes) == 0 {
		return ""
	}
	return fmt.Sprintf(`: no node is running, so run "%s"`, n.Lines().Command("start", n.Nodes[0].Name))
}
