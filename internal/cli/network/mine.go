package network

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/mine"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/node/rpc/message"
)

// statusTimeout limits the request for the network of a URL. A node on this host needs milliseconds.
const statusTimeout = 3 * time.Second

// NewMine returns the command mine.
func NewMine() *cobra.Command {
	var f mineFlags
	f.allowsTest = true

	return mine.New("posnet", &f)
}

// mineFlags select a network as for a fault. Without them, POSNET_URL does, so that a script mines on the chain that
// its other commands use.
type mineFlags struct{ faultFlags }

func (f *mineFlags) Miner(cmd *cobra.Command) (mining.Func, error) {
	if host, isHosted := localnet.Host(cmd.Context()); isHosted {
		return f.hostedMiner(host), nil
	}

	var n *localnet.Network
	var err error

	if url := os.Getenv("POSNET_URL"); url != "" && !f.isNamed(cmd) && f.scope.Origin != localnet.FromFlag {
		n, err = findByURL(cmd.Context(), url, f.scope)
	} else if n, err = localnet.Find(cmd.Context(), f.dir, f.network); err == nil {
		err = f.checkEnvironment(cmd, n.Name)
	}
	if err != nil {
		return nil, err
	}

	// The first halt of the built-in test lasts until its command has connected to a node.
	if _, isInTest := localnet.TestDir(); isInTest {
		fetchStatus(cmd.Context(), n.URL)
	}

	return func(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
		if err := n.Mine(ctx, blocks, report); err != nil {
			return f.withRemedy(ctx, n, err)
		}
		return nil
	}, nil
}

func (f *mineFlags) hostedMiner(host localnet.Handlers) mining.Func {
	return func(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
		if err := host.Mine(ctx, blocks, report); err != nil {
			n, _ := localnet.Lookup(ctx, f.dir, host.Info().Name) // withRemedy checks that it responds
			return f.withRemedy(ctx, n, err)
		}
		return nil
	}
}

// withRemedy adds to the error of mining how to continue a halted chain.
func (f *mineFlags) withRemedy(ctx context.Context, n *localnet.Network, failure error) error {
	if n.Refresh(ctx) != nil {
		return failure
	}

	status := message.Status{Halt: &message.Halt{Reason: message.HaltNoQuorum}} // if no node runs
	if n.URL != "" {
		status = fetchStatus(ctx, n.URL)
	}
	return endpoint.LocalControls(f.scope, n).WithRemedy(failure, status)
}

// findByURL returns the network of a node, among those in a scope and that of a surrounding test.
func findByURL(ctx context.Context, url string, scope localnet.Scope) (*localnet.Network, error) {
	running, err := localnet.Running(ctx, scope.Dir)
	if err != nil {
		return nil, err
	}
	running = slices.DeleteFunc(running, func(n *localnet.Network) bool { return scope.Hides(n.Name) })

	if testDir, isInTest := localnet.TestDir(); isInTest && testDir != scope.Dir {
		tested, err := localnet.Running(ctx, testDir)
		if err != nil {
			return nil, err
		}
		running = append(running, tested...)
	}

	i := slices.IndexFunc(running, func(n *localnet.Network) bool { return slices.Contains(n.URLs(), url) })
	if i < 0 && len(running) > 0 { // an address has many spellings
		id := fetchStatus(ctx, url).NetworkID
		i = slices.IndexFunc(running, func(n *localnet.Network) bool { return !id.IsZero() && n.ID == id })
	}
	if i < 0 {
		return nil, fmt.Errorf("POSNET_URL is not a node of a network that runs in %s: "+
			"set --dir or POSNET_DIR to the directory of that network, or use kubectl posnet mine for a network in a cluster", scope.Dir)
	}

	return running[i], nil
}

// fetchStatus returns the status of a node. It is empty if the node does not respond.
func fetchStatus(ctx context.Context, url string) message.Status {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()

	c, err := client.Dial(ctx, url, client.Options{})
	if err != nil {
		return message.Status{}
	}
	defer c.Close()

	status, _ := c.Status(ctx)
	return status
}
