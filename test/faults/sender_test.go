package faults_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/node/types"
)

const (
	// senders is the number of accounts that send records, together 400 per second.
	senders      = 8
	sendInterval = 20 * time.Millisecond
	// initialBalance of each sender is more than it can spend.
	initialBalance = 1_000_000
	// retryDelay is the delay before a sender connects to another node.
	retryDelay = 20 * time.Millisecond
	// requestTimeout limits the time that a sender waits for a suspended node. Otherwise all
	// senders could wait for it, and the other nodes would have no records.
	requestTimeout = 3 * time.Second
)

// sender sends transfers from one account. It stores the signed records. When it switches to
// another node, it sends all uncommitted ones again.
type sender struct {
	key       types.PrivateKey
	receiver  types.Account
	network   types.Hash
	nodes     []*processes.Process
	nodeIndex int
	client    *client.Client // nil if not connected

	mu       sync.Mutex
	signed   []*types.Record // by nonce
	accepted int             // number of records that a node accepted
}

func (s *sender) run(ctx context.Context) {
	tick := time.NewTicker(sendInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			s.disconnect()
			return
		case <-tick.C:
			s.submit(ctx, s.next())
		}
	}
}

// next signs another transfer.
func (s *sender) next() *types.Record {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := &types.Record{
		Type: types.Transfer, Sender: s.account(), Receiver: s.receiver, Amount: 1,
		Nonce: uint64(len(s.signed)), Time: types.TimeOf(time.Now()),
	}
	s.signed = append(s.signed, r.Sign(s.network, s.key))
	return r
}

func (s *sender) account() types.Account { return types.KeyedAccount(s.key.Public()) }

// submit retries until a node has accepted the record, or ctx ends.
func (s *sender) submit(ctx context.Context, r *types.Record) {
	for ctx.Err() == nil {
		err := s.send(ctx, r)
		if err == nil {
			s.mu.Lock()
			s.accepted = int(r.Nonce) + 1
			s.mu.Unlock()
			return
		}
		s.disconnect()
		s.nodeIndex++
		sleepContext(ctx, retryDelay)
	}
}

// send sends a record to the current node.
func (s *sender) send(ctx context.Context, r *types.Record) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if err := s.connect(ctx); err != nil {
		return err
	}
	return s.client.Merge(ctx, r)
}

// connect connects to the current node if necessary, and sends it all uncommitted records.
func (s *sender) connect(ctx context.Context) error {
	if s.client != nil {
		return nil
	}
	c, err := s.nodes[s.nodeIndex%len(s.nodes)].Dial(ctx)
	if err != nil {
		return err
	}
	if err := s.resend(ctx, c); err != nil {
		c.Close()
		return err
	}
	s.client = c
	return nil
}

func (s *sender) resend(ctx context.Context, c *client.Client) error {
	b, err := c.Balance(ctx, s.account())
	if err != nil {
		return err
	}
	s.mu.Lock()
	rest := slices.Clone(s.signed[min(b.Nonce, uint64(len(s.signed))):])
	s.mu.Unlock()
	if len(rest) == 0 {
		return nil
	}
	return c.Merge(ctx, rest...)
}

func (s *sender) disconnect() {
	if s.client != nil {
		s.client.Close()
		s.client = nil
	}
}

// load is a group of senders.
type load struct {
	senders []*sender
	cancel  context.CancelFunc
	wg      sync.WaitGroup
}

// startLoad starts the senders, which are distributed over the nodes.
func startLoad(t *testing.T, n *processes.Network, keys []types.PrivateKey) *load {
	ctx, cancel := context.WithCancel(context.Background())
	l := &load{cancel: cancel}
	for i, key := range keys {
		s := &sender{
			key: key, receiver: types.KeyedAccount(keys[(i+1)%len(keys)].Public()),
			network: n.Genesis.Network(), nodes: n.Nodes, nodeIndex: i,
		}
		l.senders = append(l.senders, s)
		l.wg.Go(func() { s.run(ctx) })
	}
	t.Cleanup(l.stop)
	return l
}

func (l *load) stop() {
	l.cancel()
	l.wg.Wait()
}

// total returns the number of signed records.
func (l *load) total() (sum int) {
	for _, s := range l.senders {
		sum += len(s.signed)
	}
	return sum
}

// awaitCommitted waits until all signed records are committed. It sends those again that a killed
// node lost.
func (l *load) awaitCommitted(t *testing.T, p *processes.Process) {
	t.Helper()
	c := dialNode(t, p)
	for i, s := range l.senders {
		await.NoErrorWithin(t, stepTimeout, fmt.Sprintf("all records of sender %d are in blocks", i), func() error {
			ctx, cancel := context.WithTimeout(context.Background(), await.Timeout)
			defer cancel()
			b, err := c.Balance(ctx, s.account())
			if err == nil && b.Nonce != uint64(len(s.signed)) {
				err = fmt.Errorf("%d of %d records are committed", b.Nonce, len(s.signed))
				if again := s.resend(ctx, c); again != nil {
					err = again
				}
			}
			return err
		})
	}
}

func dialNode(t *testing.T, p *processes.Process) *client.Client {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), await.Timeout)
	defer cancel()
	c, err := p.Dial(ctx)
	if err != nil {
		t.Fatalf("node %s: %v; end of the log: %s", p.Name, err, p.LogTail())
	}
	t.Cleanup(c.Close)
	return c
}
