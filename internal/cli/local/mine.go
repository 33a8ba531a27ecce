package local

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
	"github.com/posnet/posnet/internal/localnet/admin"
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
	if host, isHosted := admin.Host(cmd.Context()); isHosted {
		return f.hostedMiner(host), nil
	}

	var n *admin.Network
	var err error

	if url := os.Getenv("POSNET_URL"); url != "" && !f.isNamed(cmd) && f.scope.Origin != admin.FromFlag {
		n, err = findByURL(cmd.Context(), url, f.scope)
	} else if n, err = admin.Find(cmd.Context(), f.dir, f.network); err == nil {
		err = f.checkEnvironment(cmd, n.Name)
	}
	if err != nil {
		return nil, err
	}

	// The first halt of the built-in test lasts until its command has connected to a node.
	if _, isInTest := admin.TestDir(); isInTest {
		fetchStatus(cmd.Context(), n.URL)
	}

	return func(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
		if err := n.Mine(ctx, blocks, report); err != nil {
			return f.withRemedy(ctx, n, err)
		}
		return nil
	}, nil
}

func (f *mineFlags) hostedMiner(host admin.Handlers) mining.Func {
	return func(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
		if err := host.Mine(ctx, blocks, report); err != nil {
			n, _ := admin.Lookup(ctx, f.dir, host.Info().Name) // withRemedy checks that it responds
			return f.withRemedy(ctx, n, err)
		}
		return nil
	}
}

// withRemedy adds to the error of mining how to continue a halted chain.
func (f *mineFlags) withRemedy(ctx context.Context, n *admin.Network, failure error) error {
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
func findByURL(ctx context.Context, url string, scope admin.Scope) (*admin.Network, error) {
	running, err := admin.Running(ctx, scope.Dir)
	if err != nil {
		return nil, err
	}
	running = slices.DeleteFunc(running, func(n *admin.Network) bool { return scope.Hides(n.Name) })

	if testDir, isInTest := admin.TestDir(); isInTest && testDir != scope.Dir {
		tested, err := admin.Running(ctx, testDir)
		if err != nil {
			return nil, err
		}
		running = append(running, tested...)
	}

	i := slices.IndexFunc(running, func(n *admin.Network) bool { return slices.Contains(n.URLs(), url) })
	if i < 0 && len(running) > 0 { // an address has many spellings
		id := fetchStatus(ctx, url).NetworkID
		i = slices.IndexFunc(running, func(n *admin.Network) bool { return !id.IsZero() && n.ID == id })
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
