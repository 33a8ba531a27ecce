package local

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
)

// hostedCommands are those that a tethered posnet up runs for its owner. They share its working directory and its variables.
var hostedCommands = map[string]func() *cobra.Command{
	"checkpoint": NewCheckpoint,
	"fault":      NewFault,
	"mine":       NewMine,
	"reset":      NewReset,
	"revert":     NewRevert,
	"set":        NewSet,
	"start":      NewStart,
	"stop":       NewStop,
}

func hostedCommandNames() []string { return slices.Sorted(maps.Keys(hostedCommands)) }

// attachedCommands are those that posnet up offers to the helpers of its COMMAND.
var attachedCommands = []string{"checkpoint", "mine", "revert", "set"}

// hostIn is like runHosted for a directory that can have other networks than that of this process.
func hostIn(dir string) admin.CommandFunc {
	return func(ctx context.Context, args []string) admin.CommandResult {
		n, _, err := findByPID(context.WithoutCancel(ctx), dir, os.Getpid())
		if err != nil {
			return admin.CommandResult{Stderr: fmt.Sprintln("Error:", err), ExitCode: 1}
		}

		endOfFlags := slices.Index(args, "--")
		if endOfFlags < 0 {
			endOfFlags = len(args)
		}
		return runHosted(ctx, slices.Insert(args, endOfFlags, "--dir="+dir, "--network="+n.Name))
	}
}

// runHosted is an admin.CommandFunc.
func runHosted(ctx context.Context, args []string) (result admin.CommandResult) {
	root := usage.NewGroup("posnet", "")
	if len(args) > 0 && hostedCommands[args[0]] != nil {
		root.AddCommand(hostedCommands[args[0]]())
	}
	root.CompletionOptions.DisableDefaultCmd = true
	usage.Prepare(root)

	var stdout, stderr strings.Builder
	root.SetArgs(append([]string{}, args...)) // nil would stand for those of this process
	root.SetIn(strings.NewReader(""))
	root.SetOut(&stdout)
	root.SetErr(&stderr)

	if err := root.ExecuteContext(ctx); err != nil {
		fmt.Fprintln(output.Escaping(&stderr), "Error:", Advise(err))
		result.ExitCode = usage.ExitCode(err)
	}

	result.Stdout = stdout.String()
	result.Stderr = stderr.String()
	return result
}
