// Package loadgen sends signed transfers to a network and accounts for each of them. A Generator runs a load for
// the user, and a Load runs that of a network test.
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
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/nettest/transfers"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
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
	// TotalInFlight limits the records that all accounts together have in flight. The accounts then take turns.
	// 0 stands for no limit.
	TotalInFlight int
	// Rate is the number of records sent per second, in which repeated ones count. 0 is a
	// closed loop: an account sends its next record as soon as one is committed.
	Rate int
	// BatchSize is the number of records in a request. 0 stands for 1.
	BatchSize int
	// DataBytes is the size of the random data in each record. The network must allow it.
	DataBytes int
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

	o.InFlight = max(1, o.InFlight)
	o.BatchSize = max(1, o.BatchSize)
	o.Streams = max(1, o.Streams)
	if o.CommitTimeout == 0 {
		o.CommitTimeout = 10 * time.Second
	}
	if o.Receiver == nil {
		o.Receiver = func(n int) types.Account { return types.KeyedAccount(o.Keys[(n+1)%len(o.Keys)].Public()) }
	}
	return o, nil
}

// allNodes returns the nodes, and then the fallbacks.
func (o Options) allNodes() []string {
	isNode := func(address string) bool { return slices.Contains(o.Nodes, address) }

	return slices.Concat(o.Nodes, slices.DeleteFunc(slices.Clone(o.Fallbacks), isNode))
}

// Generator is a load that is running.
type Generator struct {
	rate   int
	driver *driver
	done   chan struct{} // closed when the generator is stopping and nothing is in flight, or after an error

	mu       sync.Mutex
	schedule schedule
}

// Start begins to send. Call Stop to end the load.
func Start(ctx context.Context, o Options) (*Generator, error) {
	o, err := o.withDefaults()
	if err != nil {
		return nil, err
	}

	dialer := failover.New(client.Dial, types.Hash{})
	first, err := dialer.Dial(ctx, o.Nodes[0], client.Options{})
	if err != nil {
		return nil, err
	}
	defer first.Client.Close()

	nodes := o.allNodes()
	dialer.KeepHistory(first.Status)
	pipeline := transfers.NewPipeline(transfers.PipelineOptions{
		Network: dialer.Network, Keys: o.Keys, Senders: len(o.Nodes), Nodes: len(nodes), Seed: rand.Uint64(),
		Rate: o.Rate, InFlight: o.InFlight, TotalInFlight: o.TotalInFlight, BatchSize: o.BatchSize,
		DataBytes: o.DataBytes, Receiver: o.Receiver, CommitTimeout: o.CommitTimeout,
	})
	if err := openAccounts(ctx, first.Client, pipeline, o); err != nil {
		return nil, err
	}

	g := &Generator{rate: o.Rate, done: make(chan struct{})}
	g.schedule = schedule{Pipeline: pipeline, stats: newStats(time.Now()), done: sync.OnceFunc(func() { close(g.done) })}
	pipeline.Start(g.schedule.stats.begin)

	g.driver = &driver{
		Schedule: &g.schedule, Lock: &g.mu, Dialer: dialer, Nodes: nodes, Height: first.Status.Height,
		Streams: spreadStreams(o.Streams, len(o.Nodes)), StallTimeout: o.CommitTimeout,
		Pipelines: len(o.Nodes), MaxRequests: len(o.Keys) / len(o.Nodes), AfterSend: g.signAhead,
		OnViolation: g.schedule.fail, OnHeartbeat: g.schedule.stats.addHeartbeat,
	}
	g.driver.Start()

	return g, nil
}

// openAccounts reads the nonces of the accounts, and signs records in advance.
func openAccounts(ctx context.Context, c *client.Client, pipeline *transfers.Pipeline, o Options) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(32)

	for i, key := range o.Keys {
		group.Go(func() error {
			address := types.KeyedAccount(key.Public())
			b, err := readBalance(ctx, c, address)
			if err != nil {
				return err
			}
			if b.Balance == 0 || b.PendingNonce != b.Nonce {
				return fmt.Errorf("account %s has %d tokens and %d pending records: it needs tokens and no pending records",
					address, b.Balance, b.PendingNonce-b.Nonce)
			}

			pipeline.Open(i, b.Nonce, o.Presigned, time.Now())
			return nil
		})
	}

	return group.Wait()
}

// signAhead signs the successors of a request's records, and compares the time for that with the rate.
func (g *Generator) signAhead(r *transfers.Request, begin time.Time) {
	g.schedule.SignAhead(r, begin)
	if g.rate == 0 { // a closed loop has no timetable
		return
	}

	took := time.Since(begin) / time.Duration(g.driver.Pipelines) // they sign concurrently
	allowed := time.Duration(len(r.Encoded)) * time.Second / time.Duration(g.rate)

	g.mu.Lock()
	defer g.mu.Unlock()

	g.schedule.stats.addSigning(took, allowed)
}

// Reset begins a new interval of statistics.
func (g *Generator) Reset() {
	g.mu.Lock()
	defer g.mu.Unlock()

	g.schedule.stats = newStats(time.Now())
}

// Stats returns the statistics since Start or Reset.
func (g *Generator) Stats() Stats {
	g.mu.Lock()
	defer g.mu.Unlock()

	now := time.Now()
	g.schedule.stats.addHeartbeat(now)

	stats, _ := g.schedule.snapshot(now) // Pending and Stop return the error
	return stats
}

// Pending returns the number of records that were first sent before a time and are not committed. The
// error says which record was lost or committed twice, if one was.
func (g *Generator) Pending(before time.Time) (int, error) {
	g.mu.Lock()
	defer g.mu.Unlock()

	_, _, err := g.schedule.Progress()
	return g.schedule.Pending(before), err
}

// Stop sends no new records, waits until those in flight are committed, and returns the
// statistics. The error says which record was lost or committed twice, if one was.
func (g *Generator) Stop(ctx context.Context) (Stats, error) {
	g.mu.Lock()
	g.schedule.Stop()
	g.schedule.stats.end = time.Now()
	g.schedule.stats.addHeartbeat(g.schedule.stats.end)
	g.schedule.checkDone()
	g.mu.Unlock()

	select {
	case <-g.done:
	case <-ctx.Done():
		g.driver.update(g.schedule.stats.addHeartbeat) // a stall can have used up the time
	}
	g.driver.Close()

	g.mu.Lock()
	defer g.mu.Unlock()

	if _, inFlight, err := g.schedule.Progress(); err == nil && inFlight > 0 {
		g.schedule.fail(fmt.Errorf("%d records are not committed at height %d: %w",
			inFlight, g.driver.Height, context.Cause(ctx)))
	}

	return g.schedule.snapshot(time.Now())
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
