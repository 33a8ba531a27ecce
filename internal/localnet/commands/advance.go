package commands

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/types"
)

// advance is a mining.AdvanceFunc.
func (m *miner) advance(ctx context.Context, by time.Duration, blocks uint64, report func(mining.Progress)) error {
	ctx, cancel := m.untilShutdown(ctx)
	defer cancel()

	t, err := m.turns.take(ctx, toAdvance)
	if err != nil {
		return err
	}
	defer t.end()

	ahead, err := m.planAdvance(by)
	if err != nil {
		return err
	}

	hasMoved := false
	store := func() (types.Time, error) {
		defer t.release(theSpec) // the blocks can take long

		newTime := types.TimeOf(time.Now().Add(ahead))
		err := m.Dir.SetTimeAhead(ahead)
		hasMoved = err == nil
		return newTime, err
	}

	advance := &mining.Advance{By: by, MaxAge: ledger.UnsignedMaxAge, Store: store}
	err = m.runInTurn(ctx, t, blocks, mining.Options{Report: report, Advance: advance})
	if err != nil && hasMoved && t.checkChain() == nil {
		return fmt.Errorf("the time has moved by %v, so continue without --advance: %w", by, err)
	}
	return err
}

// planAdvance returns how far the chain will be ahead of the host's clock.
func (m *miner) planAdvance(by time.Duration) (time.Duration, error) {
	for _, n := range m.network.State().Nodes {
		if n.Program != "" {
			return 0, fmt.Errorf("cannot advance the time: %s runs %s, which may keep the host's time: start the network without --node",
				n.Name, n.Program)
		}
	}

	ahead, err := clockfile.Read(m.Dir.Path())
	if err != nil {
		return 0, err
	}
	return clockfile.Add(ahead, by)
}
