package local

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/state"
)

// NewCheckpoint returns the group checkpoint.
func NewCheckpoint() *cobra.Command {
	group := usage.NewGroup("checkpoint", "Save the whole chain, before a step that you want to undo")
	group.Long = `A checkpoint is a copy of all nodes of a local network. The command
posnet revert goes back to it, any number of times and in any order. Unlike a
snapshot, it keeps the network id, the blocks, the history and the delegations.

Checkpoints survive "posnet down". A reset deletes them.`
	group.AddCommand(newCheckpointSave(), newCheckpointList(), newCheckpointDelete())

	return group
}

func newCheckpointSave() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "save [NAME]",
		Short: "Save a checkpoint",
		Long: `Save the chain and the spec of a network, and which validators you have stopped.
Faults, and records that wait for a block, are not saved. Without NAME, the
command chooses a name.

Nodes that never rest between blocks are frozen briefly. On Windows and in the
container image, they restart instead, and drop the records that wait.`,
		Example:           `  posnet checkpoint save prepared`,
		Args:              checkpointArgs("[NAME]"),
		ValidArgsFunction: cobra.NoFileCompletions,
	}
	var f checkpointFlags
	f.add(cmd)
	var format output.Format[admin.CheckpointResult]
	format.AddFlag(cmd)

	cmd.RunE = f.withTarget(func(target checkpointTarget, name string) error {
		saved, err := target.Save(cmd.Context(), name)
		if err != nil {
			return err
		}
		printWarnings(cmd.ErrOrStderr(), saved.Warnings)

		revert := target.lines.Command("revert", saved.Name)
		text := fmt.Sprintf(`saved checkpoint %s at height %d: go back to it with "%s"`, saved.Name, saved.Height, revert)
		return format.Print(cmd, saved, text)
	})

	return cmd
}

func newCheckpointList() *cobra.Command {
	cmd := &cobra.Command{
		Use:               "list",
		Short:             "List the checkpoints of a network",
		Long:              "List the checkpoints of a network, the oldest first.",
		Example:           `  posnet checkpoint list`,
		Args:              usage.Args(""),
		ValidArgsFunction: cobra.NoFileCompletions,
	}
	var f checkpointFlags
	f.add(cmd)
	var format output.Format[admin.CheckpointList]
	format.AddFlag(cmd)

	cmd.RunE = f.withTarget(func(target checkpointTarget, _ string) error {
		all, err := target.List(cmd.Context())
		if err != nil {
			return err
		}
		printWarnings(cmd.ErrOrStderr(), all.Warnings)

		return format.Print(cmd, all, formatCheckpoints(target.network, all.Checkpoints))
	})

	return cmd
}

func formatCheckpoints(network string, all []admin.Checkpoint) string {
	if len(all) == 0 {
		return fmt.Sprintf("network %s has no checkpoints", network)
	}

	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "NAME\tHEIGHT\tSAVED")
	for _, c := range all {
		fmt.Fprintf(table, "%s\t%d\t%s\n", c.Name, c.Height, c.Time.Local().Format(time.DateTime))
	}
	_ = table.Flush() // a builder does not fail

	return strings.TrimSpace(text.String())
}

type deletedCheckpoint struct {
	Name string `json:"name"`
}

func newCheckpointDelete() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "delete NAME",
		Short:   "Delete a checkpoint",
		Long:    "Delete a checkpoint. The chain and the other checkpoints stay as they are.",
		Example: `  posnet checkpoint delete prepared`,
		Args:    checkpointArgs("NAME"),
	}
	var f checkpointFlags
	f.add(cmd)
	cmd.ValidArgsFunction = completeArg(f.names)
	var format output.Format[deletedCheckpoint]
	format.AddFlag(cmd)

	cmd.RunE = f.withTarget(func(target checkpointTarget, name string) error {
		if err := target.Delete(cmd.Context(), name); err != nil {
			return err
		}
		return format.Print(cmd, deletedCheckpoint{name}, "deleted checkpoint "+name)
	})

	return cmd
}

// NewRevert returns the command revert.
func NewRevert() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "revert NAME",
		Short: "Go back to a checkpoint, to try again on the same chain",
		Long: `Take all nodes back to a checkpoint of "posnet checkpoint list". The network
keeps its id and its addresses. The command returns when the nodes are ready.

Later blocks, later edits of the spec, all faults, and all records that wait for
a block are discarded. Your manifest, the logs and all checkpoints stay.`,
		Example: `  posnet revert prepared`,
		Args:    checkpointArgs("NAME"),
	}
	var f checkpointFlags
	f.add(cmd)
	cmd.ValidArgsFunction = completeArg(f.names)
	var format output.Format[admin.CheckpointResult]
	format.AddFlag(cmd)

	cmd.RunE = f.withTarget(func(target checkpointTarget, name string) error {
		host, isHosted := admin.Host(cmd.Context())
		if isHosted { // the context tells the network that a test reverts
			target.Checkpoints = host.Checkpoints
		}

		restored, err := target.Revert(cmd.Context(), name)
		if err != nil {
			return err
		}
		printWarnings(cmd.ErrOrStderr(), restored.Warnings)

		text := fmt.Sprintf("network %s is back at height %d", target.network, restored.Height)
		if target.running == nil {
			text += fmt.Sprintf(": the next %s continues that chain, with the spec of its own manifest", upCommand(f.dir, target.network))
		} else if len(restored.Stopped) > 0 {
			text += ", with " + strings.Join(restored.Stopped, ", ") + " stopped"
			if !isHosted && target.running.Refresh(cmd.Context()) == nil { // a test was warned when it stopped them
				warnOfHalt(cmd, target.running.Info)
			}
		}

		if err := format.Print(cmd, restored, text); err != nil || target.running == nil {
			return err
		}
		return confirmSpace(cmd.Context(), target.running.URLs())
	})

	return cmd
}

// checkpointArgs accepts the name of a checkpoint, as in usage.Args.
func checkpointArgs(names string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if err := usage.Args(names)(cmd, args); err != nil || len(args) == 0 {
			return err
		}
		if err := checkpoint.CheckName(args[0]); err != nil {
			return usage.Invalid(err)
		}
		return nil
	}
}

// checkpointFlags select a network, which may be running or stopped.
type checkpointFlags struct{ networkFlags }

// checkpointTarget is the selected network.
type checkpointTarget struct {
	admin.Checkpoints
	network string
	running *admin.Network // nil if it is stopped
	lines   admin.CommandLines
}

// withTarget returns the RunE of a command. run receives the argument NAME, if the command has one.
func (f *checkpointFlags) withTarget(run func(target checkpointTarget, name string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		network, err := f.selectStored(cmd, nil)
		if err != nil {
			return err
		}

		if changesNetwork(cmd) {
			if err := f.checkEnvironment(cmd, network); err != nil {
				return err
			}
		}

		target := checkpointTarget{network: network}
		switch n, err := admin.Find(cmd.Context(), f.dir, network); {
		case err == nil:
			target.Checkpoints = n.Checkpoints()
			target.running = n
			target.lines = n.Lines()
		case errors.As(err, new(admin.NotRunningError)):
			dir, err := state.Open(f.dir, network)
			if err != nil {
				return err
			}
			defer dir.Close()

			target.lines = admin.LinesFor(f.dir, network)
			target.Checkpoints = checkpoint.Offline(dir, target.lines)
		default:
			return err
		}

		return run(target, strings.Join(args, ""))
	}
}

func (f *checkpointFlags) names(cmd *cobra.Command) []string {
	network, err := f.selectStored(cmd, nil)
	if err != nil { // the command reports it
		return nil
	}
	return checkpoint.Names(filepath.Join(f.dir, network))
}
