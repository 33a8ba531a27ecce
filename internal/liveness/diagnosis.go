package liveness

import (
	"slices"

	"github.com/posnet/posnet/node/rpc/message"
)

// Diagnose returns why a node expects no next block, from its own reports; nil: it does expect one.
func Diagnose(s message.Status, list message.Validators, peers []message.Peer) *message.Halt {
	if !s.Ready && slices.ContainsFunc(peers, func(p message.Peer) bool { return p.Height > s.Height }) {
		return nil // its validators may be outdated
	}

	n := observe(s, list, peers)
	if halt := n.Halt(); halt != nil || !n.isCutOff(s.Name) {
		return halt
	}
	return newHalt(message.HaltCutOff, "%s is cut off from too many validators", s.Name)
}

// observe returns the network as a node sees it. A peer that a fault hides from it counts as running.
func observe(s message.Status, list message.Validators, peers []message.Peer) Network {
	n := FromValidators(list, func(v message.Validator) State { return VotingIf(v.Online) })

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

	for i, v := range n.Nodes {
		switch {
		case faults.Order(v.Name, nil).Withhold:
			n.Nodes[i].State = Withholding
		case faults.Link(s.Name, v.Name).Disconnected:
			n.Nodes[i].State = Voting
		}
	}
	n.Drops = func(from, to string) bool {
		link := faults.Link(from, to)
		return link.Disconnected || link.Cut
	}
	return n
}
