package loadgen_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// testTimeout is how long a test waits for what must happen.
const testTimeout = await.Timeout

func newKeys(n int) []types.PrivateKey {
	keys := make([]types.PrivateKey, n)
	for i := range keys {
		keys[i] = types.GenerateKey()
	}
	return keys
}

func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
	t.Cleanup(cancel)
	return ctx
}

// awaitCommitted waits until the generator has counted a number of records.
func awaitCommitted(t *testing.T, g *loadgen.Generator, records int) {
	t.Helper()
	for deadline := time.Now().Add(testTimeout); g.Stats().Committed < records; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%d records of %d are committed", g.Stats().Committed, records)
		}
	}
}

func acceptAll(records []*types.Record) ([]*types.Record, error) { return records, nil }

func TestClosedLoop(t *testing.T) {
	chain, ctx := newFakeChain(acceptAll), testContext(t)
	address, _ := chain.startNode(t)
	g, err := loadgen.Start(ctx, loadgen.Options{Nodes: []string{address}, Keys: newKeys(10), InFlight: 2, BatchSize: 5, Presigned: 3})
	if err != nil {
		t.Fatal(err)
	}
	awaitCommitted(t, g, 200)
	g.Reset()
	awaitCommitted(t, g, 200)
	s, err := g.Stop(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if s.Committed < 200 || s.Rejected != 0 || s.Throughput() <= 0 || s.Latency.Min() <= 0 || s.Latency.TotalCount() < 200-20 {
		t.Errorf("%d committed, %d rejected, %.0f/s, latency from %d µs of %d records", s.Committed, s.Rejected, s.Throughput(), s.Latency.Min(), s.Latency.TotalCount())
	}
	var nonces uint64
	for _, n := range chain.nonces {
		nonces += n
	}
	if int(nonces) < s.Committed+200 {
		t.Errorf("the chain has %d records, and the generator counted more", nonces)
	}
}

// In a closed loop, the latency of a record does not include the wait for the previous commit.
func TestClosedLoopLatency(t *testing.T) {
	address, _ := newFakeChain(acceptAll).startNode(t)
	ctx := testContext(t)
	g, err := loadgen.Start(ctx, loadgen.Options{Nodes: []string{address}, Keys: newKeys(2), CommitTimeout: testTimeout})
	if err != nil {
		t.Fatal(err)
	}
	awaitCommitted(t, g, 50)
	s, err := g.Stop(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := s.Latency.Mean(), s.AcceptedLatency.Mean(); got != want {
		t.Errorf("the mean latency is %.0f µs, want the %.0f µs since the records were sent", got, want)
	}
}

func TestRun(t *testing.T) {
	t.Parallel()

	address, _ := newFakeChain(acceptAll).startNode(t)
	ctx, cancel := context.WithCancel(testContext(t))
	defer cancel()

	progress := 0
	options := loadgen.Options{Nodes: []string{address}, Keys: newKeys(20), Rate: 100}
	s, err := loadgen.Run(ctx, options, time.Hour, func(s loadgen.Stats) {
		progress++
		if s.Committed > 0 {
			cancel()
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	if n, most := s.Latency.TotalCount(), int64(100*s.Duration().Seconds())+1; n == 0 || n > most || progress == 0 {
		t.Errorf("%d records, at most %d were due, and %d reports of progress", n, most, progress)
	}

	options.Keys = newKeys(20)
	if _, err := loadgen.Run(t.Context(), options, time.Millisecond, nil); err != nil {
		t.Errorf("a run that ends by its duration: %v", err)
	}
}

// Evenly spaced records would lock onto the blocks. At one per second, they would all be due at whole seconds.
func TestDueTimesAreSpread(t *testing.T) {
	address, _ := newFakeChain(acceptAll).startNode(t)
	ctx := testContext(t)

	for range 3 { // a random time can be a whole second, too
		g, err := loadgen.Start(ctx, loadgen.Options{Nodes: []string{address}, Keys: newKeys(1), Rate: 1})
		if err != nil {
			t.Fatal(err)
		}
		awaitCommitted(t, g, 1)
		due := g.NextDue()
		if _, err := g.Stop(ctx); err != nil {
			t.Fatal(err)
		}

		if due%time.Second != 0 {
			return
		}
	}
	t.Error("in three loads, a later record is due at a whole second after the first")
}

// Rejected and lost records are sent again until they are committed.
func TestResend(t *testing.T) {
	var requests atomic.Int64
	chain, ctx := newFakeChain(func(records []*types.Record) ([]*types.Record, error) {
		switch requests.Add(1) % 5 {
		case 1:
			return nil, message.Errorf(message.StatusTooManyRequests, "too many")
		case 2:
			return nil, nil // accepted and lost
		}
		return records, nil
	}), testContext(t)
	address, _ := chain.startNode(t)
	g, err := loadgen.Start(ctx, loadgen.Options{Nodes: []string{address}, Keys: newKeys(10), InFlight: 3, CommitTimeout: 50 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	awaitCommitted(t, g, 100)
	if s, err := g.Stop(ctx); err != nil || s.Rejected == 0 {
		t.Errorf("%d rejected, error %v", s.Rejected, err)
	}
}

// The accounts and the block stream of a node that stops move to the next node.
func TestNodeStops(t *testing.T) {
	chain, ctx := newFakeChain(acceptAll), testContext(t)
	first, stop := chain.startNode(t)
	second, _ := chain.startNode(t)
	g, err := loadgen.Start(ctx, loadgen.Options{Nodes: []string{first, second}, Keys: newKeys(10)})
	if err != nil {
		t.Fatal(err)
	}
	awaitCommitted(t, g, 100)
	stop()
	awaitCommitted(t, g, g.Stats().Committed+100)
	if _, err := g.Stop(ctx); err != nil {
		t.Error(err)
	}
}

func TestErrors(t *testing.T) {
	var requests atomic.Int64
	var chain *fakeChain
	for name, c := range map[string]struct {
		want   string
		before int // requests before Stop
		filter func([]*types.Record) ([]*types.Record, error)
	}{
		"invalid record": {"a node rejected a transfer with status 400: wrong", 1, func([]*types.Record) ([]*types.Record, error) {
			return nil, message.Errorf(message.StatusBadRequest, "wrong")
		}},
		// The first record stays in flight. Otherwise Stop could return between the two blocks.
		"committed twice": {"it was committed twice", 2, func(records []*types.Record) ([]*types.Record, error) {
			if requests.Add(1) == 2 {
				chain.mu.Lock()
				defer chain.mu.Unlock()
				for range 2 {
					chain.addBlock(&types.Block{Header: types.Header{Height: uint64(len(chain.blocks) + 1)}, Records: records})
				}
			}
			return nil, nil
		}},
		"never committed": {"not committed at height 0: context deadline exceeded", 1, func([]*types.Record) ([]*types.Record, error) {
			return nil, nil
		}},
	} {
		t.Run(name, func(t *testing.T) {
			submitted := make(chan struct{}, 100)
			chain = newFakeChain(func(records []*types.Record) ([]*types.Record, error) {
				submitted <- struct{}{}
				return c.filter(records)
			})
			address, _ := chain.startNode(t)
			g, err := loadgen.Start(testContext(t), loadgen.Options{Nodes: []string{address}, Keys: newKeys(10)})
			if err != nil {
				t.Fatal(err)
			}
			for range c.before {
				<-submitted
			}

			timeout := testTimeout
			if strings.Contains(c.want, context.DeadlineExceeded.Error()) {
				timeout = 50 * time.Millisecond
			}
			ctx, cancel := context.WithTimeout(context.Background(), timeout)
			defer cancel()
			if _, err := g.Stop(ctx); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
	if _, err := loadgen.Start(testContext(t), loadgen.Options{}); err == nil {
		t.Error("a load without nodes started")
	}
}

// The load continues at a fallback of its network, and fails at one of another network.
func TestFallbacks(t *testing.T) {
	chain := newFakeChain(acceptAll)
	other := newFakeChain(acceptAll)
	other.network = types.Hash{1}
	first, stopFirst := chain.startNode(t)
	second, stopSecond := chain.startNode(t)
	foreign, _ := other.startNode(t)

	ctx := testContext(t)
	options := loadgen.Options{Nodes: []string{first}, Fallbacks: []string{second, foreign}, Keys: newKeys(2)}
	g, err := loadgen.Start(ctx, options)
	if err != nil {
		t.Fatal(err)
	}
	awaitCommitted(t, g, 10)

	stopFirst()
	g.Reset()
	awaitCommitted(t, g, 10)

	stopSecond()
	await.NoError(t, "the load fails", func() error {
		if _, err := g.Pending(time.Now()); err == nil {
			return errors.New("no failure")
		}
		return nil
	})
	if _, err := g.Stop(ctx); !strings.Contains(err.Error(), "belongs to network") || other.Head() > 0 {
		t.Errorf("got %v, and the other network has %d blocks", err, other.Head())
	}
}

func TestGeneratorNoticesItsOwnStall(t *testing.T) {
	t.Parallel()

	chain := newFakeChain(func([]*types.Record) ([]*types.Record, error) { return nil, nil }) // it commits nothing
	address, _ := chain.startNode(t)
	g, err := loadgen.Start(testContext(t), loadgen.Options{Nodes: []string{address}, Keys: newKeys(1), Rate: 1})
	if err != nil {
		t.Fatal(err)
	}

	started := time.Now()
	await.NoError(t, "a heartbeat without a block", func() error {
		if !g.LastHeartbeat().After(started) {
			return errors.New("there is none")
		}
		return nil
	})
	g.Stall(1100 * time.Millisecond)

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if s, _ := g.Stop(ctx); !s.FellBehind {
		t.Error("the generator has not fallen behind")
	}
}
