package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/state"
)

// withoutNetworkFlag has the reason for each command or group that selects no existing network.
var withoutNetworkFlag = map[string]string{
	"up":      "its manifest names the network",
	"test":    "its manifest names the network",
	"init":    "it uses no network",
	"key":     "it uses no network",
	"version": "it uses no network",
	"manual":  "it uses no network",
	"lab":     "its server need not be a node",
	"node":    "its genesis names the network",
}

func TestEveryCommandTakesNetwork(t *testing.T) {
	for _, root := range []*cobra.Command{newRoot("v1"), newPluginRoot("v1")} {
		walk(root, nil, func(cmd *cobra.Command, path []string) {
			if !cmd.HasSubCommands() && cmd.Flag("network") == nil && withoutNetworkFlag[path[0]] == "" {
				t.Errorf("%s lacks --network: add it, or list the command in withoutNetworkFlag", cmd.CommandPath())
			}
		})
	}
}

// A command must not choose between two networks, nor take an unset variable for the default one.
func TestUnclearNetworksAreRejected(t *testing.T) {
	dir := isolate(t)
	for _, name := range []string{"alpha", "beta"} {
		must(t, os.Mkdir(filepath.Join(dir, name), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name, state.GenesisFile), []byte("{}"), 0o600))
	}

	// The keys are the arguments in the usage of a command.
	examples := map[string][]string{
		"[NETWORK]":                       {"alpha"},
		"[NETWORK/]VALIDATOR":             {"alpha/bob"},
		"[NETWORK | [NETWORK/]VALIDATOR]": {"alpha", "alpha/bob"},
		"NETWORK NEW":                     {"alpha next", "alpha next --here"},
		"NETWORK [VALIDATOR]":             {"alpha bob", "alpha --host worker"},
	}
	errorsByFlag := map[string]string{
		"--network=beta": `the argument names the network "alpha", and --network names "beta"`,
		"--network=":     "--network is empty",
	}

	for _, newProgram := range []func(string) *cobra.Command{newRoot, newPluginRoot} {
		walk(newProgram("v1"), nil, func(cmd *cobra.Command, path []string) {
			_, arguments, _ := strings.Cut(cmd.Use, " ")
			if strings.Contains(arguments, "NETWORK") && examples[arguments] == nil {
				t.Errorf("%s has no example for %s", cmd.CommandPath(), arguments)
			}

			for _, example := range examples[arguments] {
				for flag, want := range errorsByFlag {
					root := newProgram("v1")
					root.SetArgs(strings.Fields(strings.Join(path, " ") + " " + example + " " + flag))

					err := execute(t.Context(), root)
					if usage.ExitCode(err) != usage.ExitUsage || !strings.Contains(err.Error(), want) {
						t.Errorf("%s %s %s: got %v, want %s", cmd.CommandPath(), example, flag, err, want)
					}
				}
			}
		})
	}
}
