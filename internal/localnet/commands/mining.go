package commands

import (
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// MiningForTest returns the only command of a network that belongs to a test. Its halts end without the user.
func (c *Commands) MiningForTest() mining.Func {
	return func(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
		return c.miner.run(ctx, blocks, mining.Options{Report: report, OutlastsHalts: true})
	}
}

// minMiningPollInterval is enough for a line of progress. The last block ends the pause early.
const minMiningPollInterval = 100 * time.Millisecond

// miner mines on a network until its lifetime ends.
type miner struct {
	*environment
	connections mining.Connections
}

// mine is a mining.Func.
func (m *miner) mine(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
	return m.run(ctx, blocks, mining.Options{Report: report})
}

func (m *miner) run(ctx context.Context, blocks uint64, o mining.Options) error {
	ctx, cancel := m.untilShutdown(ctx)
	defer cancel()

	t, err := m.turns.take(ctx, toMine)
	if err != nil {
		return err
	}
	defer t.end()

	return m.runInTurn(ctx, t, blocks, o)
}

func (m *miner) runInTurn(ctx context.Context, t *turn, blocks uint64, o mining.Options) error {
	o.Origin = new(miningTargets(t.origin))
	o.Network = func() mining.Network { return miningTargets(m.network.State().Network) }
	o.Connections = &m.connections
	o.Interval = max(minMiningPollInterval, supervisor.PollInterval(len(t.origin.Nodes)))
	o.AwaitsBlocks = true
	o.Lockstep = minesInLockstep(m.network.State())

	return m.nodes.mine(ctx, mining.Progress{Blocks: blocks}, o)
}

// minesInLockstep reports whether the draws of a network must repeat. Another build of the node may not know such orders,
// and a hibernated network has no nodes to wait for.
func minesInLockstep(s supervisor.State) bool {
	if s.Genesis == nil || s.Manifest.Spec.Hibernate {
		return false
	}

	_, isSeeded := s.Genesis.CreationSeed()
	return isSeeded && !slices.ContainsFunc(s.Nodes, func(n watch.Node) bool { return n.Program != "" })
}

func miningTargets(targets watch.Network) mining.Network {
	network := mining.Network{ID: targets.ID, Authority: targets.Authority, Reverts: targets.Reverts}
	for _, v := range targets.Nodes {
		network.Nodes = append(network.Nodes, mining.Node{Name: v.Name, Key: v.Key, Address: v.Address, IsStopped: v.Stopped})
	}
	return network
}
