package loadgen

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/nettest/transfers"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// This file generates the load of network tests, for the drivers of package nettest.

const (
	// streams is the number of nodes that are asked for blocks: the test can disconnect some.
	streams = 4
	// minSendInterval combines transfers into one request at high rates.
	minSendInterval = 2 * time.Millisecond
	// maxSendInterval limits the delay of retries at low rates.
	maxSendInterval = 50 * time.Millisecond
	// testRetryDelay is the delay between attempts to connect.
	testRetryDelay = 100 * time.Millisecond
	// requestTimeout limits a request or a connection attempt. The address of a deleted pod does not refuse
	// connections, and transfers wait meanwhile.
	requestTimeout = 2 * time.Second
)

// Load is a load that starts as soon as the network accepts it. It is safe for concurrent use.
type Load struct {
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu        sync.Mutex
	nodes     []string
	driver    *driver              // nil without a generator
	generator *transfers.Generator // nil: the load has not started
	err       error                // why
}

// StartTest starts a load of transfers per second, each with so much data. nodes are the addresses of client APIs.
func StartTest(nodes []string, rate, dataBytes int) *Load {
	ctx, cancel := context.WithCancel(context.Background())
	l := &Load{cancel: cancel, err: errors.New("no node has responded yet")}
	if rate < 1 || len(nodes) == 0 {
		l.err = fmt.Errorf("a rate of %d for %d nodes: both must be at least 1", rate, len(nodes))
		return l
	}

	l.nodes = slices.Clone(nodes)
	l.wg.Go(func() { l.run(ctx, rate, dataBytes) })

	return l
}

// AddNodes lets the load use further client APIs when others fail. It ignores the addresses that it knows.
func (l *Load) AddNodes(nodes []string) {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, address := range nodes {
		if !slices.Contains(l.nodes, address) {
			l.nodes = append(l.nodes, address)
		}
	}

	if l.generator != nil {
		l.driver.Nodes = l.nodes
		l.generator.GrowNodes(len(l.nodes))
	}
}

func (l *Load) addresses() []string {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.nodes
}

func (l *Load) run(ctx context.Context, rate, dataBytes int) {
	dialer := failover.New(client.Dial, types.Hash{})
	dialer.Timeout = requestTimeout

	status, ok := l.awaitNetwork(ctx, dialer)
	if !ok {
		return
	}
	dialer.Network = status.NetworkID

	o := transfers.Options{Rate: rate, DataBytes: dataBytes, Network: status.NetworkID, FaucetMax: status.Params.FaucetMax}
	o.Regions, o.Absent = locateNodes(ctx, dialer, l.addresses())
	rand.Read(o.Seed[:]) // never returns an error

	l.mu.Lock()
	o.Nodes = len(l.nodes)
	l.generator = transfers.New(o)
	l.driver = &driver{
		Schedule: testSchedule{l.generator}, Lock: &l.mu, Dialer: dialer, Nodes: l.nodes, Height: status.Height,
		Streams: coverRegions(spreadStreams(streams, max(streams, len(l.nodes))), o.Regions), StallTimeout: transfers.CommitTimeout,
	}
	l.driver.Start()
	l.mu.Unlock()

	if awaitLinkSettings(ctx, l.driver) {
		l.watchNodes(ctx)
	}
	l.driver.Close()
}

// awaitNetwork returns the status of a network that can have a load, or false when ctx ends.
func (l *Load) awaitNetwork(ctx context.Context, dialer *nodeDialer) (message.Status, bool) {
	for {
		n, err := dialer.DialBest(ctx, l.addresses(), client.Options{}, failover.Preference{})
		if err == nil {
			n.Client.Close()
			if n.Status.Params.Faucet {
				return n.Status, true
			}
			err = errors.New("the network has no faucet")
		}

		l.mu.Lock()
		l.err = err
		l.mu.Unlock()

		if !pause.For(ctx, testRetryDelay) {
			return message.Status{}, false
		}
	}
}

// testSchedule tells the driver when to poll a generator.
type testSchedule struct{ *transfers.Generator }

func (s testSchedule) Next(_ int, now time.Time) (*transfers.Request, time.Time) {
	r := s.Generator.Next(now)

	return r, now.Add(min(max(s.NextDue(now).Sub(now), minSendInterval), maxSendInterval))
}

// Observe returns the state of the load. See transfers.Generator.Observe.
func (l *Load) Observe(stop bool) (*nettest.Load, error) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.generator == nil {
		return nil, l.err
	}

	return l.generator.Observe(stop, time.Now())
}

// Close ends the load, and does not wait for commits.
func (l *Load) Close() {
	l.cancel()
	l.wg.Wait()
}
