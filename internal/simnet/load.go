package simnet

import (
	"context"
	"errors"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/transfers"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

// The generator sends each transfer when it is due, within the same limits as outside the simulator.
const (
	// minSendInterval combines transfers into one request at high rates.
	minSendInterval = 2 * time.Millisecond
	// maxSendInterval limits the delay of retries at low rates.
	maxSendInterval = 50 * time.Millisecond
)

// startLoad creates the generator.
func (n *network) startLoad(load *v1alpha1.TestLoad) {
	regions := map[int]string{}
	for _, planned := range n.planned.Nodes {
		regions[n.index(planned.Name)] = n.planned.Regions.Nodes[planned.Name]
	}

	n.load = transfers.New(transfers.Options{
		Rate: int(load.Rate), DataBytes: int(load.DataBytes),
		Nodes: len(n.planned.Nodes), Regions: regions, Network: n.id, FaucetMax: n.genesis.Params.FaucetMax,
		Seed: types.Hash(topology.SeededKey(n.seed, "load", "").Public()),
	})
	n.OnCommit(n.accountForBlock)
	n.OnHead(func(node int, height uint64) { n.load.OnNodeHeight(node, height, n.now()) })
	n.scheduleLoad(maxSendInterval)
}

// accountForBlock also wakes the generator, because the block that funds its accounts makes the first transfer due.
func (n *network) accountForBlock(b *types.Block) {
	n.load.OnBlock(b.Header.Height, b.Records, n.now())
	n.scheduleLoad(0)
}

// scheduleLoad sets the time at which the generator sends next, and cancels the earlier one.
func (n *network) scheduleLoad(delay time.Duration) {
	n.loadTimer++
	timer := n.loadTimer

	n.After(delay, func() {
		if timer != n.loadTimer {
			return
		}
		if n.orders.Load {
			n.sendLoad()
		}

		untilDue := n.load.NextDue(n.now()).Sub(n.now())
		n.scheduleLoad(min(max(untilDue, minSendInterval), maxSendInterval))
	})
}

// updateLoad lets the generator use the nodes that an edit has added, and reports their regions.
func (n *network) updateLoad() {
	if n.load == nil {
		return
	}

	for _, planned := range n.planned.Nodes {
		i := n.index(planned.Name)
		n.load.GrowNodes(i + 1)
		n.reportNode(i, n.Backend(i) != nil)
	}
}

// reportNode passes the state of a node to the generator, if there is one.
func (n *network) reportNode(i int, isUp bool) {
	switch {
	case n.load == nil:
	case isUp:
		n.load.OnNodeRegion(i, n.planned.Regions.Nodes[n.names[i]])
		n.load.OnNodeHeight(i, n.Head(i), n.now())
		if !n.planned.Bandwidths.IsEmpty() {
			n.load.OnBandwidths()
		}
	default:
		n.load.OnNodeDown(i)
	}
}

// sendLoad delivers the requests that are due.
func (n *network) sendLoad() {
	now := n.now()
	for r := n.load.Next(now); r != nil; r = n.load.Next(now) {
		n.processes[r.Node].connect(r)
		if !r.Lookup.IsZero() {
			n.lookUp(r)
			n.load.Finish(r, transfers.Accepted, nil, now)
			continue
		}

		for _, record := range r.Records {
			if record.Time == 0 { // a mint, which the client API would complete
				record.Time = types.TimeOf(now).RoundUp()
				record.Finalize()
			}
		}

		err := n.Merge(r.Node, r.Records...)
		n.load.Finish(r, mergeResult(err), err, now)
	}
}

// lookUp completes a request for a record.
func (n *network) lookUp(r *transfers.Request) {
	ctx := context.Background()
	node := n.Backend(r.Node)
	if node == nil {
		return
	}

	if _, err := node.Record(ctx, r.Lookup); errdefs.KindOf(err) != errdefs.NotFound {
		return
	}
	if status, err := node.Status(ctx); err == nil {
		r.MissingAt = &status
	}
}

func mergeResult(err error) transfers.Result {
	switch kind := errdefs.KindOf(err); {
	case err == nil:
		return transfers.Accepted
	case errors.Is(err, errdefs.ErrStopping):
		return transfers.Unreachable
	case errors.Is(err, errdefs.ErrLineFull):
		return transfers.LineFull
	case kind == errdefs.ResourceExhausted || kind == errdefs.Unavailable:
		return transfers.Overloaded
	}

	return transfers.Invalid
}
