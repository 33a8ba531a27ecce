package cluster

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// addCompletions completes the global flags, and the arguments NETWORK and VALIDATOR of all commands.
func (c *cluster) addCompletions(root *cobra.Command) {
	usage.CompleteFlag(root, "namespace", usage.Complete(c.names("get", "namespaces")))
	usage.CompleteFlag(root, "context", usage.Complete(c.names("config", "get-contexts")))

	for _, cmd := range root.Commands() {
		switch {
		case strings.HasSuffix(cmd.Use, "NETWORK [VALIDATOR]"):
			cmd.ValidArgsFunction = usage.CompleteArgs(c.completeNetworks(), usage.Complete(c.Validators))
		case takesNetwork(cmd):
			cmd.ValidArgsFunction = usage.CompleteArgs(c.completeNetworks())
		}
	}
}

func (c *cluster) completeNetworks() cobra.CompletionFunc {
	return usage.Complete(c.names("get", networkResource))
}

// names returns the names that a kubectl command lists, without the kind that get puts before them.
func (c *cluster) names(verb, resource string) usage.Candidates {
	return func(cmd *cobra.Command, _ []string) []string {
		out, err := c.output(cmd.Context(), verb, resource, "--output=name")
		if err != nil {
			return nil
		}

		var names []string
		for line := range strings.Lines(string(out)) {
			if verb == "get" {
				_, line, _ = strings.Cut(line, "/")
			}
			names = append(names, strings.TrimSpace(line))
		}
		return names
	}
}

// Validators implements fault.Selector. An argument is the name of the network.
func (c *cluster) Validators(cmd *cobra.Command, args []string) []string {
	if len(args) > 0 {
		c.network = args[0]
	}
	if c.selectNetwork(cmd.Context()) != nil {
		return nil
	}

	networks, err := c.networks(cmd.Context())
	if err != nil {
		return nil
	}
	return topology.ValidatorNames(&networks[0].Spec)
}
