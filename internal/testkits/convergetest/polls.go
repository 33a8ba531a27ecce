package convergetest

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/rpc/message"
)

// polls runs the monitor of one operator process. It implements nodemonitor.Simulator.
type polls struct {
	world   *world
	monitor *nodemonitor.Monitor

	worker      *worker // nil until a network is tracked
	connections [maxNodes]*connection

	pollTime    second // of the last snapshot; 0: there is none
	contactTime second // of the last one for which it could reach nodes
}

type worker struct {
	ctx   context.Context
	wake  <-chan struct{}
	run   func(isWoken bool) time.Duration
	dueAt second
}

func (p *polls) start() *nodemonitor.Monitor {
	p.monitor = nodemonitor.NewMonitor(nodemonitor.Timing{Clock: p.world.clock, Simulator: p, RequestTimeout: time.Hour}) // in real time

	return p.monitor
}

func (p *polls) Schedule(ctx context.Context, wake <-chan struct{}, run func(bool) time.Duration) {
	p.worker = &worker{ctx: ctx, wake: wake, run: run}
	p.connections = [maxNodes]*connection{}
}

func (p *polls) tick() {
	w, outages := p.world, p.world.operator.outages
	if p.worker == nil || p.worker.ctx.Err() != nil {
		return
	}

	for _, c := range p.connections {
		if c != nil && !c.isClosed && c.Err() != nil && w.now >= outages.isolatedUntil {
			c.isClosed = true
			c.onReset()
		}
	}

	isWoken := len(p.worker.wake) > 0
	if w.now < outages.lateUntil || (!isWoken && w.now < p.worker.dueAt) {
		return
	}
	if isWoken {
		<-p.worker.wake
	}

	// The rounding removes the monitor's jitter, which no seed determines.
	p.worker.dueAt = w.now + second(p.worker.run(isWoken).Round(time.Second)/time.Second)

	if p.monitor.Snapshot(networkKey) != nil {
		p.pollTime = w.now
		if w.now >= outages.isolatedUntil {
			p.contactTime = w.now
		}
	}
}

// noteForgotten follows each reconcile, which can drop the polls of a chain.
func (p *polls) noteForgotten() {
	if p.monitor != nil && p.monitor.Snapshot(networkKey) == nil {
		p.pollTime = 0
		p.contactTime = 0
	}
}

func (p *polls) knowsChain() bool {
	return p.pollTime != 0 && p.monitor.Snapshot(networkKey).Validators != nil
}

var errRefused = errors.New("connection refused")

func (p *polls) Dial(address string, onReset func()) (poll.Connection, error) {
	w := p.world
	ip, _, err := net.SplitHostPort(address)
	check(err)

	for i := range w.nodes {
		if w.cluster.members[i].pod.address() == ip && w.nodes[i].isRunning && w.api.admitsOperator(i) {
			c := &connection{client: client{world: w, index: i}, startedAt: w.nodes[i].startedAt, onReset: onReset}
			p.connections[i] = c
			return c, nil
		}
	}

	return nil, errRefused
}

// connection implements poll.Connection.
type connection struct {
	client
	startedAt second // of the node's process
	onReset   func()
	isClosed  bool
}

// Status is the first request of a poll, so that the others need not time out.
func (c *connection) Status(ctx context.Context) (message.Status, error) {
	if w := c.world; !w.responds(c.index) || w.now < w.operator.outages.isolatedUntil {
		return message.Status{}, context.DeadlineExceeded
	}

	return c.client.Status(ctx)
}

func (c *connection) Err() error {
	if n := &c.world.nodes[c.index]; !n.isRunning || n.startedAt != c.startedAt {
		return net.ErrClosed
	}

	return nil
}

func (c *connection) AllowLists(bool) {}
func (c *connection) Close()          { c.isClosed = true }
