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

// Miner implements mine.Selector.
func (f *mineFlags) Miner(cmd *cobra.Command) (mining.Func, error) {
	t, err := f.findTarget(cmd)
	if err != nil {
		return nil, err
	}

	return func(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
		return f.withRemedy(ctx, t, t.mine(ctx, blocks, report))
	}, nil
}

// Advancer implements mine.Selector.
func (f *mineFlags) Advancer(cmd *cobra.Command) (mining.AdvanceFunc, error) {
	t, err := f.findTarget(cmd)
	if err != nil {
		return nil, err
	}

	return func(ctx context.Context, by time.Duration, blocks uint64, report func(mining.Progress)) error {
		return f.withRemedy(ctx, t, t.advance(ctx, by, blocks, report))
	}, nil
}

// miningTarget is a network of this process or of another one.
type miningTarget struct {
	mine    mining.Func
	advance mining.AdvanceFunc
	lookup  func(context.Context) *admin.Network // the result may not respond
}

func (f *mineFlags) findTarget(cmd *cobra.Command) (miningTarget, error) {
	if host, isHosted := admin.Host(cmd.Context()); isHosted {
		lookup := func(ctx context.Context) *admin.Network {
			n, _ := admin.Lookup(ctx, f.dir, host.Info().Name)
			return n
		}
		return miningTarget{mine: host.Mine, advance: host.Advance, lookup: lookup}, nil
	}

	var n *admin.Network
	var err error

	if url := os.Getenv("POSNET_URL"); url != "" && !f.isNamed(cmd) && f.scope.Origin != admin.FromFlag {
		n, err = findByURL(cmd.Context(), url, f.scope)
	} else if n, err = admin.Find(cmd.Context(), f.dir, f.network); err == nil {
		err = f.checkEnvironment(cmd, n.Name)
	}
	if err != nil {
		return miningTarget{}, err
	}

	// The first halt of the built-in test lasts until its command has connected to a node.
	if _, isInTest := admin.TestDir(); isInTest {
		fetchStatus(cmd.Context(), n.URL)
	}

	return miningTarget{mine: n.Mine, advance: n.Advance, lookup: func(context.Context) *admin.Network { return n }}, nil
}

// withRemedy adds to the error of mining how to continue a halted chain.
func (f *mineFlags) withRemedy(ctx context.Context, t miningTarget, failure error) error {
	if failure == nil {
		return nil
	}

	n := t.lookup(ctx)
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
