package poll_test

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var networkID = types.Hash{1}

// scriptedNode responds as a test says. It has no ledger.
type scriptedNode struct {
	poll.Client
	status     message.Status
	evidence   message.EvidenceList
	err        error // of the status
	winnersErr error
	listsErr   error
}

func (n *scriptedNode) Status(context.Context) (message.Status, error) {
	s := n.status
	s.HeadHash = types.SumHash(fmt.Append(nil, s.Height))
	s.Evidence = len(n.evidence.Evidence) + len(n.evidence.Proposals)

	return s, n.err
}

func (n *scriptedNode) WinnersUpTo(context.Context, uint64, int) ([]message.Winner, error) {
	return []message.Winner{{Height: n.status.Height}}, n.winnersErr
}

func (n *scriptedNode) Validators(context.Context, uint64) (list message.Validators, _ error) {
	list.Height = n.status.Height + 1
	for i := range scriptSize {
		t := target(i)
		list.Validators = append(list.Validators, message.Validator{Name: t.Name, Key: t.Key, EffectiveStake: t.Stake})
	}

	return list, n.listsErr
}

func (n *scriptedNode) Fairness(context.Context) (message.Fairness, error) {
	return message.Fairness{}, nil
}

func (n *scriptedNode) EvidenceList(context.Context) (message.EvidenceList, error) {
	e := n.evidence
	return message.EvidenceList{Evidence: slices.Clone(e.Evidence), Proposals: slices.Clone(e.Proposals)}, nil
}

const scriptSize = 4

// script is a network of four equal validators with its poller, in virtual time.
type script struct {
	poll.Transport
	poller  poll.Poller
	targets []poll.Target
	nodes   map[string]*scriptedNode
	now     time.Time
}

func target(i int) poll.Target {
	name := fmt.Sprint("v", i)
	return poll.Target{Name: name, Key: types.PublicKey{byte(i + 1)}, Stake: 1, Address: name + ":1", Instance: "1"}
}

func newScript(height uint64) *script {
	s := &script{nodes: map[string]*scriptedNode{}, now: time.Unix(1, 0)}
	for i := range scriptSize {
		s.targets = append(s.targets, target(i))
		s.heal(i, height)
	}

	return s
}

// heal makes a node healthy, and returns it.
func (s *script) heal(i int, height uint64) *scriptedNode {
	t := target(i)
	status := message.Status{NetworkID: networkID, Key: t.Key, Ready: true, Voting: true, Height: height}
	s.nodes[t.Name] = &scriptedNode{status: status}

	return s.nodes[t.Name]
}

func (s *script) Query(ctx context.Context, n *poll.Node, requests func(context.Context, poll.Client)) {
	if c := s.nodes[n.Name]; c.err == nil {
		requests(ctx, c)
	}
}

// pollAfter lets time pass, and makes a poll.
func (s *script) pollAfter(d time.Duration) poll.Result {
	ctx := context.Background()
	s.now = s.now.Add(d)

	for _, n := range s.poller.Begin(poll.Network{ID: networkID, Targets: s.targets}) {
		if n.Address != "" {
			s.poller.Ask(ctx, n, s.nodes[n.Name])
		}
	}

	return s.poller.Finish(ctx, s, s.now)
}
