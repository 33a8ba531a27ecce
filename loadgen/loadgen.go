// Package loadgen sends signed transfers to a network and accounts for each of them.
//
// The generator sends each record, with the same bytes, until a block contains it. It retries
// after a rejection. If a connection breaks or a commit takes too long, it uses the next node.
// It follows the blocks and fails if a record is committed twice, out of order, or not at all.
//
// Latency counts from the time at which a record was due, so that a network that falls
// behind the rate shows it.
package loadgen

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/failover"
	"github.com/posnet/posnet/internal/pause"
	"github.com/posnet/posnet/loadgen/internal/blockstream"
	"github.com/posnet/posnet/node/types"
)

// Options describe a load.
type Options struct {
	// Nodes are the addresses of client APIs. The accounts are spread over them.
	Nodes []string
	// Keys are those of the accounts that pay. Each must have a balance; see Fund.
	Keys []types.PrivateKey
	// InFlight is the number of records that each account may have in flight. 0 stands for
	// 1. A rate needs as many in all as are sent in the time of a commit.
	InFlight int
	// Rate is the number of records sent per second, in which repeated ones count. 0 is a
	// closed loop: an account sends its next record as soon as one is committed.
	Rate int
	// BatchSize is the number of records in a request. 0 stands for 1.
	BatchSize int
	// Presigned is the number of records that each account signs before the load begins,
	// which saves processor time later.
	Presigned int
	// Streams is the number of nodes from which the generator receives blocks. 0 stands for 1. Latency
	// remains correct if only some of them are disconnected from the network.
	Streams int
	// Receiver returns the account that the n-th record pays. By default the accounts pay
	// each other. It is called concurrently.
	Receiver func(n int) types.Account
	// CommitTimeout is how long a record may take to be committed before its sender
	// changes to the next node. 0 stands for 10 seconds.
	CommitTimeout time.Duration
	// Fallbacks are the addresses of further nodes, which get records only after a change of the node.
	Fallbacks []string
}

func (o Options) withDefaults() (Options, error) {
	if len(o.Nodes) == 0 || len(o.Keys) < len(o.Nodes) {
		return o, fmt.Errorf("%d accounts for %d nodes: there must be a node, and an account for each node", len(o.Keys), len(o.Nodes))
	}
	o.InFlight, o.BatchSize, o.Streams = max(1, o.InFlight), max(1, o.BatchSize), min(max(1, o.Streams), len(o.Nodes))
	if o.CommitTimeout == 0 {
		o.CommitTimeout = 10 * time.Second
	}
	if o.Receiver == nil {
		o.Receiver = func(n int) types.Account { return types.KeyedAccount(o.Keys[(n+1)%len(o.Keys)].Public()) }
	}
	return o, nil
}

// allNodes returns the nodes, and then the fallbacks.
func (o *Options) allNodes() []string {
	isNode := func(address string) bool { return slices.Contains(o.Nodes, address) }

	return slices.Concat(o.Nodes, slices.DeleteFunc(slices.Clone(o.Fallbacks), isNode))
}

// maxPerBatch is the number of records that an account may have in one request.
func (o *Options) maxPerBatch() int { return min(o.InFlight, o.BatchSize) }

// Generator is a load that is running.
type Generator struct {
	options  Options
	dialer   *blockstream.Dialer
	accounts map[types.Account]*account
	senders  []*sender
	began    time.Time
	cancel   context.CancelFunc
	wg       sync.WaitGroup

	mu       sync.Mutex
	stats    Stats
	height   uint64        // of the newest block
	stopping bool          // no new records are sent
	done     chan struct{} // closed when the generator is stopping and nothing is in flight, or after an error
	err      error
}

// Start begins to send. Call Stop to end the load.
func Start(ctx context.Context, o Options) (*Generator, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}

	g := &Generator{
		options: o, dialer: failover.New(client.Dial, types.Hash{}),
		accounts: make(map[types.Account]*account, len(o.Keys)), done: make(chan struct{}),
	}
	if err := g.openAccounts(ctx); err != nil {
		return nil, err
	}
	g.began = time.Now()
	g.stats = newStats(g.began)
	ctx, g.cancel = context.WithCancel(context.WithoutCancel(ctx))

	nodes := o.allNodes()
	blocks := blockstream.Consumer{Height: g.currentHeight, OnBlock: g.onBlock, StallTimeout: o.CommitTimeout}
	for i := range o.Streams {
		g.wg.Go(func() { blocks.Run(ctx, g.dialer, nodes, i*len(o.Nodes)/o.Streams) })
	}
	for _, s := range g.senders {
		g.wg.Go(func() { g.runSender(ctx, s, nodes) })
	}

	return g, nil
}

// dialRetryDelay is the time between two attempts to connect.
const dialRetryDelay = 20 * time.Millisecond

// runSender sends through one node after the other, until ctx ends. The load fails at a node of another network, as
// after a reset.
func (g *Generator) runSender(ctx context.Context, s *sender, nodes []string) {
	for i := s.number; ctx.Err() == nil; i++ {
		n, err := g.dialer.Dial(ctx, nodes[i%len(nodes)], client.Options{MaxInFlightRequests: len(s.accounts)})
		if err == nil {
			s.send(ctx, n.Client)
			n.Client.Close()
			continue
		}

		if errors.As(err, new(*failover.OtherNetworkError)) {
			g.mu.Lock()
			g.fail(err)
			g.mu.Unlock()
		}
		pause.For(ctx, dialRetryDelay)
	}
}

// openAccounts reads the nonces of the accounts, signs records in advance and gives each
// account to a sender.
func (g *Generator) openAccounts(ctx context.Context) error {
	first, err := g.dialer.Dial(ctx, g.options.Nodes[0], client.Options{})
	if err != nil {
		return err
	}
	defer first.Client.Close()

	g.height = first.Status.Height
	g.dialer.Network = first.Status.NetworkID

	all := make([]*account, len(g.options.Keys))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(32)
	for i, key := range g.options.Keys {
		group.Go(func() error {
			a, err := openAccount(ctx, first.Client, key, g.dialer.Network)
			if err != nil {
				return err
			}
			a.receiver, a.n, a.step = g.options.Receiver, i, len(all)
			a.signAhead(max(g.options.Presigned, g.options.maxPerBatch()))
			all[i] = a
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	for i := range g.options.Nodes {
		g.senders = append(g.senders, &sender{generator: g, number: i, ready: make(chan *account, len(all)*g.options.InFlight)})
	}
	for i, a := range all {
		g.accounts[a.address] = a
		a.sender = g.senders[i%len(g.senders)]
		a.sender.accounts = append(a.sender.accounts, a)
	}
	for range g.options.InFlight {
		for _, a := range all {
			a.sender.ready <- a
		}
	}
	return nil
}

// Reset begins a new interval of statistics.
func (g *Generator) Reset() {
	g.mu.Lock()
	defer g.mu.Unlock()
	sent, inFlight := g.stats.Sent, g.stats.InFlight
	g.stats = newStats(time.Now())
	g.stats.Sent, g.stats.InFlight = sent, inFlight
}

// Stats returns the statistics since Start or Reset.
func (g *Generator) Stats() Stats {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.stats.snapshot()
}

// Pending returns the number of records that were first sent before a time and are not committed. The
// error says which record was lost or committed twice, if one was.
func (g *Generator) Pending(before time.Time) (int, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	pending := 0
	for _, a := range g.accounts {
		for _, t := range a.pending {
			if t.firstSent.Before(before) {
				pending++
			}
		}
	}
	return pending, g.err
}

// Stop sends no new records, waits until those in flight are committed, and returns the
// statistics. The error says which record was lost or committed twice, if one was.
func (g *Generator) Stop(ctx context.Context) (Stats, error) {
	g.mu.Lock()
	g.stopping = true
	g.stats.end = time.Now()
	g.checkDone()
	g.mu.Unlock()
	select {
	case <-g.done:
	case <-ctx.Done():
	}
	g.cancel()
	g.wg.Wait()
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.err == nil && g.stats.InFlight > 0 {
		g.err = fmt.Errorf("%d records are not committed at height %d: %w", g.stats.InFlight, g.height, context.Cause(ctx))
	}
	return g.stats.snapshot(), g.err
}

// checkDone closes done if nothing is left to wait for. The caller holds the lock.
func (g *Generator) checkDone() {
	if g.err == nil && (!g.stopping || g.stats.InFlight > 0) {
		return
	}
	select {
	case <-g.done:
	default:
		close(g.done)
	}
}

// fail keeps the first error. The caller holds the lock.
func (g *Generator) fail(err error) {
	if g.err == nil {
		g.err = err
		g.checkDone()
	}
}

// stopTimeout limits how long Run waits for the last records.
const stopTimeout = time.Minute

// Run sends load for a time, or until ctx ends, which is no error, and waits until every
// record is committed. It calls progress once a second, unless that is nil.
func Run(ctx context.Context, o Options, duration time.Duration, progress func(Stats)) (Stats, error) {
	g, err := Start(ctx, o)
	if err != nil {
		return Stats{}, err
	}
	running, cancel := context.WithTimeout(ctx, duration)
	defer cancel()
	second := time.NewTicker(time.Second)
	defer second.Stop()
	for running.Err() == nil {
		select {
		case <-running.Done():
		case <-g.done:
			cancel()
		case <-second.C:
			if progress != nil {
				progress(g.Stats())
			}
		}
	}
	last, cancel := context.WithTimeoutCause(context.WithoutCancel(ctx), stopTimeout, errors.New("the network did not commit them within a minute"))
	defer cancel()
	return g.Stop(last)
}
