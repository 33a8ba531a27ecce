package testfault

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
)

// Link is what happens to the messages from one node to another. At most one field is set.
type Link struct {
	Disconnected bool // in both directions
	Cut          bool
	Delay        time.Duration
}

// Network is the nodes of a network under faults.
type Network struct {
	faults  []Fault
	running []string
}

// NewNetwork applies the faults of a step to nodes.
func NewNetwork(s *step, nodes []string) Network { return Apply(Of(s), nodes) }

// Apply applies faults to nodes. Several can be of the same kind.
func Apply(faults []Fault, nodes []string) Network {
	stopped := Listed(faults, Stop)
	isStopped := func(name string) bool { return slices.Contains(stopped, name) }

	return Network{faults: faults, running: slices.DeleteFunc(slices.Clone(nodes), isStopped)}
}

// Link returns the fault of the messages from one node to another.
func (n Network) Link(from, to string) Link {
	var l Link
	for _, f := range n.faults {
		if f.Links != nil {
			f.Links.apply(f.step, from, to, &l)
		}
	}

	switch {
	case l.Disconnected:
		return Link{Disconnected: true}
	case l.Cut:
		return Link{Cut: true}
	}
	return l
}

// Order returns what a node must do for a test; false: nothing.
func (n Network) Order(test, node string) (message.Faults, bool) {
	order := message.Faults{Test: test}
	if len(n.faults) == 0 || !slices.Contains(n.running, node) {
		return order, false
	}

	for _, f := range n.faults {
		if f.Misbehavior != nil && slices.Contains(f.Validators, node) {
			*f.Misbehavior.flag(&order) = true
		}
	}

	for _, other := range n.running {
		switch l := n.Link(node, other); {
		case other == node:
		case l.Disconnected:
			order.Disconnect = append(order.Disconnect, other)
		case l.Cut:
			order.Cut = append(order.Cut, other)
		case l.Delay > 0:
			if order.Delay == nil {
				order.Delay = map[string]time.Duration{}
			}
			order.Delay[other] = l.Delay
		}
	}

	return order, !order.IsEmpty()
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
func (n Network) Groups() map[string]int {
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
				if groups[other] == 0 && n.carries(queue[0], other) && n.carries(other, queue[0]) {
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
