package endpoint

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/localnet/admin"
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

// includes reports whether the environment has one of the addresses.
func (e namedNodes) includes(urls []string) bool {
	return slices.ContainsFunc(urls, func(url string) bool {
		return slices.ContainsFunc(e.urls, func(named string) bool { return isAt(url, named) })
	})
}

// fetchID returns the id of the network at an address. An address alone tells little, because it has many spellings.
func fetchID(ctx context.Context, url string, timeout time.Duration) (_ types.Hash, responds bool) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	c, err := Connect(ctx, &Flags{URL: url})
	if err != nil {
		return types.Hash{}, false
	}
	defer c.Close()

	return c.Node.NetworkID, true
}

// CheckEnvironment returns an error if a command is about to change a local network, although the environment names
// another one. With --dir or --network, the user has chosen the network.
func CheckEnvironment(cmd *cobra.Command, dir, name string) error {
	named, isSet := readEnvironment()
	_, isHosted := admin.Host(cmd.Context()) // a helper has chosen the network, whose process has only inherited the variables
	if !isSet || isHosted || cmd.Flags().Changed("dir") || cmd.Flags().Changed("network") {
		return nil
	}

	n, isRunning := admin.Lookup(cmd.Context(), dir, name)
	hasNothingToLose := !isRunning && !admin.HasChain(dir, name)
	if hasNothingToLose || named.includes(n.URLs()) {
		return nil
	}

	id, responds := fetchID(cmd.Context(), named.urls[0], RequestTimeout)
	owner, _ := admin.NameOf(dir, id)
	match := variableMatch{
		responds:       responds,
		hasID:          owner == name,
		hasLastAddress: !isRunning && named.includes(admin.LastURLs(dir, name)),
	}

	if match.isOtherNetwork() {
		return fmt.Errorf("%s does not lead to network %s in %s: to change that network, add --dir %s, or unset the variable",
			named.variable, name, dir, shell.Words(dir))
	}
	return nil
}

// ignoredList returns POSNET_URLS, which only the libraries follow, if nothing else says which network the user means.
func (e *Flags) ignoredList() (_ namedNodes, isIgnored bool) {
	named, _ := readEnvironment()
	isChosen := e.cmd == nil || e.HasURL() || e.dir != "" || e.Network != ""

	return named, named.variable == "POSNET_URLS" && !isChosen
}

// checkIgnoredList returns an error if POSNET_URLS names another network than the command has reached, whose nodes have the urls.
func (e *Flags) checkIgnoredList(ctx context.Context, urls []string, reached message.Status) error {
	named, isIgnored := e.ignoredList()
	if !isIgnored || named.includes(urls) || (e.local != nil && named.includes(e.local.URLs())) {
		return nil
	}

	id, responds := fetchID(ctx, named.urls[0], RequestTimeout)
	if (variableMatch{responds: responds, hasID: id == reached.NetworkID}).isOtherNetwork() {
		return fmt.Errorf("POSNET_URLS does not lead to the network at %s, and commands do not follow that list: "+
			"to choose a node, set --url or POSNET_URL", urls[0])
	}
	return nil
}
