package inprocess

import (
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
)

// MintUntil returns when all nodes have reached a height. It needs a faucet, and a rule that makes a block of each record.
func (n *Network) MintUntil(height uint64) {
	n.t.Helper()

	c := n.Nodes[0].Dial()
	for next := n.Nodes[0].Backend().Head() + 1; next <= height; next++ {
		if err := c.Merge(n.t.Context(), client.Mint(client.AccountOf("filler"), next)); err != nil {
			n.t.Fatal(err)
		}

		for _, v := range n.Nodes {
			await.NoError(n.t, "node "+v.Name+" has the next block", func() error {
				if head := v.Backend().Head(); head < next {
					return fmt.Errorf("it has height %d", head)
				}
				return nil
			})
		}
	}
}

// HoldBackfill deletes the blocks below a height from a node, and returns when it is fetching them. It gets none until
// resume is called, which any goroutine may do. All nodes restart.
//
// A fault drops the node's first request for blocks, and the node's clock stands still, so that the request does not time out.
func (v *Node) HoldBackfill(below uint64) (resume func()) {
	n := v.network
	n.t.Helper()

	n.stop()
	if err := v.pruneBelow(below); err != nil {
		n.t.Fatalf("node %s: %v", v.Name, err)
	}

	stopped := &stoppedClock{at: time.Now()}
	v.Clock = stopped
	v.Start()

	cut := message.Faults{Test: "backfill", Duration: message.MaxFaultDuration}
	var others []*Node
	for _, other := range n.Nodes {
		if other != v {
			others = append(others, other)
			cut.Cut = append(cut.Cut, other.Name)
		}
	}

	v.setFaults(cut)
	for _, other := range others {
		other.Start()
	}
	await.NoError(n.t, "node "+v.Name+" has requested old blocks", func() error {
		if len(v.Log.Find("backfill started")) == 0 {
			return errors.New("its log does not report that")
		}
		return nil
	})
	v.setFaults(message.Faults{})
	n.AwaitConnected()

	return func() { stopped.isResumed.Store(true) }
}

func (v *Node) setFaults(f message.Faults) {
	t := v.network.t
	t.Helper()

	if _, err := v.Dial().SetFaults(t.Context(), v.network.Design.Authority, f); err != nil {
		t.Fatalf("node %s: %v", v.Name, err)
	}
}

func (v *Node) pruneBelow(height uint64) (err error) {
	id := store.Identity{Network: v.network.Genesis.Network(), Validator: v.keys.Sign.Public(), Name: v.Name}
	data, err := store.Open(v.Config.DataDir, id, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, data.Close()) }()

	history := chain.NewHistory(data.Store)
	for history.EarliestHeight() < height {
		isPruned, err := history.Prune(1)
		if err != nil {
			return err
		}
		if !isPruned {
			return fmt.Errorf("the node must keep block %d: make more blocks", history.EarliestHeight())
		}
	}
	return nil
}

// stoppedClock stands still until it is resumed. Its timers run all the time.
type stoppedClock struct {
	clock.System
	at        time.Time
	isResumed atomic.Bool
}

// lostRequestAge is the time after which backfill gives up a request. A resumed clock is ahead by that much.
const lostRequestAge = 5 * time.Second

func (c *stoppedClock) Now() time.Time {
	if c.isResumed.Load() {
		return time.Now().Add(lostRequestAge)
	}
	return c.at
}
