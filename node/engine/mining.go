package engine

import (
	"context"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/rpc/message"
)

// Mine replaces the order to mine, which the caller has verified. It does not wait for the main loop.
func (e *Engine) Mine(order message.Mining) { e.enqueueCall(func() { e.mine(order) }) }

// Mine is like Engine.Mine, and returns when the order is in effect.
func (b *Backend) Mine(ctx context.Context, order message.Mining) error {
	if err := b.engine.pruner.Space.CheckBlocks(); err != nil { // the main loop waits for space
		return err
	}

	return b.engine.callAndWait(ctx, func() { b.engine.mine(order) })
}

func (e *Engine) mine(order message.Mining) {
	e.options.Offset.Refresh() // an order follows each advance
	e.requests.Mine(order, e.clock.Now())

	var awaited consensus.AwaitProposers
	if order.Lockstep {
		awaited = consensus.AwaitProposers{UpToHeight: order.Height, Except: order.Absent}
	}
	e.step(awaited)

	if !e.requests.IsMined() {
		return
	}

	interval := consensus.Timer{Kind: consensus.BlockIntervalTimer, Height: e.chain.Next().Height}
	e.step(consensus.TimerFired{Timer: interval}) // the core ignores it if the interval is over

	// The core awaits the proposals of a validator that has been down since before this process started.
	for _, key := range order.Absent {
		_, isValidator := e.chain.Next().Validators.Find(key)
		if isValidator && key != e.self && !e.peers.Get(key).Connected {
			e.step(consensus.PeerConnectionChanged{Validator: key})
		}
	}

	e.reevaluate()
}
