package devnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/localnet"
)

// ServeMining lets posnet mine reach a network through its directory, until stop is called. It is for the driver of
// a test, so it rejects all other changes. Up needs no such call.
func ServeMining(ctx context.Context, n *Network) (stop func() error, err error) {
	reject := func(string) error {
		return fmt.Errorf("network %s belongs to a test: only its steps change it", n.Name())
	}
	info := func() localnet.Info {
		info := localnet.Info{Name: n.Name(), ID: n.Targets().ID, Dir: n.Dir(), PID: os.Getpid()}
		for _, v := range n.Validators() {
			info.Nodes = append(info.Nodes, localnet.Node{Name: v.Name, URL: v.URL(), Running: v.PID != 0})
			if v.PID != 0 && info.URL == "" {
				info.URL = v.URL()
			}
		}
		return info
	}

	m := newMiner(ctx, n)
	m.outlastsHalts = true

	return localnet.Serve(ctx, n.dir, localnet.Handlers{Stop: reject, Start: reject, Reset: reject, Info: info, Mine: m.mine})
}

// minMiningPollInterval is enough for a line of progress. The last block ends the pause early.
const minMiningPollInterval = 100 * time.Millisecond

// miner mines on a network until its lifetime ends.
type miner struct {
	network  *Network
	lifetime context.Context
	turn     chan struct{} // concurrent calls take turns, so that each gets its own blocks

	connections   mining.Connections
	outlastsHalts bool // see mining.Options
}

func newMiner(lifetime context.Context, n *Network) *miner {
	m := &miner{network: n, lifetime: lifetime, turn: make(chan struct{}, 1)}
	context.AfterFunc(lifetime, m.connections.Close)

	return m
}

// mine is a mining.Func.
func (m *miner) mine(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stop := context.AfterFunc(m.lifetime, func() { cancel(errors.New("the network was stopped")) })
	defer stop()

	origin := m.targets()
	select {
	case m.turn <- struct{}{}:
		defer func() { <-m.turn }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}

	o := mining.Options{Network: m.targets, Report: report, Connections: &m.connections}
	o.Interval = max(minMiningPollInterval, startPollInterval(len(m.network.Validators())))
	o.OutlastsHalts = m.outlastsHalts
	o.AwaitsBlocks = true
	o.Origin = &origin

	return mining.Run(ctx, mining.Progress{Blocks: blocks}, o)
}

func (m *miner) targets() mining.Network {
	targets := m.network.Targets()

	network := mining.Network{ID: targets.ID, Authority: targets.Authority, Reverts: targets.Reverts}
	for _, v := range targets.Nodes {
		network.Nodes = append(network.Nodes, mining.Node{Name: v.Name, Key: v.Key, Address: v.Address, IsStopped: v.Stopped})
	}
	return network
}
