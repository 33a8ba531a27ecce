package loadgen

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/nettest/transfers"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// This file connects a schedule of package transfers to the clock and to nodes.

// nodeDialer opens the connections of a load.
type nodeDialer = failover.Dialer[*client.Client, client.Options]

// requestSource is the schedule of a load, with its state. The driver holds the lock during each call.
type requestSource interface {
	// Next returns a request to send now, or else when to call again. sender is 0 without Pipelines.
	Next(sender int, now time.Time) (*transfers.Request, time.Time)
	Finish(r *transfers.Request, result transfers.Result, err error, now time.Time)
	Disconnect(r *transfers.Request, now time.Time)
	// OnBlock is called once for each block, in their order.
	OnBlock(height uint64, records []*types.Record, now time.Time)
}

// driver sends the requests of a schedule, and reports responses and blocks. Set its fields before Start.
type driver struct {
	Schedule requestSource
	Lock     sync.Locker
	Dialer   *nodeDialer // its timeout also limits requests
	Nodes    []string    // addresses of client APIs; Lock guards them, and more can be appended
	Height   uint64      // of the newest block that the schedule knows; Lock guards it

	Streams      []int         // for each stream of blocks, the index of its first node, for which it waits
	StallTimeout time.Duration // without a block, after which a stream changes its node

	// Pipelines is the number of senders if they do not wait for responses. Each has a goroutine, which calls
	// AfterSend without the lock, and has at most MaxRequests open. 0: each sender has one request at most.
	Pipelines, MaxRequests int
	AfterSend              func(r *transfers.Request, now time.Time)

	// OnViolation, if set, is called with the lock if a node has another network or leaves out blocks.
	OnViolation func(error)

	// OnHeartbeat, if set, is called with the lock after each heartbeatInterval.
	OnHeartbeat func(now time.Time)

	connections []connection    // by sender
	wake        []chan struct{} // by goroutine that calls Next
	cancel      context.CancelFunc
	wg          sync.WaitGroup
}

type connection struct {
	client  *client.Client // nil: none yet
	session int
}

// Start starts the goroutines. They run until Close.
func (d *driver) Start() {
	ctx, cancel := context.WithCancel(context.Background())
	d.cancel = cancel
	d.connections = make([]connection, max(len(d.Nodes), transfers.MaxSenders))
	for range max(1, d.Pipelines) {
		d.wake = append(d.wake, make(chan struct{}, 1))
	}

	for sender := range d.wake {
		d.wg.Go(func() { d.sendRequests(ctx, sender) })
	}
	for _, first := range d.Streams {
		d.wg.Go(func() { d.streamBlocks(ctx, first) })
	}
	if d.OnHeartbeat != nil {
		d.wg.Go(func() { d.sendHeartbeats(ctx) })
	}
}

func (d *driver) sendHeartbeats(ctx context.Context) {
	for pause.For(ctx, heartbeatInterval) {
		d.Lock.Lock()
		d.OnHeartbeat(time.Now())
		d.Lock.Unlock()
	}
}

// Close ends all connections. The caller must not hold the lock.
func (d *driver) Close() {
	d.cancel()
	d.wg.Wait()
}

// update changes the schedule, which can make requests possible.
func (d *driver) update(change func(now time.Time)) {
	d.Lock.Lock()
	change(time.Now())
	d.Lock.Unlock()

	for _, wake := range d.wake {
		select {
		case wake <- struct{}{}:
		default:
		}
	}
}

func (d *driver) nodes() []string {
	d.Lock.Lock()
	defer d.Lock.Unlock()

	return d.Nodes
}

func (d *driver) reportViolation(err error) {
	if d.OnViolation != nil {
		d.OnViolation(err)
	}
}

func (d *driver) sendRequests(ctx context.Context, sender int) {
	for ctx.Err() == nil {
		d.Lock.Lock()
		r, next := d.Schedule.Next(sender, time.Now())
		d.Lock.Unlock()

		switch {
		case r == nil:
			select {
			case <-ctx.Done():
			case <-d.wake[sender]:
			case <-time.After(time.Until(next)):
			}
		case d.Pipelines == 0:
			d.wg.Go(func() { d.send(ctx, r) })
		default:
			d.send(ctx, r)
			d.AfterSend(r, time.Now())
		}
	}
}

// send starts a request. It closes the connection if the response takes too long.
func (d *driver) send(ctx context.Context, r *transfers.Request) {
	c, err := d.connect(ctx, r)
	if err != nil {
		d.update(func(now time.Time) {
			if errors.As(err, new(*failover.OtherNetworkError)) {
				d.reportViolation(err)
			}
			d.Schedule.Finish(r, transfers.Unreachable, err, now)
		})
		return
	}

	timeout := time.AfterFunc(d.Dialer.Timeout, c.Close)
	finish := func(err error) {
		if !timeout.Stop() && err != nil {
			err = fmt.Errorf("no response within %v: %w", d.Dialer.Timeout, err)
		}
		d.finish(r, err)
	}

	if !r.Lookup.IsZero() {
		finish(lookUp(ctx, c, r))
		return
	}

	encoded, err := encode(r)
	if err == nil {
		err = c.SendMerge(ctx, encoded, finish)
	}
	if err != nil {
		finish(err)
	}
}

// lookUp completes a request for a record.
func lookUp(ctx context.Context, c *client.Client, r *transfers.Request) error {
	known, err := c.Record(ctx, r.Lookup)
	switch refusal, isRefused := errors.AsType[*client.Error](err); {
	case known.State == message.Dropped && known.ReasonCode == message.ReasonRejected:
		r.DropReason = known.Reason
	case !isRefused || refusal.Status != message.StatusNotFound:
		return err
	}

	status, err := c.Status(ctx)
	if err == nil {
		r.MissingAt = &status
	}

	return err
}

func (d *driver) finish(r *transfers.Request, err error) {
	if err == nil { // frequent, and no reason to wake a sender before its time
		d.Lock.Lock()
		defer d.Lock.Unlock()

		d.Schedule.Finish(r, transfers.Accepted, nil, time.Now())
		return
	}

	d.update(func(now time.Time) { d.Schedule.Finish(r, resultOf(err), err, now) })
}

func resultOf(err error) transfers.Result {
	switch rejection, isRejection := errors.AsType[*client.Error](err); {
	case !isRejection:
		return transfers.Unreachable
	case rejection.Reason == message.ReasonLineFull:
		return transfers.LineFull
	case rejection.IsTemporary():
		return transfers.Overloaded
	default:
		return transfers.Invalid
	}
}

func encode(r *transfers.Request) ([]json.RawMessage, error) {
	encoded := r.Encoded
	for _, record := range r.Records {
		text, err := record.MarshalJSON()
		if err != nil {
			return nil, err
		}
		encoded = append(encoded, text)
	}

	return encoded, nil
}

// connect returns the connection for the session of a request. The calls for one sender never overlap.
func (d *driver) connect(ctx context.Context, r *transfers.Request) (*client.Client, error) {
	current := &d.connections[r.Sender]
	if current.client != nil {
		if current.session == r.Session {
			return current.client, nil
		}
		current.client.Close()
	}

	n, err := d.Dialer.Dial(ctx, d.nodes()[r.Node], client.Options{MaxInFlightRequests: d.MaxRequests})
	if err != nil {
		return nil, err
	}
	*current = connection{n.Client, r.Session}

	d.wg.Go(func() {
		select {
		case <-ctx.Done():
		case <-n.Client.Done():
		}
		n.Client.Close()
		d.update(func(now time.Time) { d.Schedule.Disconnect(r, now) })
	})

	return n.Client, nil
}
