// Package testload generates the load of network tests, for the drivers of package testrun.
package testload

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/internal/failover"
	"github.com/posnet/posnet/internal/pause"
	"github.com/posnet/posnet/internal/transfers"
	"github.com/posnet/posnet/loadgen/internal/blockstream"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// streams is the number of nodes that are asked for blocks: the test can disconnect some.
	streams = 4
	// minSendInterval combines transfers into one request at high rates.
	minSendInterval = 2 * time.Millisecond
	// maxSendInterval limits the delay of retries at low rates.
	maxSendInterval = 50 * time.Millisecond
	// retryDelay is the delay between attempts to connect.
	retryDelay = 100 * time.Millisecond
)

// Load is a load that starts as soon as the network accepts it. It is safe for concurrent use.
type Load struct {
	dialer *blockstream.Dialer
	nodes  []*node
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu        sync.Mutex
	generator *transfers.Generator // nil: the load has not started
	err       error                // why
	height    uint64               // of the newest block that the generator knows
}

// Start starts a load of transfers per second. nodes are the addresses of client APIs.
func Start(nodes []string, rate int) *Load {
	ctx, cancel := context.WithCancel(context.Background())
	l := &Load{cancel: cancel, err: errors.New("no node has responded yet")}
	if rate < 1 || len(nodes) == 0 {
		l.err = fmt.Errorf("a rate of %d for %d nodes: both must be at least 1", rate, len(nodes))
		return l
	}

	l.dialer = failover.New(client.Dial, types.Hash{})
	l.dialer.Timeout = requestTimeout
	for _, address := range nodes {
		l.nodes = append(l.nodes, &node{dialer: l.dialer, address: address})
	}

	nodes = slices.Clone(nodes)
	l.wg.Go(func() { l.run(ctx, nodes, rate) })

	return l
}

func (l *Load) run(ctx context.Context, nodes []string, rate int) {
	for !l.startGenerator(ctx, nodes, rate) {
		if !pause.For(ctx, retryDelay) {
			return
		}
	}

	blocks := blockstream.Consumer{Height: l.currentHeight, OnBlock: l.onBlock, StallTimeout: transfers.CommitTimeout}
	count := min(streams, len(l.nodes))
	for i := range count {
		l.wg.Go(func() { blocks.Run(ctx, l.dialer, nodes, i*len(nodes)/count) })
	}

	for delay := time.Duration(0); pause.For(ctx, delay); {
		delay = min(max(time.Until(l.send(ctx)), minSendInterval), maxSendInterval)
	}
}

// startGenerator reports whether a node has described a network that can have a load.
func (l *Load) startGenerator(ctx context.Context, nodes []string, rate int) bool {
	var status message.Status
	n, err := l.dialer.DialBest(ctx, nodes, client.Options{}, failover.Preference{})
	if err == nil {
		status = n.Status
		n.Client.Close()
	}
	if err == nil && !status.Params.Faucet {
		err = errors.New("the network has no faucet")
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	if err != nil {
		l.err = err
		return false
	}

	o := transfers.Options{Rate: rate, Nodes: len(l.nodes), Network: status.NetworkID, FaucetMax: status.Params.FaucetMax}
	rand.Read(o.Seed[:]) // never returns an error
	l.generator = transfers.New(o)
	l.height = status.Height
	l.dialer.Network = status.NetworkID

	return true
}

// send starts the requests that are due, and returns the time of the next one.
func (l *Load) send(ctx context.Context) time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()

	now := time.Now()
	for {
		r := l.generator.Next(now)
		if r == nil {
			return l.generator.NextDue(now)
		}

		l.wg.Go(func() {
			result, err := l.nodes[r.Node].merge(ctx, r.Records)

			l.mu.Lock()
			defer l.mu.Unlock()
			l.generator.Finish(r, result, err, time.Now())
		})
	}
}

func (l *Load) currentHeight() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.height
}

func (l *Load) onBlock(b *message.Block) {
	l.mu.Lock()
	defer l.mu.Unlock()

	// A node skips blocks when it state-syncs. Other nodes deliver them.
	if b.Index != l.height+1 {
		return
	}
	l.height = b.Index

	records := make([]*types.Record, len(b.Items))
	for i, item := range b.Items {
		records[i] = item.Record
	}
	l.generator.OnBlock(b.Index, records, time.Now())
}

// Observe returns the state of the load. When interval changes, a new interval of statistics begins.
// stop requires that all records up to the first such call are committed. Sending continues, because
// builder rules can wait for further records. The error says why the load has not started.
func (l *Load) Observe(interval int, stop bool) (*testrun.Load, error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.generator == nil {
		return nil, l.err
	}

	return l.generator.Observe(interval, stop, time.Now())
}

// Close ends the load, and does not wait for commits.
func (l *Load) Close() {
	l.cancel()
	l.wg.Wait()

	for _, n := range l.nodes {
		if n.client != nil {
			n.client.Close()
		}
	}
}
