package nodemonitor

import (
	"context"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// connection is the link to one node.
type connection struct {
	client poll.Connection // nil: not connected
	faults message.Faults  // that were ordered last
	missed []string        // see Snapshot.MissedFaults
	resets resetHistory

	startedAt message.Timestamp // of the process that got the last order
	duration  time.Duration     // of the last order
}

// pollNode asks a node for its status, and renews its faults.
func (p *Poller) pollNode(ctx context.Context, n *poll.Node, c *connection) {
	ctx, cancel := context.WithTimeout(ctx, p.timeout())
	defer cancel()

	c.missed = p.findMissed(c.missed, nil)
	if err := p.connect(ctx, c, n.Address); err != nil {
		n.Fail(err)
		return
	}

	if err := p.state.Ask(ctx, n, c.client); err != nil {
		p.disconnect(c)
	} else if n.Status != nil {
		c.missed = p.findMissed(c.missed, n.Status)
		p.renewFaults(ctx, c, n.Name, n.Status)
	}
}

// findMissed returns the confirmed faults that a node has missed before, or lacks in a status. That can be nil.
func (p *Poller) findMissed(before []string, s *message.Status) (missed []string) {
	for _, n := range p.network.ConfirmedFaults {
		lasts := types.Time(n.Until).Std().Sub(p.now()) > time.Second // the node's clock may be ahead
		if slices.Contains(before, n.Fault) || lasts && s != nil && lacksFault(s.Faults, n.Fault) {
			missed = append(missed, n.Fault)
		}
	}
	return missed
}

func lacksFault(s *message.FaultStatus, fault string) bool {
	return s == nil || !slices.ContainsFunc(s.Active, func(f message.ActiveFault) bool { return f.Fault == fault })
}

// renewalAge is the age of an order at which it is renewed. The rest of its duration lets another process continue
// the test if this one ends.
const renewalAge = 3 * time.Second

// renewFaults orders the desired faults of a node, and ends those that it ordered before. Errors have
// no effect: the status contains the actual faults, and the next poll tries again.
func (p *Poller) renewFaults(ctx context.Context, c *connection, name string, status *message.Status) {
	want := p.network.Faults[name]
	duration := orderDuration(want, p.now())
	isDesired := !want.IsEmpty()

	// The faults of a tested network can also be from before this process started.
	isOrdered := !c.faults.IsEmpty() || p.network.IsTested && status.Faults != nil
	isFresh := c.isFresh(status, duration)
	if !isDesired && !isOrdered || isDesired && isFresh && reflect.DeepEqual(want, c.faults) {
		return
	}

	order := want
	order.Duration = duration
	result, err := c.client.SetFaults(ctx, p.network.Authority, order)
	if err != nil {
		return
	}

	c.faults = want
	c.startedAt = status.StartedAt
	c.duration = duration
	if status.Faults = nil; isDesired {
		status.Faults = &result
	}
}

// isFresh reports whether the last order needs no renewal, which would have a duration.
func (c *connection) isFresh(s *message.Status, duration time.Duration) bool {
	switch {
	case s.Faults == nil || s.StartedAt != c.startedAt: // a new process may have read an outdated fault file
		return false
	case duration < message.MaxFaultDuration && c.duration == message.MaxFaultDuration: // it ends before the fault
		return false
	}
	return time.Duration(s.Faults.SecondsLeft)*time.Second >= duration-renewalAge
}

// orderDuration returns how long an order may last. One with notices does not outlast them.
func orderDuration(f message.Faults, now time.Time) time.Duration {
	if len(f.Notices) == 0 {
		return message.MaxFaultDuration
	}

	left := time.Nanosecond // the shortest that a node accepts
	for _, n := range f.Notices {
		left = max(left, types.Time(n.Until).Std().Sub(now))
	}
	return min(left, message.MaxFaultDuration)
}

func (p *Poller) connect(ctx context.Context, c *connection, address string) error {
	if c.client != nil && c.client.Err() == nil {
		return nil
	}
	p.disconnect(c)

	onReset := func() { p.reportReset(c) }
	var err error
	if simulator := p.options.Timing.Simulator; simulator != nil {
		c.client, err = simulator.Dial(address, onReset)
	} else {
		c.client, err = p.dial(ctx, address, onReset)
	}

	return err
}

func (p *Poller) disconnect(c *connection) {
	if c.client != nil {
		c.client.Close()
		c.client = nil
	}
}

// withClient sends requests to a node, if it is connected. n can be nil. The responses may be lists.
func (p *Poller) withClient(ctx context.Context, n *poll.Node, requests func(context.Context, poll.Connection)) {
	c := p.connections[n]
	if c == nil || c.client == nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, p.timeout())
	defer cancel()
	c.client.AllowLists(true)
	defer c.client.AllowLists(false)

	requests(ctx, c.client)
}

// transport implements inspect.Transport with the connections of a poller.
type transport struct{ poller *Poller }

func (t transport) Query(ctx context.Context, n *poll.Node, requests func(context.Context, poll.Client)) {
	t.poller.withClient(ctx, n, func(ctx context.Context, c poll.Connection) { requests(ctx, c) })
}

func (t transport) Broadcast(ctx context.Context, nodes []*poll.Node, r *types.Record) {
	var wg sync.WaitGroup
	for _, n := range nodes {
		if c := t.poller.connections[n].client; c != nil {
			wg.Go(func() { _ = c.Merge(ctx, r) }) // the next poll submits it again
		}
	}
	wg.Wait()
}
