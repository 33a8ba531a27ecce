package devnet

import (
	"context"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/internal/mining"
)

// ServeMining lets posnet mine reach the network through its directory, until stop is called. It is for the driver of
// a test, so it rejects all other changes. Up needs no such call.
func (n *Network) ServeMining(ctx context.Context) (stop func() error, err error) {
	reject := func(string) error {
		return fmt.Errorf("network %s belongs to a test: only its steps change it", n.Name())
	}
	info := func() localnet.Info {
		info := localnet.Info{Name: n.Name(), ID: n.Targets().ID, Dir: n.Dir()}
		for _, v := range n.Validators() {
			info.Nodes = append(info.Nodes, localnet.Node{Name: v.Name, URL: v.URL(), Running: v.PID != 0})
		}
		return info
	}

	return localnet.Serve(ctx, n.dir, localnet.Handlers{
		Stop: reject, Start: reject, Reset: reject, Info: info, Mine: n.newMiner(ctx),
	})
}

// newMiner returns a function that mines until lifetime ends. Concurrent calls take turns, so that each gets its own
// blocks.
func (n *Network) newMiner(lifetime context.Context) mining.Func {
	turn := make(chan struct{}, 1)

	return func(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		stop := context.AfterFunc(lifetime, func() { cancel(errors.New("the network was stopped")) })
		defer stop()

		select {
		case turn <- struct{}{}:
			defer func() { <-turn }()
		case <-ctx.Done():
			return context.Cause(ctx)
		}

		o := mining.Options{Network: n.miningNetwork, Interval: startPollInterval(len(n.Validators())), Report: report}
		return mining.Run(ctx, mining.Progress{Blocks: blocks}, o)
	}
}

func (n *Network) miningNetwork() mining.Network {
	targets := n.Targets()

	network := mining.Network{ID: targets.ID, Authority: targets.Authority}
	for _, v := range targets.Nodes {
		network.Nodes = append(network.Nodes, mining.Node{Name: v.Name, Key: v.Key, Address: v.Address, IsStopped: v.Stopped})
	}
	return network
}
