package local

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/cli/wallet"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/config"
)

// networkFlags select a local network.
type networkFlags struct {
	dir, network string
	allowsTest   bool        // the command may use the network of a surrounding test
	scope        admin.Scope // set by locate
	isLocated    bool
	hasArgument  bool // an argument names the network; set by merge
}

func (f *networkFlags) addDir(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.dir, "dir", admin.StartDir(), "directory in which local networks are stored")
}

// add is for a command whose argument can name the network, too.
func (f *networkFlags) add(cmd *cobra.Command) {
	f.addDir(cmd)
	cmd.Flags().StringVar(&f.network, "network", "", "name or id of the network; needed only if there are several")
	usage.CompleteFlag(cmd, "network", usage.Complete(func(cmd *cobra.Command, _ []string) []string { return f.stored(cmd) }))
}

// locate replaces the default of --dir with the directory that the command uses.
func (f *networkFlags) locate(cmd *cobra.Command) {
	if f.isLocated {
		return
	}

	f.isLocated = true
	f.scope = admin.Locate(f.dir, cmd.Flags().Changed("dir"))
	f.dir = f.scope.Dir
}

func (f *networkFlags) stored(cmd *cobra.Command) []string {
	f.locate(cmd)

	return admin.Stored(f.dir)
}

// admit returns the name with which the command may search the located directory.
func (f *networkFlags) admit(name string) (string, error) {
	if err := f.scope.CheckChange(); err != nil && !f.allowsTest {
		return "", err
	}
	return f.scope.Narrow(name)
}

// merge locates the directory, and returns the name of the network that an argument or --network selects; empty: neither does.
func (f *networkFlags) merge(cmd *cobra.Command, argument string) (string, error) {
	f.locate(cmd)
	f.hasArgument = argument != ""
	argument = networkName(f.dir, argument)
	flag := networkName(f.dir, f.network)
	if argument != "" && flag != "" {
		if err := usage.CheckSameNetwork(argument, flag); err != nil {
			return "", err
		}
	}

	return f.admit(cmp.Or(argument, flag))
}

// selectStored is like selectNetwork, for the optional argument NETWORK and --network.
func (f *networkFlags) selectStored(cmd *cobra.Command, args []string) (string, error) {
	name, err := f.merge(cmd, strings.Join(args, ""))
	if err != nil {
		return "", err
	}
	if name != "" {
		args = []string{name}
	}

	return selectNetwork(f.dir, args)
}

// checkEnvironment precedes each change of a network. down needs no check: it deletes nothing, and a script that cleans
// up must not leave a network running.
func (f *networkFlags) checkEnvironment(cmd *cobra.Command, name string) error {
	if f.hasArgument {
		return nil
	}
	return endpoint.CheckEnvironment(cmd, f.dir, name)
}

// changesNetwork is for the groups fault and checkpoint.
func changesNetwork(cmd *cobra.Command) bool { return cmd.Name() != "list" }

// splitValidator parses VALIDATOR or NETWORK/VALIDATOR.
func splitValidator(arg string) (network, validator string, err error) {
	parts := strings.Split(arg, "/")
	if len(parts) > 2 || slices.Contains(parts, "") || strings.Contains(arg, ".") {
		return "", "", usage.Errorf("%q is invalid: must be VALIDATOR or NETWORK/VALIDATOR", arg)
	}
	if len(parts) == 1 {
		return "", arg, nil
	}

	return parts[0], parts[1], nil
}

// nodeNames has the name of each node of a network, by that name and by its public key.
type nodeNames map[string]string

// readNodeNames reads the directory of a network, because no node may be running.
func readNodeNames(path string) nodeNames {
	names := nodeNames{}
	for _, name := range admin.NodesWithLogs(path) {
		names[name] = name
		if keys, err := config.LoadKeys(filepath.Join(path, name, state.NodeKeysFile)); err == nil {
			names[keys.Sign.Public().String()] = name
		}
	}
	return names
}

// resolve returns the name of the node that a name or a key means. It returns any other text unchanged.
func (n nodeNames) resolve(nameOrKey string) string {
	return cmp.Or(n[wallet.CleanValidator(nameOrKey)], nameOrKey)
}

// networkName replaces the id of a network in dir with its name. It returns an unknown id or an invalid name unchanged.
func networkName(dir, nameOrID string) string {
	wanted, err := usage.ParseNetwork(nameOrID)
	if err != nil {
		return nameOrID
	}
	if wanted.ID.IsZero() {
		return wanted.Name
	}

	if name, isFound := admin.NameOf(dir, wanted.ID); isFound {
		return name
	}
	return nameOrID
}

// selectNetwork returns the network in dir that the argument names. Without an argument, that is the only
// running one, or else the only one.
func selectNetwork(dir string, args []string) (string, error) {
	stored := admin.Stored(dir)
	if len(args) > 0 {
		return selectNamed(dir, stored, networkName(dir, args[0]))
	}
	if len(stored) <= 1 { // the locks do not matter
		return selectDefault(dir, stored, nil)
	}

	var running []string
	for _, name := range stored {
		locked, err := admin.IsLocked(dir, name)
		if err != nil {
			return "", err
		}
		if locked {
			running = append(running, name)
		}
	}

	return selectDefault(dir, stored, running)
}

// completeArg completes the only argument of a command.
func completeArg(list func(*cobra.Command) []string) cobra.CompletionFunc {
	return usage.CompleteArgs(func(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
		return list(cmd), cobra.ShellCompDirectiveNoFileComp
	})
}

// completeValidators completes the validators that run, or those that do not.
func (f *networkFlags) completeValidators(running bool) cobra.CompletionFunc {
	return completeArg(func(cmd *cobra.Command) (names []string) {
		f.locate(cmd)
		networks, _ := admin.Running(cmd.Context(), f.dir) // the command reports the error
		if name := networkName(f.dir, f.network); name != "" {
			networks = slices.DeleteFunc(networks, func(n *admin.Network) bool { return n.Name != name })
		}

		for _, n := range networks {
			for _, node := range n.Nodes {
				switch {
				case node.Running != running:
				case len(networks) > 1:
					names = append(names, n.Name+"/"+node.Name)
				default:
					names = append(names, node.Name)
				}
			}
		}

		return names
	})
}
