package poll_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var networkID = types.Hash{1}

// scriptedNode responds as a test says. It has no ledger.
type scriptedNode struct {
	poll.Client
	status   message.Status
	evidence message.EvidenceList
	votes    [scriptSize]uint64 // the newest heights at which it has received those of each validator

	ahead      uint64                // blocks that it commits between its status and its winners
	alterBlock func(*message.Winner) // nil: blocks are empty, and have no time

	err                                            error // of the status
	winnersErr                                     error
	listsErr, fairnessErr, evidenceErr, stakingErr error
}

func (n *scriptedNode) Status(context.Context) (message.Status, error) {
	s := n.status
	s.HeadHash = cmp.Or(s.HeadHash, blockHash(s.Height))
	s.Evidence = len(n.evidence.Evidence) + len(n.evidence.Proposals)

	return s, n.err
}

func (n *scriptedNode) WinnersUpTo(_ context.Context, height uint64, limit int) (list []message.Winner, _ error) {
	if height > 0 && height < n.status.EarliestHeight {
		return nil, message.Errorf(message.StatusNotFound, "pruned")
	}

	for h := cmp.Or(height, n.status.Height+n.ahead); h > 0 && len(list) < limit; h-- {
		list = append(list, message.Winner{Height: h, Hash: blockHash(h)})
		if n.alterBlock != nil {
			n.alterBlock(&list[len(list)-1])
		}
	}

	return list, n.winnersErr
}

func (n *scriptedNode) Validators(context.Context, uint64) (list message.Validators, _ error) {
	list.Height = n.status.Height + 1
	for i := range scriptSize {
		t := target(i)
		v := message.Validator{Name: t.Name, Key: t.Key, EffectiveStake: t.Stake, VoteHeight: n.votes[i]}
		list.Validators = append(list.Validators, v)
	}

	return list, n.listsErr
}

func (n *scriptedNode) Fairness(context.Context) (message.Fairness, error) {
	return message.Fairness{Participants: []message.ParticipantStats{{Name: "guest"}}}, n.fairnessErr
}

func (n *scriptedNode) Staking(context.Context) (message.Staking, error) {
	return message.Staking{Head: n.status.Height}, n.stakingErr
}

func (n *scriptedNode) EvidenceList(context.Context) (message.EvidenceList, error) {
	e := n.evidence
	return message.EvidenceList{Evidence: slices.Clone(e.Evidence), Proposals: slices.Clone(e.Proposals)}, n.evidenceErr
}

func enableStaking(n *scriptedNode) { n.status.Params.Staking.EpochBlocks = 10 }

// respondWith passes a result to the caller of Do through JSON, as a client does.
func respondWith(result, into any) error {
	text, err := json.Marshal(result)
	if err != nil {
		return err
	}

	return json.Unmarshal(text, into)
}

const scriptSize = 4

// script is a network of four equal validators with its poller, in virtual time.
type script struct {
	poller    poll.Poller
	targets   []poll.Target
	isTrusted bool
	nodes     map[string]*scriptedNode
	clients   map[string]poll.Client // replace nodes in queries, to add operations
	now       time.Time

	broadcastTo []string
}

func target(i int) poll.Target {
	name := fmt.Sprint("v", i)
	return poll.Target{Name: name, Key: types.PublicKey{byte(i + 1)}, Stake: 1, Address: name + ":1", Instance: "1"}
}

func newScript(height uint64) *script {
	s := &script{nodes: map[string]*scriptedNode{}, clients: map[string]poll.Client{}, now: time.Unix(1, 0)}
	for i := range scriptSize {
		s.targets = append(s.targets, target(i))
		s.heal(i, height)
	}

	return s
}

// grow adds healthy nodes, until the network has a size. They are not validators of the chain.
func (s *script) grow(size int, height uint64) {
	for i := len(s.targets); i < size; i++ {
		s.targets = append(s.targets, target(i))
		s.heal(i, height)
	}
}

func (s *script) changeAll(change func(*scriptedNode)) {
	for _, n := range s.nodes {
		change(n)
	}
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
		requests(ctx, cmp.Or(s.clients[n.Name], poll.Client(c)))
	}
}

func (s *script) Broadcast(_ context.Context, nodes []*poll.Node, _ *types.Record) {
	for _, n := range nodes {
		s.broadcastTo = append(s.broadcastTo, n.Name)
	}
}

// pollAfter lets time pass, and makes a poll.
func (s *script) pollAfter(d time.Duration) poll.Result {
	ctx := context.Background()
	s.now = s.now.Add(d)

	for _, n := range s.poller.Begin(poll.Network{ID: networkID, Targets: s.targets, Trusted: s.isTrusted}) {
		if n.Address != "" {
			s.poller.Ask(ctx, n, s.nodes[n.Name])
		}
	}

	return s.poller.Finish(ctx, s, s.now)
}

// noNewBlocks as LedgerOrders.Blocks means that a test runs, and has read all blocks.
const noNewBlocks = 1 << 40

// ledger makes a poll after a second, and carries out orders.
func (s *script) ledger(o nettest.LedgerOrders) nettest.Ledger {
	s.pollAfter(time.Second)

	return s.poller.Ledger(context.Background(), s, o)
}
