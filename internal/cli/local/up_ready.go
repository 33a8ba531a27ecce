package local

import (
	"context"
	"fmt"
	"os"

	"github.com/posnet/posnet/internal/cli/chain"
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

	if err := checkSpace(ctx, n); err != nil {
		return nil, fmt.Errorf("%w\nthe network is stopped: to change it with posnet set, first run \"%s\" in another terminal",
			err, upCommand(dir, n.Name))
	}
	return n, nil
}

// checkSpace returns an error if nodes reject records until the user gives them space.
func checkSpace(ctx context.Context, n *admin.Network) error {
	if err := nodestatus.CheckSpace(admin.Statuses(ctx, n.URLs())...); err != nil {
		return fmt.Errorf("the network is not ready: %w", err)
	}
	return nil
}
