package operator

import (
	"context"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	stake         = 25 // of each validator
	blockInterval = time.Second
)

// fakeNode is a validator of a fake network.
type fakeNode struct {
	name    string
	key     types.PublicKey
	address string // host:port of its client API
}

// fakeNetwork is a network whose chain grows by an empty block per second. Its nodes serve the requests
// of the operator, and nothing else. Hundreds of networks fit into one process.
type fakeNetwork struct {
	id    types.Hash
	nodes []fakeNode
	stop  context.CancelFunc // stops the growth of the chain

	mu     sync.Mutex
	blocks []message.Winner
}

// startFakeNetwork serves a network until ctx ends.
func startFakeNetwork(ctx context.Context, id types.Hash, nodes []fakeNode, log *slog.Logger) (*fakeNetwork, error) {
	n := &fakeNetwork{id: id, nodes: nodes}
	for _, node := range nodes {
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", node.address)
		if err != nil {
			return nil, err
		}
		go func() {
			_ = rpc.New(&backend{fakeNetwork: n, name: node.name, key: node.key}, rpc.Options{Logger: log}).Serve(ctx, l)
		}() // the operator reports a failure
	}

	growth, stop := context.WithCancel(ctx) // the servers outlast it
	n.stop = stop
	go n.produceBlocks(growth)
	return n, nil
}

func (n *fakeNetwork) produceBlocks(ctx context.Context) {
	for tick := time.NewTicker(blockInterval); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			n.mu.Lock()
			winner := n.nodes[len(n.blocks)%len(n.nodes)]
			h := types.Header{Network: n.id, Height: uint64(len(n.blocks) + 1), Time: types.TimeOf(time.Now()), Winner: winner.key, Proposer: winner.key}
			n.blocks = append(n.blocks, message.NewWinner(&h, h.Hash(), winner.name))
			n.mu.Unlock()
		}
	}
}

// backend handles the requests to one node. Other requests than those of the operator panic.
type backend struct {
	rpc.Backend
	*fakeNetwork
	name string
	key  types.PublicKey
}

func (b *backend) Head() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return uint64(len(b.blocks))
}

// WaitBlock never returns before ctx ends: the operator does not subscribe to blocks.
func (b *backend) WaitBlock(ctx context.Context, _ uint64) error {
	<-ctx.Done()
	return ctx.Err()
}

func (b *backend) Status(context.Context) (message.Status, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	total := uint64(stake * len(b.nodes))
	s := message.Status{
		Name: b.name, Key: b.key, Network: "fake", NetworkID: b.id, Version: "fake", Height: uint64(len(b.blocks)), HeadHash: b.id,
		Step: "idle", Voting: true, Ready: true, Peers: len(b.nodes) - 1, Validators: len(b.nodes), TotalStake: total, OnlineStake: total,
	}
	if s.Height > 0 {
		head := b.blocks[s.Height-1]
		s.HeadHash, s.HeadTime = head.Hash, head.Time
	}
	return s, nil
}

func (b *backend) Winners(_ context.Context, height uint64, limit int) ([]message.Winner, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if height == 0 {
		height = uint64(len(b.blocks))
	}
	out := slices.Clone(b.blocks[max(0, int(height)-limit):height])
	slices.Reverse(out)
	return out, nil
}

func (b *backend) Validators(context.Context, uint64) (message.Validators, error) {
	head := b.Head()
	v := message.Validators{Height: head + 1, Hash: b.id, TotalStake: uint64(stake * len(b.nodes))}
	for _, n := range b.nodes {
		won := head / uint64(len(b.nodes))
		v.Validators = append(v.Validators, message.Validator{
			Name: n.name, Key: n.key, VRFKey: n.key, Stake: stake, EffectiveStake: stake, DrawFrom: 1, Online: true, Height: head, Drawn: won, Won: won,
		})
	}
	return v, nil
}

func (b *backend) Fairness(context.Context) (message.Fairness, error) {
	return message.Fairness{Draws: b.Head(), PValue: 0.5, Fair: true, Significance: 0.001, Confidence: 0.99}, nil
}

func (b *backend) Evidence(context.Context, int) ([]message.Evidence, error) { return nil, nil }

func (b *backend) ProposalEvidence(int) []message.ProposalEvidence { return nil }

func (b *backend) Balance(_ context.Context, account types.Account) (message.Balance, error) {
	return message.Balance{Account: account}, nil
}
