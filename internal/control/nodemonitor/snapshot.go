// Package nodemonitor polls the nodes of networks through their client API. A Poller polls one
// network on request, a Monitor polls many networks in the background.
//
// A node is trusted only with its own state, and only if it has the expected key. Package
// conditions derives the state of the network from all responses.
package nodemonitor

import (
	"reflect"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Network is a network to poll.
type Network struct {
	ID      types.Hash // of the genesis: nodes of other networks do not count
	Targets []poll.Target

	// StakeChanges that a Monitor submits, in this order, and signs with Authority.
	StakeChanges []topology.StakeChange
	// Faults that a test requires, by validator. Each poll orders or renews them.
	Faults    map[string]message.Faults
	Authority types.PrivateKey
	IsTested  bool // the network is polled more often, and each poll is reported
	Load      LoadTarget
	Ledger    nettest.LedgerOrders // which a Monitor executes after each poll

	// ConfirmedFaults are those that each node must have already when it is polled.
	ConfirmedFaults []message.FaultNotice
	// AuthorityKey is that of the genesis, also if Authority is lost; zero: earlier records are not looked for.
	AuthorityKey types.PublicKey
}

// LoadTarget is the load generator of a test.
type LoadTarget struct {
	Address string // host:port; empty: there is none
	Stop    bool
	Pod     string // UID of its pod
}

// Snapshot is the result of a poll. It is immutable.
type Snapshot struct {
	Time  time.Time
	Nodes []Node // in the order of the targets
	Head  *Node  // the one with the confirmed height, see conditions.ConfirmedHead; nil: no node responded

	// Lists that the head returned. nil: none has yet.
	Validators       *message.Validators
	Staking          *message.Staking // also nil on a network without staking
	Fairness         *message.Fairness
	Evidence         []message.Evidence
	ProposalEvidence []message.ProposalEvidence

	Load      *nettest.Load // nil: it does not run
	LoadError string        // why
	LoadPod   string        // LoadTarget.Pod of this poll
	Ledger    nettest.Ledger

	// MissedFaults has the ConfirmedFaults that a node lacked in this poll or an earlier one, by its name.
	MissedFaults map[string][]string

	StakeSync      stakeplan.Submissions
	StakeSyncError string // why stake changes cannot be submitted; empty: they can
}

// Node is the state of one node.
type Node struct {
	conditions.Node // Status is nil if the node does not respond or has the wrong identity; after one timeout, it is the previous one
	Key             types.PublicKey
	Pod             string
	IsCaughtUp      bool   // responded to the last poll, votes, and has the blocks that the others had before
	Unknown         bool   // the last poll was its first timeout in a row, so it may still be caught up
	Issue           string // why Status is nil; empty: it is not, or there was no poll yet
	WrongIdentity   bool   // Issue is that another node responds at this address

	// Standing includes what its peers have seen. Package converge lists the decisions that use it, or IsCaughtUp.
	Standing liveness.Standing
	// OldestBlock is the oldest one that the node was seen to have. It is nil until one is known.
	OldestBlock *message.Winner
}

// Fill copies the snapshot to an observation.
func (s *Snapshot) Fill(o *conditions.Observation) {
	o.Nodes = make([]conditions.Node, len(s.Nodes))
	for i, n := range s.Nodes {
		o.Nodes[i] = n.Node
	}
	o.Validators, o.Fairness, o.Evidence = s.Validators, s.Fairness, s.Evidence
	o.Staking = s.Staking
	o.ProposalEvidence = s.ProposalEvidence
}

// TestNodes returns the nodes that respond, for network tests.
func (s *Snapshot) TestNodes() map[string]nettest.Node {
	out := map[string]nettest.Node{}
	for _, n := range s.Nodes {
		if n.Status != nil {
			out[n.Name] = nettest.Node{IsCaughtUp: n.IsCaughtUp, Faults: n.Status.Faults, Status: n.Status}
		}
	}
	return out
}

// Statuses returns those of the nodes that respond, by name.
func (s *Snapshot) Statuses() map[string]*message.Status {
	out := map[string]*message.Status{}
	for _, n := range s.Nodes {
		if n.Status != nil {
			out[n.Name] = n.Status
		}
	}
	return out
}

// Heights returns those of the nodes that respond, by name.
func (s *Snapshot) Heights() map[string]uint64 {
	heights := map[string]uint64{}
	for name, status := range s.Statuses() {
		heights[name] = status.Height
	}
	return heights
}

// CaughtUp returns the keys of the nodes that have caught up.
func (s *Snapshot) CaughtUp() map[types.PublicKey]bool {
	out := map[types.PublicKey]bool{}
	for _, n := range s.Nodes {
		if n.IsCaughtUp {
			out[n.Key] = true
		}
	}
	return out
}

// countHeard returns the number of nodes that have caught up, and whose first vote no peer awaits.
func (s *Snapshot) countHeard(except []string) (count int) {
	for _, n := range s.Nodes {
		if n.IsCaughtUp && !n.Standing.IsUnheard && !slices.Contains(except, n.Name) {
			count++
		}
	}
	return count
}

// isEquivalent reports whether two snapshots have no difference that a user would act on.
func (s *Snapshot) isEquivalent(other *Snapshot) bool {
	return s != nil && s.Validators == other.Validators &&
		s.StakeSyncError == other.StakeSyncError && reflect.DeepEqual(s.StakeSync, other.StakeSync) &&
		slices.EqualFunc(s.Nodes, other.Nodes, func(a, b Node) bool { return reflect.DeepEqual(a.withoutCounters(), b.withoutCounters()) })
}

// withoutCounters returns a node without the parts that change all the time, such as the free disk space.
func (n Node) withoutCounters() Node {
	n.Winners, n.Blocks = nil, nil
	if s := n.Status; s != nil {
		n.Status = &message.Status{
			HeadHash: s.HeadHash, Ready: s.Ready, Voting: s.Voting, Step: s.Step, Evidence: s.Evidence, RejectsRecords: s.RejectsRecords,
		}
		if !s.Voting {
			n.Status.Warning = s.Warning // what it waits for
		}
	}
	return n
}
