// Package liveness decides whether a chain can make its next block. That takes a quorum of validators whose votes reach
// each other, and among them one that can propose. Nodes, clients, commands and the operator share this rule.
//
// Each node is a Witness of its peers. Diagnose is the view of one node, and Assess combines those of all. The package
// is pure.
package liveness

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/rpc/message"
)

// State is whether a node votes, or why it does not.
type State string

// The states of a node, as messages name them.
const (
	Voting      State = ""
	Offline     State = "offline"
	Suspended   State = "not voting yet" // double-sign protection holds it back
	Withholding State = "withholding votes"
	Behind      State = "behind" // it is connected, but its peers see it stay behind
	Silent      State = "silent" // it is connected, but its votes do not reach its peers

	cutOff State = "cut off" // it would vote, but faults drop too many of its messages
)

// IsAbsence reports whether a node seems to run without faults, but its peers do not count it.
func (s State) IsAbsence() bool { return s == Behind || s == Silent }

// IsFault reports whether an ordered fault keeps a running node from voting.
func (s State) IsFault() bool { return s == Withholding || s == cutOff }

// Node is a validator or a full node at the next height.
type Node struct {
	Name       string
	Stake      uint64 // effective
	IsNewcomer bool   // the height is below its drawFrom
	State      State
}

// Network is what the next block depends on.
type Network struct {
	Nodes []Node
	// Drops reports whether a fault drops the messages from one node to another; nil: none does.
	Drops func(from, to string) bool
}

// FromValidators returns the network of a list that a node has reported.
func FromValidators(list message.Validators, state func(message.Validator) State) (n Network) {
	for _, v := range list.Validators {
		n.Nodes = append(n.Nodes, Node{Name: v.Name, Stake: v.EffectiveStake, IsNewcomer: v.DrawFrom > list.Height, State: state(v)})
	}
	return n
}

// VotingIf returns Voting or Offline.
func VotingIf(canVote bool) State {
	if canVote {
		return Voting
	}
	return Offline
}

// Halt returns why there can be no next block; nil: there can be one.
func (n Network) Halt() *message.Halt {
	total := n.total()
	if online := n.stake(func(i int) bool { return n.Nodes[i].State != Offline }); !quorum.IsReached(online, total) {
		return newHalt(message.HaltNoQuorum,
			"only %d of %d stake is online: blocks need more than two thirds, so start more validators", online, total)
	}

	n = n.applyDrops()
	if voting := n.stake(n.votes); !quorum.IsReached(voting, total) {
		return newHalt(message.HaltNoQuorum,
			"only %d of %d stake can vote, and blocks need more than two thirds (%s)", voting, total, describeAbsent(n.Nodes))
	}

	if proposers := n.proposers(); !slices.ContainsFunc(proposers, func(p Node) bool { return p.State == Voting }) {
		return newHalt(message.HaltNoProposer,
			"no validator that can propose is online and voting (%s): the others are new, and not in the draw yet",
			describeAbsent(proposers))
	}
	return nil
}

// LacksProposer reports whether a quorum votes, but none of its validators can propose.
func (n Network) LacksProposer() bool {
	halt := n.Halt()
	return halt != nil && halt.Reason == message.HaltNoProposer
}

// proposers returns the validators in the draw, like ledger.EligibleValidators.
func (n Network) proposers() []Node {
	drawn := slices.DeleteFunc(slices.Clone(n.Nodes), func(v Node) bool { return v.Stake == 0 })
	if slices.ContainsFunc(drawn, func(v Node) bool { return !v.IsNewcomer }) {
		drawn = slices.DeleteFunc(drawn, func(v Node) bool { return v.IsNewcomer })
	}
	return drawn
}

func (n Network) index(name string) int {
	return slices.IndexFunc(n.Nodes, func(v Node) bool { return v.Name == name })
}

func (n Network) votes(i int) bool { return n.Nodes[i].State == Voting }

func (n Network) total() uint64 { return n.stake(func(int) bool { return true }) }

func (n Network) stake(counts func(int) bool) (sum uint64) {
	for i, v := range n.Nodes {
		if counts(i) {
			sum += v.Stake
		}
	}
	return sum
}

func newHalt(reason message.HaltReason, format string, args ...any) *message.Halt {
	return &message.Halt{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// maxListedNames keeps the message of a large network readable.
const maxListedNames = 5

// describeAbsent returns a phrase such as "offline: alice; withholding votes: bob, carol".
func describeAbsent(nodes []Node) string {
	var parts []string
	for _, state := range []State{Offline, Suspended, Withholding, Behind, Silent, cutOff} {
		var names []string
		for _, v := range nodes {
			if v.State == state && v.Stake > 0 {
				names = append(names, v.Name)
			}
		}

		slices.Sort(names)
		if len(names) > 0 {
			parts = append(parts, fmt.Sprintf("%s: %s", state, printable.List(names, ", ", maxListedNames)))
		}
	}
	return strings.Join(parts, "; ")
}
