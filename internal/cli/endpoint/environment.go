package endpoint

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// namedNodes are the nodes that the environment names.
type namedNodes struct {
	variable string
	urls     []string
}

func readEnvironment() (_ namedNodes, isSet bool) {
	for _, variable := range []string{"POSNET_URL", "POSNET_URLS"} {
		if os.Getenv(variable) != "" {
			return namedNodes{variable, client.DefaultURLs()}, true
		}
	}
	return namedNodes{}, false
}

func (e namedNodes) includes(n *localnet.Network) bool {
	return slices.ContainsFunc(e.urls, func(url string) bool { return networkAt([]*localnet.Network{n}, url) != nil })
}

// fetchID is needed because an address has many spellings.
func (e namedNodes) fetchID(ctx context.Context) (_ types.Hash, isKnown bool) {
	if _, isInTest := localnet.TestDir(); isInTest { // the test would take the request for one of the application
		return types.Hash{}, false
	}

	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()

	c, err := Connect(ctx, &Flags{URL: e.urls[0]})
	if err != nil {
		return types.Hash{}, false
	}
	defer c.Close()

	return c.Node.NetworkID, true
}

// WarnOfOtherNetwork warns if a command is about to change a local network, although the environment names another one.
// Scripts rely on that, so it is no error. With --dir, the user has chosen the network.
func WarnOfOtherNetwork(cmd *cobra.Command, dir, name string) {
	named, isSet := readEnvironment()
	_, isHosted := localnet.Host(cmd.Context()) // a helper has chosen the network, whose process has only inherited the variables
	if !isSet || isHosted || cmd.Flags().Changed("dir") {
		return
	}

	n, isRunning := localnet.Lookup(cmd.Context(), dir, name)
	if named.includes(n) {
		return
	}

	id, isKnown := named.fetchID(cmd.Context())
	if !isKnown && !isRunning { // the variable may have the address at which this network usually runs
		return
	}
	if stored, _ := localnet.NameOf(dir, id); stored == name {
		return
	}

	fmt.Fprintf(output.Escaping(cmd.ErrOrStderr()),
		"Warning: this command changes network %s in %s, which is not the one in %s: if you mean it, set --dir\n", name, dir, named.variable)
}

// warnOfIgnoredList warns if POSNET_URLS, which only the libraries follow, names another network than the command has reached.
func (e *Flags) warnOfIgnoredList(url string, reached message.Status) {
	named, _ := readEnvironment()
	isChosen := e.cmd == nil || e.HasURL() || e.dir != "" || e.HasNetworkID()
	if named.variable != "POSNET_URLS" || isChosen || e.hasWarned {
		return
	}
	if slices.Contains(named.urls, url) || (e.local != nil && named.includes(e.local)) {
		return
	}
	if id, _ := named.fetchID(e.cmd.Context()); id == reached.NetworkID {
		return
	}

	e.hasWarned = true
	fmt.Fprintf(e.cmd.ErrOrStderr(), "Warning: this command uses the network at %s, which is not the one in POSNET_URLS: "+
		"to choose a node, set --url or POSNET_URL\n", url)
}
