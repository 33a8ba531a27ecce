package local

import (
	"context"
	"fmt"
	"os"

	"github.com/posnet/posnet/internal/cli/chain"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/node/health/nodestatus"
)

// findReady returns the network that this process has started in dir. Each node of a fork calls itself ready, so this
// compares their chains before a user or a program gets the network. An error ends the run.
func findReady(ctx context.Context, dir string) (*admin.Network, error) {
	n, _, err := findByPID(ctx, dir, os.Getpid())
	if err != nil {
		return nil, err
	}

	if err := chain.CheckChains(ctx, n); err != nil {
		return nil, fmt.Errorf("%w\nthe network is stopped: to examine it or to wipe a node, first run \"%s\" in another terminal",
			err, upCommand(dir, n.Name))
	}
	return n, nil
}

// findUsable is like findReady for a program that will send records.
func findUsable(ctx context.Context, dir string) (*admin.Network, error) {
	n, err := findReady(ctx, dir)
	if err != nil {
		return nil, err
	}

	return n, checkSpace(ctx, n.URLs())
}

// checkSpace returns an error if nodes reject records until the user gives them space. The waits of a network accept such
// nodes, because the user raises storage.size while they run.
func checkSpace(ctx context.Context, urls []string) error {
	if err := nodestatus.CheckSpace(admin.Statuses(ctx, urls)...); err != nil {
		return fmt.Errorf("the network is not ready: %w", err)
	}
	return nil
}

// confirmSpace is checkSpace for a command that has done its work, and leaves the nodes running. Its error has exit code 3.
func confirmSpace(ctx context.Context, urls []string) error {
	if err := checkSpace(ctx, urls); err != nil {
		return usage.Unknown(err)
	}
	return nil
}
