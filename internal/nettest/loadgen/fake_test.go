package loadgen_test

import (
	"context"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// fakeChain commits what it accepts after a millisecond. Its nodes are API servers.
type fakeChain struct {
	rpc.Backend
	network types.Hash
	api     rpc.Options
	// filter returns the records to commit of those submitted, or a rejection.
	filter func(records []*types.Record) ([]*types.Record, error)
	// balanceError rejects each request for a balance.
	balanceError error

	mu      sync.Mutex
	pool    []*types.Record
	blocks  []*types.Block
	nonces  map[types.Account]uint64
	changed chan struct{}
}

func newFakeChain(filter func([]*types.Record) ([]*types.Record, error)) *fakeChain {
	return &fakeChain{
		network: types.Hash{2}, filter: filter, nonces: map[types.Account]uint64{}, changed: make(chan struct{}),
	}
}

// startNode serves the chain's API until stop is called.
func (f *fakeChain) startNode(t *testing.T) (address string, stop func()) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	stopped := make(chan error, 1)
	go func() { stopped <- rpc.New(f, f.api).Serve(ctx, l) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-stopped; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	return l.Addr().String(), stop
}

func (f *fakeChain) Busy() error { return nil }

func (f *fakeChain) Submit(records []*types.Record) (<-chan error, error) {
	records, err := f.filter(records)
	if err != nil {
		return nil, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.pool = append(f.pool, records...)
	if len(records) > 0 {
		time.AfterFunc(time.Millisecond, f.commit)
	}
	return nil, nil
}

// commit makes a block of the records whose turn it is. Those with higher nonces wait.
func (f *fakeChain) commit() {
	f.mu.Lock()
	defer f.mu.Unlock()
	b := &types.Block{Header: types.Header{Height: uint64(len(f.blocks) + 1)}}
	f.pool = slices.DeleteFunc(f.pool, func(r *types.Record) bool {
		next := f.nonces[r.Sender]
		if r.Nonce == next {
			f.nonces[r.Sender]++
			b.Records = append(b.Records, r)
		}
		return r.Nonce <= next
	})
	f.addBlock(b)
}

// addBlock appends a block. The caller holds the lock.
func (f *fakeChain) addBlock(b *types.Block) {
	f.blocks = append(f.blocks, b)
	close(f.changed)
	f.changed = make(chan struct{})
}

func (f *fakeChain) Status(context.Context) (message.Status, error) {
	status := message.Status{NetworkID: f.network}
	status.Params.Faucet = true
	status.Params.FaucetMax = 1000

	return status, nil
}

func (f *fakeChain) Name(types.PublicKey) string { return "" }

func (f *fakeChain) PoolSize() message.PoolSize { return message.PoolSize{} }

func (f *fakeChain) EarliestHeight() uint64 { return 1 }

func (f *fakeChain) Head() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return uint64(len(f.blocks))
}

func (f *fakeChain) Balance(_ context.Context, a types.Account) (message.Balance, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return message.Balance{Account: a, Balance: 1000, Nonce: f.nonces[a], PendingNonce: f.nonces[a]}, f.balanceError
}

func (f *fakeChain) Block(_ context.Context, height uint64) (*types.Block, *types.Certificate, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.blocks[height-1], nil, nil
}

func (f *fakeChain) Winners(context.Context, uint64, int) ([]message.Winner, error) { return nil, nil }

func (f *fakeChain) WaitBlock(ctx context.Context, height uint64) error {
	for {
		f.mu.Lock()
		reached, changed := uint64(len(f.blocks)) >= height, f.changed
		f.mu.Unlock()
		if reached {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
