// Package polltest has scripted nodes for the tests of packages poll and inspect.
package polltest

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// NetworkID is that of each Network.
var NetworkID = types.Hash{1}

// Node responds as a test says. It has no ledger.
type Node struct {
	poll.Client
	Report   message.Status
	Evidence message.EvidenceList
	Votes    [Size]uint64 // the newest heights at which it has received those of each validator

	Ahead      uint64                // blocks that it commits between its status and its winners
	AlterBlock func(*message.Winner) // nil: blocks are empty, and have no time

	Err                                            error // of the status
	WinnersErr                                     error
	ListsErr, FairnessErr, EvidenceErr, StakingErr error
}

// Status implements poll.Client.
func (n *Node) Status(context.Context) (message.Status, error) {
	s := n.Report
	s.HeadHash = cmp.Or(s.HeadHash, BlockHash(s.Height))
	s.Evidence = len(n.Evidence.Evidence) + len(n.Evidence.Proposals)

	return s, n.Err
}

// WinnersUpTo implements poll.Client.
func (n *Node) WinnersUpTo(_ context.Context, height uint64, limit int) (list []message.Winner, _ error) {
	if height > 0 && height < n.Report.EarliestHeight {
		return nil, message.Errorf(message.StatusNotFound, "pruned")
	}

	for h := cmp.Or(height, n.Report.Height+n.Ahead); h > 0 && len(list) < limit; h-- {
		list = append(list, message.Winner{Height: h, Hash: BlockHash(h)})
		if n.AlterBlock != nil {
			n.AlterBlock(&list[len(list)-1])
		}
	}

	return list, n.WinnersErr
}

// Validators implements poll.Client.
func (n *Node) Validators(context.Context, uint64) (list message.Validators, _ error) {
	list.Height = n.Report.Height + 1
	for i := range Size {
		t := Target(i)
		v := message.Validator{Name: t.Name, Key: t.Key, EffectiveStake: t.Stake, VoteHeight: n.Votes[i]}
		list.Validators = append(list.Validators, v)
	}

	return list, n.ListsErr
}

// Fairness implements poll.Client.
func (n *Node) Fairness(context.Context) (message.Fairness, error) {
	return message.Fairness{Participants: []message.ParticipantStats{{Name: "guest"}}}, n.FairnessErr
}

// Staking implements poll.Client.
func (n *Node) Staking(context.Context) (message.Staking, error) {
	return message.Staking{Head: n.Report.Height}, n.StakingErr
}

// EvidenceList implements poll.Client.
func (n *Node) EvidenceList(context.Context) (message.EvidenceList, error) {
	e := n.Evidence
	return message.EvidenceList{Evidence: slices.Clone(e.Evidence), Proposals: slices.Clone(e.Proposals)}, n.EvidenceErr
}

// EnableStaking makes a node report a chain with staking.
func EnableStaking(n *Node) { n.Report.Params.Staking.EpochBlocks = 10 }

// BlockHash returns that of a block of the scripted chain.
func BlockHash(height uint64) (hash types.Hash) {
	binary.BigEndian.PutUint64(hash[:], height)
	return hash
}

// Size is the number of validators.
const Size = 4

// Network has four equal validators and a poller, in virtual time.
type Network struct {
	Poller    poll.Poller
	Targets   []poll.Target
	IsTrusted bool
	Nodes     map[string]*Node
	Clients   map[string]poll.Client // replace nodes in queries, to add operations
	Now       time.Time
}

// Target returns that of node i, whose name is v0, v1 and so on.
func Target(i int) poll.Target {
	name := fmt.Sprint("v", i)
	return poll.Target{Name: name, Key: types.PublicKey{byte(i + 1)}, Stake: 1, Address: name + ":1", Instance: "1"}
}

// NewNetwork returns a network whose nodes are healthy, and have a height.
func NewNetwork(height uint64) *Network {
	s := &Network{Nodes: map[string]*Node{}, Clients: map[string]poll.Client{}, Now: time.Unix(1, 0)}
	for i := range Size {
		s.Targets = append(s.Targets, Target(i))
		s.Heal(i, height)
	}

	return s
}

// Grow adds healthy nodes, until the network has a size. They are not validators of the chain.
func (s *Network) Grow(size int, height uint64) {
	for i := len(s.Targets); i < size; i++ {
		s.Targets = append(s.Targets, Target(i))
		s.Heal(i, height)
	}
}

// ChangeAll applies a change to each node.
func (s *Network) ChangeAll(change func(*Node)) {
	for _, n := range s.Nodes {
		change(n)
	}
}

// Heal makes a node healthy, and returns it.
func (s *Network) Heal(i int, height uint64) *Node {
	t := Target(i)
	status := message.Status{NetworkID: NetworkID, Key: t.Key, Ready: true, Voting: true, Height: height}
	s.Nodes[t.Name] = &Node{Report: status}

	return s.Nodes[t.Name]
}

// Query implements poll.Transport.
func (s *Network) Query(ctx context.Context, n *poll.Node, requests func(context.Context, poll.Client)) {
	if c := s.Nodes[n.Name]; c.Err == nil {
		requests(ctx, cmp.Or(s.Clients[n.Name], poll.Client(c)))
	}
}

// PollAfter lets time pass, and makes a poll.
func (s *Network) PollAfter(d time.Duration) poll.Result {
	ctx := context.Background()
	s.Now = s.Now.Add(d)

	for _, n := range s.Poller.Begin(poll.Network{ID: NetworkID, Targets: s.Targets, Trusted: s.IsTrusted}) {
		if n.Address != "" {
			_ = s.Poller.Ask(ctx, n, s.Nodes[n.Name]) // the node keeps the error
		}
	}

	return s.Poller.Finish(ctx, s, s.Now)
}
