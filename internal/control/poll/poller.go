// Package poll derives the state of a network from the responses of its nodes: which of them have caught up, which has
// the confirmed height, and the lists that this one reports. Operator, laptop and simulator share it.
//
// It has no clock, goroutines or connections. A driver makes one poll in three steps: Begin, then Ask or Fail for each
// node that has an address, then Finish. While a network test runs, package inspect continues from the View.
package poll

import (
	"context"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/node/types"
)

// Network is a network to poll.
type Network struct {
	ID      types.Hash // of the genesis: nodes of other networks do not count
	Targets []Target

	// Trusted requests all new blocks instead of the newest ten, and keeps the guests of the fairness audit.
	Trusted bool
}

// Target is a node to poll. If anything but its stake changes, it is a new node without a history.
type Target struct {
	Name     string
	Key      types.PublicKey // public signing key: a node with another key does not count
	Stake    uint64          // of the spec, in tokens; 0: a full node, or a validator that is leaving
	Address  string          // host:port of the client API; empty: it has none
	Instance string          // identifies the process, such as the UID of its pod
}

// Result is the outcome of a poll. Later polls do not change it.
type Result struct {
	Nodes []Node // in the order of the targets
	Head  *Node  // the one with the confirmed height, see conditions.ConfirmedHead; nil: no node responded
	Lists
}

// IsComplete reports whether no node timed out, and the head has sent its lists.
func (r Result) IsComplete() bool {
	timedOut := func(n Node) bool { return n.HasTimedOut() }

	return !slices.ContainsFunc(r.Nodes, timedOut) && (r.Head == nil || r.Validators != nil)
}

// Poller remembers the previous polls of one network. The zero value is ready for use. Only Ask may be called
// concurrently, for different nodes.
type Poller struct {
	network Network
	nodes   []*Node

	polledAt time.Time // of the last poll
	turn     int       // counts the polls

	head            *Node  // with the confirmed height at the last poll; nil: no node responded
	confirmedHeight uint64 // of the last head
	required        requiredHeight
	lists           listCache
}

// Begin starts a poll, and returns the nodes in the order of the targets. A target that did not change has the same
// node as in the last poll.
func (p *Poller) Begin(network Network) []*Node {
	old := slices.Clone(p.nodes)
	p.network = network
	p.nodes = make([]*Node, len(network.Targets))

	for i, t := range network.Targets {
		k := slices.IndexFunc(old, func(n *Node) bool { return n.is(t) })
		if k < 0 {
			p.nodes[i] = newNode(t)
			continue
		}

		p.nodes[i] = old[k]
		p.nodes[i].Stake = t.Stake
		old = slices.Delete(old, k, k+1)
	}

	return p.nodes
}

// Finish ends a poll: it finds the head, and requests from it what concerns the whole network. If these requests
// fail, the next poll repeats them. now is the time after the last Ask.
func (p *Poller) Finish(ctx context.Context, t Transport, now time.Time) Result {
	p.polledAt = now
	p.turn++
	for _, n := range p.nodes {
		n.history.Record(&n.Node, now)
	}

	if p.head = p.findHead(); p.head != nil {
		p.confirmedHeight = p.head.Status.Height
		p.required.update(p.confirmedHeight, now)

		t.Query(ctx, p.head, p.fetchReferenceBlocks)
		if !p.lists.areNewer(p.head, p.nodes) {
			t.Query(ctx, p.head, func(ctx context.Context, c Client) { p.lists.update(ctx, c, p.head.Status, p.network) })
		}
	}

	p.assess()

	r := Result{Nodes: make([]Node, len(p.nodes)), Lists: p.lists.Lists}
	for i, n := range p.nodes {
		r.Nodes[i] = *n
		if n == p.head {
			r.Head = &r.Nodes[i]
		}
	}

	return r
}

// View is the last poll, for further requests to its nodes. Unlike a Result, it has the nodes that a Transport knows, so
// it is valid only until the next poll begins. Its user must not change them.
type View struct {
	NetworkID types.Hash
	Time      time.Time // when the poll ended
	Turn      int       // counts the polls, so that nodes can take turns

	Nodes []*Node // in the order of the targets
	Head  *Node   // the one with the confirmed height; nil: no node responded
}

// View returns the last poll.
func (p *Poller) View() View {
	return View{NetworkID: p.network.ID, Time: p.polledAt, Turn: p.turn, Nodes: p.nodes, Head: p.head}
}

// Voter returns the head, or an equally high node that counts if the head does not. A node that is cut off accepts
// records that no block includes.
func (p *Poller) Voter() *Node {
	if p.head == nil || p.head.Standing.CountsForQuorum {
		return p.head
	}

	for _, n := range p.nodes {
		if n.Standing.CountsForQuorum && n.Status.Height >= p.confirmedHeight {
			return n
		}
	}
	return p.head
}

func (p *Poller) findHead() *Node {
	list := make([]conditions.Node, len(p.nodes))
	for i, n := range p.nodes {
		list[i] = n.Node
	}

	head := conditions.ConfirmedHead(list, p.lists.Validators)
	for i := range list {
		if head == &list[i] {
			return p.nodes[i]
		}
	}

	return nil
}
