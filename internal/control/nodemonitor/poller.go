package nodemonitor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/control/inspect"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
)

// requestTimeout of all requests to one node during a poll, including a new connection. A
// node that exceeds it does not count as caught up. If it responded before, it keeps its status
// until the second timeout in a row. Responses take milliseconds.
const requestTimeout = 2 * time.Second

// ledgerTimeouts is the number of request timeouts that PollLedger may take in all. It asks several nodes in turn, and
// slow ones must not delay the renewal of faults.
const ledgerTimeouts = 3

// In a cluster, tenants choose the image of the nodes. A response that exceeds these limits
// closes the connection, and the node counts as offline.
var (
	// statusLimits of a status, which has up to 7 KiB, 12 KiB of faults and 6 KiB of equivocators, and of
	// ten winners.
	statusLimits = client.Limits{Bytes: 32 << 10, Values: 2048}
	// listLimits of the validators, the pools, the fairness audit and the evidence of the largest network.
	listLimits = client.Limits{Bytes: 256 << 10, Values: 8192}
)

// Options adapts a Poller to its caller.
type Options struct {
	// Trusted removes the limits of responses, and requests all new blocks instead of the
	// newest ten. It is for nodes that the caller started itself.
	Trusted bool
	// OnDisconnect is called when a node closes its connection; nil: not needed.
	OnDisconnect func()
	// IsBrief requests no more from trusted nodes than from others.
	IsBrief bool
	// Timing is for tests and simulations.
	Timing Timing
}

// Poller polls the nodes of one network. It keeps one connection to each. It must not be used
// concurrently.
type Poller struct {
	options     Options
	network     Network
	state       poll.Poller
	inspector   inspect.Inspector
	connections map[*poll.Node]*connection
	wg          sync.WaitGroup // connections that are being closed or watched
	isComplete  bool           // of the last poll, see poll.Result
	hasBackoff  bool           // OnDisconnect is not called for repeated resets, see resetHistory
}

// NewPoller returns a poller without connections.
func NewPoller(o Options) *Poller {
	o.Timing = o.Timing.WithDefaults()
	return &Poller{options: o}
}

func (p *Poller) now() time.Time { return p.options.Timing.Clock.Now() }

func (p *Poller) timeout() time.Duration { return p.options.Timing.RequestTimeout }

// Close closes all connections.
func (p *Poller) Close() {
	for _, c := range p.connections {
		p.disconnect(c)
	}
	p.wg.Wait()
}

// Poll requests the status of every node. A node that does not respond is offline, which is not
// an error. If ctx ends meanwhile, the result is incomplete.
func (p *Poller) Poll(ctx context.Context, n Network) *Snapshot {
	var wg sync.WaitGroup
	for _, node := range p.begin(n) {
		if c := p.connections[node]; node.Address != "" {
			wg.Go(func() { p.pollNode(ctx, node, c) })
		}
	}
	wg.Wait()

	result := p.state.Finish(ctx, transport{p}, p.now())
	p.isComplete = result.IsComplete()

	return p.snapshot(result)
}

// PollLedger submits the record of a test and reads its accounts and blocks, through the nodes of the last poll.
// After an error the result is incomplete, and the next call tries again.
func (p *Poller) PollLedger(ctx context.Context, o nettest.LedgerOrders) (l nettest.Ledger) {
	ctx, cancel := context.WithTimeout(ctx, ledgerTimeouts*p.timeout())
	defer cancel()

	return p.inspector.Ledger(ctx, transport{p}, p.state.View(), o)
}

// begin returns the nodes to poll. It keeps the connections of targets that did not change.
func (p *Poller) begin(n Network) []*poll.Node {
	network := poll.Network{ID: n.ID, Targets: n.Targets, Trusted: p.options.Trusted && !p.options.IsBrief}
	p.network = n
	nodes := p.state.Begin(network)

	old := p.connections
	p.connections = make(map[*poll.Node]*connection, len(nodes))
	for _, node := range nodes {
		p.connections[node] = cmp.Or(old[node], &connection{})
		delete(old, node)
	}
	for _, removed := range old {
		p.disconnect(removed)
	}

	return nodes
}

func (p *Poller) snapshot(r poll.Result) *Snapshot {
	s := &Snapshot{
		Time: p.now(), Nodes: make([]Node, len(r.Nodes)),
		Validators: r.Validators, Staking: r.Staking, Fairness: r.Fairness,
		Evidence: r.Evidence, ProposalEvidence: r.ProposalEvidence, MissedFaults: map[string][]string{},
	}

	for n, c := range p.connections {
		if len(c.missed) > 0 {
			s.MissedFaults[n.Name] = c.missed
		}
	}

	for i := range r.Nodes {
		n := &r.Nodes[i]
		s.Nodes[i] = Node{
			Node: n.Node, Key: n.Key, Pod: n.Instance, IsCaughtUp: n.State == poll.CaughtUp, Unknown: n.State == poll.Unknown,
			Issue: n.Mismatch, WrongIdentity: n.Mismatch != "", Standing: n.Standing, OldestBlock: n.OldestBlock,
		}
		if n.Err != nil {
			s.Nodes[i].Issue = fmt.Sprintf("%s does not respond: %s", n.Name, p.rootCause(n.Err))
		}
		if n == r.Head {
			s.Head = &s.Nodes[i]
		}
	}

	return s
}

// rootCause returns an error without the parts that differ between attempts, such as ports, so
// that the status does not change with each of them.
func (p *Poller) rootCause(err error) string {
	if poll.IsTimeout(err) {
		return fmt.Sprintf("timeout after %v", p.timeout())
	}
	for {
		cause := errors.Unwrap(err)
		if cause == nil {
			return err.Error()
		}
		err = cause
	}
}

func (p *Poller) limits(l client.Limits) client.Limits {
	if p.options.Trusted {
		return client.Limits{}
	}
	return l
}
