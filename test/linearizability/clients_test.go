package linearizability_test

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// pairs of accounts. Each account has one client that pays from it.
	pairs = 4
	// maxThinkTime is the longest pause of a client between two operations.
	maxThinkTime = 20 * time.Millisecond
	// readsPerBurst is the number of consecutive reads without a pause.
	readsPerBurst = 5
	// retryDelay is the delay before an operation is retried.
	retryDelay = 5 * time.Millisecond
	// requestTimeout is longer than most suspensions of nodes, so that some reads span them.
	requestTimeout = 3 * time.Second
)

// owner is the key of an account with all transfers from it.
type owner struct {
	account account
	key     types.PrivateKey
	mu      sync.Mutex
	signed  []*types.Record // by nonce
}

func (o *owner) address() types.Account { return types.KeyedAccount(o.key.Public()) }

// next signs another transfer.
func (o *owner) next(network types.Hash, to *owner) *types.Record {
	o.mu.Lock()
	defer o.mu.Unlock()
	r := &types.Record{
		Type: types.Transfer, Sender: o.address(), Receiver: to.address(), Amount: 1,
		Nonce: uint64(len(o.signed)), Time: types.TimeOf(time.Now()),
	}
	o.signed = append(o.signed, r.Sign(network, o.key))
	return r
}

// randomRecent returns one of the newest transfers.
func (o *owner) randomRecent(random *rand.Rand) *types.Record {
	o.mu.Lock()
	defer o.mu.Unlock()
	if len(o.signed) == 0 {
		return nil
	}
	return o.signed[len(o.signed)-1-random.IntN(min(3, len(o.signed)))]
}

// testClient is a client that performs one operation at a time. After an error it switches to
// another node, unless it is pinned.
type testClient struct {
	id        int
	group     *clientGroup
	random    *rand.Rand
	nodeIndex int
	pinned    bool // uses only one node, without minHeight
	conn      *client.Client
}

// clientGroup contains the shared state of all clients.
type clientGroup struct {
	network       types.Hash
	nodes         []*processes.Process
	owners        [pairs][2]*owner
	history       *history
	heightTracker client.HeightTracker
	failures      atomic.Int64 // requests without a response
	wg            sync.WaitGroup
}

// start starts the clients: one that pays from each account, and pinned and other readers at each
// node.
func (c *clientGroup) start(ctx context.Context, random *rand.Rand) {
	number := 0
	join := func(node int, stays bool, do func(context.Context, *testClient) error) {
		p := &testClient{id: number, group: c, nodeIndex: node, pinned: stays, random: rand.New(rand.NewPCG(random.Uint64(), 0))}
		number++
		c.wg.Go(func() { p.run(ctx, do) })
	}
	for pair := range c.owners {
		for side := range c.owners[pair] {
			join(number, false, func(ctx context.Context, p *testClient) error { return p.pay(ctx, account{pair, side}) })
		}
	}
	for node := range c.nodes {
		for _, stays := range []bool{false, true} {
			join(node, stays, func(ctx context.Context, p *testClient) error { return p.readRepeatedly(ctx) })
		}
	}
}

// run repeats an operation until ctx ends.
func (p *testClient) run(ctx context.Context, do func(context.Context, *testClient) error) {
	defer p.disconnect()
	for ctx.Err() == nil {
		if err := do(ctx, p); err != nil {
			p.group.failures.Add(1)
			p.switchNode(ctx, err)
		}
		sleepContext(ctx, time.Duration(p.random.Int64N(int64(maxThinkTime))))
	}
}

// switchNode switches to another node, unless the client is pinned.
func (p *testClient) switchNode(ctx context.Context, err error) {
	var refused *client.Error
	if !errors.As(err, &refused) || !p.pinned {
		p.disconnect()
	}
	if !p.pinned {
		p.nodeIndex++
	}
	sleepContext(ctx, retryDelay)
}

func (p *testClient) disconnect() {
	if p.conn != nil {
		p.conn.Close()
		p.conn = nil
	}
}

func (p *testClient) process() *processes.Process {
	return p.group.nodes[p.nodeIndex%len(p.group.nodes)]
}

// connect returns the connection to the current node.
func (p *testClient) connect(ctx context.Context) (*client.Client, error) {
	if p.conn != nil {
		return p.conn, nil
	}
	var o client.Options
	if !p.pinned {
		o.HeightTracker = &p.group.heightTracker
	}
	c, err := client.Dial(ctx, p.process().Config.Listen.API, o)
	p.conn = c
	return c, err
}

// pay makes a transfer and retries until it is committed. If ctx ends before, the result is
// unknown.
func (p *testClient) pay(ctx context.Context, from account) error {
	o := p.group.owners[from.pair][from.side]
	r := o.next(p.group.network, p.group.owners[from.pair][1-from.side])
	e := clientOperation{client: p.id, input: payment{from, r.Nonce}, callTime: p.group.history.now()}
	for ctx.Err() == nil {
		found, err := p.submit(ctx, r)
		if err != nil {
			p.group.failures.Add(1)
			p.switchNode(ctx, err)
			continue
		}
		e.node, e.height = p.process().Name, found.Height
		p.group.history.recordReturned(e)
		return nil
	}
	e.returnTime = neverReturned
	p.group.history.record(e)
	return nil
}

// submit sends a record to the current node and waits until it is committed there.
func (p *testClient) submit(ctx context.Context, r *types.Record) (message.Record, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	c, err := p.connect(ctx)
	if err == nil {
		err = c.Merge(ctx, r)
	}
	for err == nil {
		var found message.Record
		if found, err = c.Record(ctx, r.ID()); err == nil && found.State == message.Committed {
			return found, nil
		}
		sleepContext(ctx, retryDelay)
	}
	return message.Record{}, err
}

// readRepeatedly reads an account several times without a pause, to detect values that appear in
// several steps.
func (p *testClient) readRepeatedly(ctx context.Context) error {
	at := account{p.random.IntN(pairs), p.random.IntN(2)}
	for range readsPerBurst {
		if err := p.read(ctx, at); err != nil {
			return err
		}
	}
	return nil
}

// read reads an account or the state of one of its transfers.
func (p *testClient) read(ctx context.Context, at account) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	o := p.group.owners[at.pair][at.side]
	r := o.randomRecent(p.random)
	c, err := p.connect(ctx)
	if err != nil {
		return err
	}
	e := clientOperation{client: p.id, node: p.process().Name, pinned: p.pinned, callTime: p.group.history.now()}
	if r == nil || p.random.IntN(2) == 0 {
		var b message.Balance
		b, err = c.Balance(ctx, o.address())
		e.input, e.output, e.height = balanceRead{at}, balanceResult{b.Balance, b.Nonce}, b.Head
	} else {
		var found message.Record
		found, err = c.Record(ctx, r.ID())
		e.input, e.output, e.height = commitQuery{payment{at, r.Nonce}}, found.State == message.Committed, found.Head
		if isNotFound(err) {
			err = nil // not committed yet
		}
	}
	if err == nil {
		p.group.history.recordReturned(e)
	}
	return err
}

func isNotFound(err error) bool {
	var refused *client.Error
	return errors.As(err, &refused) && refused.Status == message.StatusNotFound
}

func sleepContext(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
