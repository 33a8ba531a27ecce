package liveness

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/rpc/message"
)

// Diagnose returns why a node expects no next block, from its own reports; nil: it does expect one.
func Diagnose(s message.Status, list message.Validators, peers []message.Peer) *message.Halt {
	return new(Cache).Diagnose(s, list, peers)
}

// Cache keeps the last diagnosis of one node. With faults of links, the work is cubic in the number of nodes, and any
// client can ask for it.
type Cache struct{ last *diagnosis }

type diagnosis struct {
	nodes   []Node
	notices []string
	halt    *message.Halt
}

// Diagnose is like the function.
func (c *Cache) Diagnose(s message.Status, list message.Validators, peers []message.Peer) *message.Halt {
	if !s.Ready && slices.ContainsFunc(peers, func(p message.Peer) bool { return p.Height > s.Height }) {
		return nil // its validators may be outdated
	}

	n := observe(s, list, peers)
	d := &diagnosis{nodes: n.Nodes, notices: notices(s)}
	if last := c.last; last != nil && slices.Equal(last.nodes, d.nodes) && slices.Equal(last.notices, d.notices) {
		return last.halt
	}

	if d.halt = n.Halt(); d.halt == nil && n.isCutOff(s.Name) {
		d.halt = newHalt(message.HaltCutOff, "%s is cut off from too many validators", s.Name)
	}
	c.last = d

	return d.halt
}

// observe returns the network as a node sees it. A peer that a fault hides from it counts as running.
func observe(s message.Status, list message.Validators, peers []message.Peer) Network {
	absences := Absences(s)
	n := FromValidators(list, func(v message.Validator) State { return cmp.Or(VotingIf(v.Online), absences[v.Name]) })

	self := message.Peer{Name: s.Name, Key: s.Key, Online: true, Suspended: !s.Voting}
	for _, p := range append([]message.Peer{self}, peers...) {
		switch i := slices.IndexFunc(list.Validators, func(v message.Validator) bool { return v.Key == p.Key }); {
		case i < 0:
			n.Nodes = append(n.Nodes, Node{Name: p.Name, State: VotingIf(p.Online)})
		case p.Suspended:
			n.Nodes[i].State = Suspended
		}
	}

	faults := knownFaults(s)
	if len(faults.Faults) == 0 {
		return n
	}

	stopped := stoppedNodes(s)
	for i, v := range n.Nodes {
		switch isHidden := faults.Link(s.Name, v.Name).Disconnected; {
		case slices.Contains(stopped, v.Name), v.State == Offline && !isHidden:
			n.Nodes[i].State = Offline
		case faults.Order(v.Name, nil).Withhold:
			n.Nodes[i].State = Withholding
		case isHidden:
			n.Nodes[i].State = Voting
		}
	}

	if !slices.ContainsFunc(faults.Faults, func(f faultfile.Fault) bool { return len(f.Disconnect)+len(f.Cut) > 0 }) {
		return n
	}
	n.Drops = func(from, to string) bool {
		link := faults.Link(from, to)
		return link.Disconnected || link.Cut
	}
	return n
}
