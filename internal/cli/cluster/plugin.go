// Package cluster has the commands of kubectl posnet.
package cluster

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/chain"
	"github.com/posnet/posnet/internal/cli/fault"
	"github.com/posnet/posnet/internal/cli/load"
	"github.com/posnet/posnet/internal/cli/local"
	"github.com/posnet/posnet/internal/cli/mine"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/cli/wallet"
)

// NewRoot returns the root command of the kubectl plugin.
func NewRoot(name, version string) *cobra.Command {
	return newRoot(name, newCluster(version))
}

func newRoot(name string, c *cluster) *cobra.Command {
	root := usage.NewGroup(name, "Use the proof-of-stake networks of a cluster")
	root.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl posnet"}
	root.Long = `kubectl posnet works with the networks in a Kubernetes cluster. It uses the same
configuration as kubectl. A command keeps its context and namespace, even if you
switch them while it runs. Commands that need a node forward a port to it, and
reconnect if the connection breaks.

Select a network with --network, or with the argument NETWORK. You can omit an
optional NETWORK if the namespace has only one network.

Exit codes:
  0  The command succeeded.
  1  The command failed, or the network is not ready.
  2  The arguments are invalid.
  3  The result is unknown, for example because the cluster is unreachable.`
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		c.keepContext(cmd)
		return c.resolveNetwork(cmd.Context())
	}

	flags := root.PersistentFlags()
	flags.StringVarP(&c.namespace, "namespace", "n", "", "namespace of the network; empty for that of the context")
	flags.StringVar(&c.context, "context", "", "context of the kubeconfig")
	flags.StringVar(&c.kubeconfig, "kubeconfig", "", "path of the kubeconfig")
	root.AddCommand(newClusterStatus(c), newOpen(c), wallet.NewSend(c), wallet.NewBalance(c), c.withNodeFlag(wallet.NewHistory(c)),
		wallet.NewDelegate(c), wallet.NewUndelegate(c), wallet.NewDelegations(c), c.withNodeFlag(wallet.NewResolve(c)),
		c.withNodeFlag(wallet.NewBlock(c)), c.withNodeFlag(chain.NewWatch(c)), c.withNodeFlag(wallet.NewEvents(c)),
		load.New(c), wallet.NewKey(),
		newClusterTest(c), fault.New("kubectl posnet", c), mine.New("kubectl posnet", c),
		local.NewSnapshot(c), newClusterFork(c), newLogs(c), newRestart(c), newReset(c), newReplace(c), newReport(c))
	refuseCheckpoints(root)
	c.addCompletions(root)

	for _, cmd := range root.Commands() {
		if takesNetwork(cmd) {
			c.addNetworkFlag(cmd)
		}
	}
	return root
}

// takesNetwork reports whether the first argument of a command is the name of a network.
func takesNetwork(cmd *cobra.Command) bool { return strings.Contains(cmd.Use, "NETWORK") }
