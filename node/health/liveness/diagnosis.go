package liveness

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/rpc/message"
)

// Diagnosis is what one node concludes from its own reports.
type Diagnosis struct {
	Halt   *message.Halt   // nil if the node expects a next block
	Quorum *message.Quorum // nil if the node cannot know it, because it catches up or is cut off
}

// Diagnose returns whether a node expects a next block, and from whom.
func Diagnose(s message.Status, list message.Validators, peers []message.Peer) Diagnosis {
	return new(Cache).Diagnose(s, list, peers)
}

// Cache keeps the last diagnosis of one node. With faults of links, the work is cubic in the number of nodes, and any
// client can ask for it.
type Cache struct{ last *cached }

type cached struct {
	nodes            []Node
	notices, unheard []string
	result           Diagnosis
}

// Diagnose is like the function.
func (c *Cache) Diagnose(s message.Status, list message.Validators, peers []message.Peer) Diagnosis {
	if !s.Ready && slices.ContainsFunc(peers, func(p message.Peer) bool { return p.Height > s.Height }) {
		return Diagnosis{} // its validators may be outdated
	}

	n := observe(s, list, peers)
	now := &cached{nodes: n.Nodes, notices: notices(s), unheard: s.Unheard}
	if c.last == nil || !c.last.hasInputsOf(now) {
		now.result = n.diagnose(s)
		c.last = now
	}
	return c.last.result
}

func (c *cached) hasInputsOf(other *cached) bool {
	return slices.Equal(c.nodes, other.nodes) && slices.Equal(c.notices, other.notices) && slices.Equal(c.unheard, other.unheard)
}

// diagnose takes the network as the node of a status sees it.
func (n Network) diagnose(s message.Status) Diagnosis {
	// In a halt that faults cause, correct validators wait, and seem silent to a node that is a step ahead. For example,
	// one that withholds counts its own prevote, and then misses the precommits of all others.
	if s.Faults != nil {
		if explained := n.withoutAbsences(); explained.Halt() != nil {
			n = explained
		}
	}

	halt := n.Halt()
	if halt == nil && n.isCutOff(s.Name) {
		return Diagnosis{Halt: newHalt(message.HaltCutOff, "%s is cut off from too many validators", s.Name)}
	}

	reached := n.applyDrops()
	q := reached.count()
	switch {
	case halt != nil:
	case reached.needsOneValidator():
		q.Outlook = message.OutlookTight
	case s.Faults == nil && len(s.Unheard) == 0: // otherwise, a validator that counts may be of no help
		q.Outlook = message.OutlookSpare
	}
	return Diagnosis{Halt: halt, Quorum: q}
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
