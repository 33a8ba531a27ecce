package simnet

import (
	"slices"
	"strconv"
	"time"

	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/nettest/transfers"
)

// minStartDelay and maxStartDelay limit the time until a node that has run before is up again.
const minStartDelay, maxStartDelay = 100 * time.Millisecond, 500 * time.Millisecond

// process is what the driver knows about the process of a node. The simulator restarts it after an exit.
type process struct {
	isStarted   bool
	isStarting  bool // it is started, and not up yet
	starts      int
	exits       int // before the last start
	transitions []nettest.Transition
	connections []*transfers.Request // the last one of each sender of the load
}

func (p *process) connect(r *transfers.Request) {
	p.connections = slices.DeleteFunc(p.connections, func(old *transfers.Request) bool { return old.Sender == r.Sender })
	p.connections = append(p.connections, r)
}

func (n *network) startNode(i int) {
	p := &n.processes[i]
	if p.isStarted {
		return
	}

	p.isStarted = true
	p.starts++
	p.exits, _ = n.Exits(i)
	if p.starts == 1 {
		n.Start(i)
		return
	}

	p.isStarting = true
	start := p.starts
	n.After(between(n.startDelays, minStartDelay, maxStartDelay), func() {
		if p.isStarted && p.starts == start {
			p.isStarting = false
			n.applyLinks(i, n.names)
			n.Start(i)
			_ = n.SetMisbehavior(i, n.orders.Faults[n.names[i]]) // like the fault file; the next poll reports an error
		}
	})
}

func (n *network) stopNode(i int) {
	n.processes[i].isStarted = false
	n.Stop(i)
}

func (n *network) recordTransition(i int, isStart bool) {
	p := &n.processes[i]
	p.transitions = plan.AddTransition(p.transitions, nettest.Transition{Time: n.now(), IsStart: isStart})

	for _, r := range p.connections {
		n.load.Disconnect(r, n.now())
	}
	p.connections = nil
	n.reportNode(i, isStart)
}

func (n *network) observeProcess(i int) nettest.Process {
	p := n.processes[i]
	exits, reason := n.Exits(i)

	out := nettest.Process{Crashes: exits - p.exits, Exit: reason}
	if p.isStarted && !p.isStarting {
		out.Instance = strconv.Itoa(p.starts)
	}

	return out
}
