package testfault

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/rpc/message"
)

// Network is the nodes of a network under faults.
type Network struct {
	rules   faultfile.File
	running []string
	fenced  []string // see Fence

	spared  []string // see Between
	earlier faultfile.File
}

// NewNetwork applies the faults of a step to nodes.
func NewNetwork(s *step, nodes []string) Network { return Apply(Of(s), nodes) }

// Between returns the network on the way from one step to the next. The spared nodes run, begin no misbehavior, and
// keep the links between them as they were. All other nodes and links have the faults of the next step.
func Between(previous, next *step, nodes, spared []string) Network {
	n := NewNetwork(next, nodes)
	n.spared = spared
	n.earlier = NewNetwork(previous, nodes).rules
	n.running = slices.DeleteFunc(slices.Clone(nodes), func(name string) bool {
		return slices.Contains(next.Stop, name) && !n.spares(name)
	})
	return n
}

func (n Network) spares(node string) bool { return slices.Contains(n.spared, node) }

// Fence returns the network with orders that disconnect the running nodes from stopped ones. A process neither ends
// nor starts at the moment at which its peers get new orders. Without a fence, it would have working links in between.
func (n Network) Fence(stopped []string) Network {
	n.fenced = slices.DeleteFunc(slices.Clone(stopped), n.spares)
	return n
}

// Apply applies faults to nodes. Several can be of the same kind.
func Apply(faults []Fault, nodes []string) Network {
	stopped := Listed(faults, Stop)
	isStopped := func(name string) bool { return slices.Contains(stopped, name) }

	n := Network{running: slices.DeleteFunc(slices.Clone(nodes), isStopped)}
	for _, f := range faults {
		n.rules.Faults = append(n.rules.Faults, f.Rule())
	}
	return n
}

// Rule returns what the nodes do for a fault.
func (f Fault) Rule() faultfile.Fault {
	if f.rule == nil {
		return faultfile.Fault{}
	}
	return f.rule(f.step)
}

// Link returns the fault of the messages from one node to another.
func (n Network) Link(from, to string) faultfile.Link {
	if n.spares(from) && n.spares(to) {
		return n.earlier.Link(from, to)
	}
	return n.rules.Link(from, to)
}

// Order returns what a node must do for a test; false: nothing.
func (n Network) Order(test, node string) (order message.Faults, hasFaults bool) {
	switch {
	case n.spares(node):
		order = n.sparedOrder(node)
	case len(n.rules.Faults) > 0 && slices.Contains(n.running, node):
		order = n.rules.Order(node, n.running)
	}
	if slices.Contains(n.running, node) {
		order.Disconnect = append(order.Disconnect, n.fenced...)
	}
	order.Test = test

	return order, !order.IsEmpty()
}

func (n Network) sparedOrder(node string) message.Faults {
	order := n.rules.Order(node, slices.DeleteFunc(slices.Clone(n.running), n.spares))
	kept := n.earlier.Order(node, slices.DeleteFunc(slices.Clone(n.running), func(peer string) bool { return !n.spares(peer) }))

	order.Disconnect = append(order.Disconnect, kept.Disconnect...)
	order.Cut = append(order.Cut, kept.Cut...)
	if kept.Delay != nil {
		maps.Copy(kept.Delay, order.Delay)
		order.Delay = kept.Delay
	}

	for _, k := range Kinds {
		if m := k.Misbehavior; m != nil && !m.IsOrdered(kept) {
			*m.flag(&order) = false
		}
	}
	return order
}

// CountLinks returns how many pairs of running nodes have a kind of fault, in any direction.
func (n Network) CountLinks(f *LinkFault) (count int) {
	for i, a := range n.running {
		for _, b := range n.running[:i] {
			if f.Is(n.Link(a, b)) || f.Is(n.Link(b, a)) {
				count++
			}
		}
	}
	return count
}

// Groups numbers the groups of running nodes that can agree on a block, from 1. A node asks its peers for missing
// messages, also for those of others. So a group is connected by links that work in both directions.
// With cut links, a chain can also continue without such a group.
func (n Network) Groups() map[string]int { return n.GroupsWithin(math.MaxInt64) }

// GroupsWithin is like Groups, but does not use the links with a longer delay.
func (n Network) GroupsWithin(maxDelay time.Duration) map[string]int {
	works := func(from, to string) bool { return n.carries(from, to) && n.Link(from, to).Delay <= maxDelay }
	groups := map[string]int{}
	last := 0

	for _, first := range n.running {
		if groups[first] > 0 {
			continue
		}
		last++
		groups[first] = last

		for queue := []string{first}; len(queue) > 0; queue = queue[1:] {
			for _, other := range n.running {
				if groups[other] == 0 && works(queue[0], other) && works(other, queue[0]) {
					groups[other] = last
					queue = append(queue, other)
				}
			}
		}
	}
	return groups
}

func (n Network) carries(from, to string) bool {
	l := n.Link(from, to)
	return !l.Disconnected && !l.Cut
}

// IsHeard reports whether the messages of a node reach another one.
func (n Network) IsHeard(node string) bool {
	return slices.ContainsFunc(n.running, func(other string) bool { return other != node && n.carries(node, other) })
}
