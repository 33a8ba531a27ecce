//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// clientCount is the number of concurrent clients. Each sends its next record when the last one
	// is committed.
	clientCount = 6
	// submitTimeout is how long a node may take to commit a record. After it, the client sends the
	// same record to another node.
	submitTimeout = 10 * time.Second
	// retryDelay is the delay before the next attempt after an error.
	retryDelay = 200 * time.Millisecond
)

// recordLoad is a group of clients that send records during a test.
type recordLoad struct {
	network *network
	stop    context.CancelFunc
	wg      sync.WaitGroup
	testCtx context.Context // limits the wait for the last blocks
	timeout time.Duration   // for the commit of one record

	accounts []types.Account // of the clients

	mu   sync.Mutex
	sent map[types.Hash]uint64 // heights by record ID
	errs []error
}

// startLoad starts clients that send records to the nodes of these validators until finish is
// called.
func (n *network) startLoad(t *testing.T, validators ...string) *recordLoad {
	t.Helper()

	var urls []string
	for _, validator := range validators {
		urls = append(urls, n.url(validator))
	}
	return n.startLoadAt(t, testTimeout, urls...)
}

// startLoadAt is like startLoad, with the URLs of nodes or of a Service, and a timeout for each record.
func (n *network) startLoadAt(t *testing.T, timeout time.Duration, urls ...string) *recordLoad {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	f := &recordLoad{network: n, stop: stop, testCtx: t.Context(), timeout: timeout, sent: map[types.Hash]uint64{}}
	c := n.dial(t, n.validators(t)[0])
	status, err := c.Status(ctx)
	must(t, err)
	clients := make([]*loadClient, clientCount)
	for i := range clients {
		key := types.NewPrivateKey(types.SumHash(fmt.Appendf(nil, "%s %s %d", t.Name(), n.key.Name, i)))
		clients[i] = &loadClient{load: f, account: client.NewAccount(key, status.NetworkID, 0), urls: urls, nodeIndex: i}
	}
	for i, p := range clients {
		p.receiver = clients[(i+1)%clientCount].account.Address()
		f.accounts = append(f.accounts, p.account.Address())
		f.wg.Go(func() {
			if err := p.run(ctx); err != nil {
				f.mu.Lock()
				f.errs = append(f.errs, err)
				f.mu.Unlock()
			}
		})
	}
	t.Cleanup(func() { stop(); f.wg.Wait() })
	return f
}

// awaitTransfer waits until a transfer that is sent after this call is committed.
func (f *recordLoad) awaitTransfer(t *testing.T) {
	t.Helper()

	want := f.committedCount() + clientCount + 1 // each client can have an earlier transfer in flight
	await.NoErrorWithin(t, testTimeout, "a new transfer is committed", func() error {
		if got := f.committedCount(); got < want {
			return fmt.Errorf("%d transfers are committed, want %d", got, want)
		}
		return nil
	})
}

func (f *recordLoad) committedCount() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.sent)
}

// committedHeights returns the height of each transfer that is acknowledged so far.
func (f *recordLoad) committedHeights() map[types.Hash]uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return maps.Clone(f.sent)
}

// stopClients waits for the last transfer of each client, and checks that none has given up.
func (f *recordLoad) stopClients(t *testing.T) {
	t.Helper()
	f.stop()
	f.wg.Wait()
	must(t, errors.Join(f.errs...))
}

// finish stops the clients and checks that no record is lost: each is in exactly one block, the
// same on all nodes.
func (f *recordLoad) finish(t *testing.T) {
	t.Helper()
	f.stopClients(t)
	if len(f.sent) < clientCount {
		t.Errorf("only %d records were sent, want at least one per client", len(f.sent))
	}
	for _, validator := range f.network.validators(t) {
		got := f.network.records(t, validator)
		for id, height := range f.sent {
			if at := got[id]; len(at) != 1 || at[0] != height {
				t.Errorf("%s has record %s at heights %v: it was committed at %d, once", validator, id.Short(), at, height)
			}
		}
	}
	t.Logf("%d records were sent, and none is lost", len(f.sent))
}

// loadClient sends one record after another.
type loadClient struct {
	load      *recordLoad
	account   *client.Account
	receiver  types.Account
	urls      []string
	nodeIndex int // index of the current node

	client       *client.Client // nil: not connected
	subscription *client.Subscription
}

func (p *loadClient) run(ctx context.Context) error {
	defer p.disconnect()
	if err := p.commit("a mint", client.Mint(p.account.Address(), 1000), p.funded); err != nil {
		return err
	}
	for ctx.Err() == nil {
		r := p.account.Transfer(p.receiver, 1)
		id := r.ID()
		if err := p.commit("record "+id.Short(), r, func(ctx context.Context) (bool, error) { return p.committed(ctx, id) }); err != nil {
			return err
		}
	}
	return nil
}

// funded reports whether the account has tokens. The ID of a mint depends on the node that accepts
// it, and on the time.
func (p *loadClient) funded(ctx context.Context) (bool, error) {
	b, err := p.client.Balance(ctx, p.account.Address())
	return b.Balance > 0, err
}

// committed reports whether a record is committed, and stores its height.
func (p *loadClient) committed(ctx context.Context, id types.Hash) (bool, error) {
	fate, err := p.client.Record(ctx, id)
	if err != nil || fate.State != message.Committed {
		return false, err
	}
	p.load.mu.Lock()
	defer p.load.mu.Unlock()
	p.load.sent[id] = fate.Height
	return true, nil
}

// commit sends a record until it is committed, to one node after another.
func (p *loadClient) commit(what string, r *types.Record, arrived func(context.Context) (bool, error)) error {
	ctx, cancel := context.WithTimeout(p.load.testCtx, p.load.timeout)
	defer cancel()
	for {
		err := p.submit(ctx, r, arrived)
		if err == nil {
			return nil
		}
		p.disconnect()
		p.nodeIndex++
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s is not committed after %s: %w", what, p.load.timeout, err)
		case <-time.After(retryDelay):
		}
	}
}

// submit sends a record to the current node and waits until it is committed.
func (p *loadClient) submit(ctx context.Context, r *types.Record, arrived func(context.Context) (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, submitTimeout)
	defer cancel()
	if err := p.connect(ctx); err != nil {
		return err
	}
	refused := p.client.Merge(ctx, r) // can fail because the record is in the pool already
	for {
		if done, err := arrived(ctx); err != nil {
			return errors.Join(refused, err)
		} else if done {
			return nil
		}
		select {
		case _, open := <-p.subscription.Events: // a block
			if !open {
				return p.client.Err()
			}
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", p.url(), ctx.Err())
		}
	}
}

func (p *loadClient) url() string { return p.urls[p.nodeIndex%len(p.urls)] }

// connect connects to the current node, unless there is a connection.
func (p *loadClient) connect(ctx context.Context) (err error) {
	if p.client != nil {
		return nil
	}
	if p.client, err = client.Dial(ctx, p.url(), client.Options{HeightTracker: p.load.network.heightTracker}); err != nil {
		p.client = nil
		return err
	}
	p.subscription, err = p.client.Subscribe(ctx, message.TopicWinners)
	return err
}

func (p *loadClient) disconnect() {
	if p.client != nil {
		p.client.Close()
		p.client = nil
	}
}
