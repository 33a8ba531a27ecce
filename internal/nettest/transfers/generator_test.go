package transfers

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

const tick = 100 * time.Millisecond

// maxRequests is more than any test needs at one time. An endless series would fill the memory.
const maxRequests = 1000

// chain is a model of a network with one pool, whose responses a test chooses.
type chain struct {
	*Generator
	now    time.Time
	pool   []*types.Record
	nonces map[types.Account]uint64
}

func newChain(rate int, faucetMax uint64) *chain {
	return newFundedChain(Options{Rate: rate, Nodes: 4, FaucetMax: faucetMax})
}

func newUnfundedChain(o Options) *chain {
	return &chain{Generator: New(o), now: time.Unix(1000, 0), nonces: map[types.Account]uint64{}}
}

// newFundedChain returns a chain at the time at which the first transfer is due.
func newFundedChain(o Options) *chain {
	c := newUnfundedChain(o)
	c.run(tick, always(Accepted))
	c.block()

	return c
}

// after advances the time, and returns the next request.
func (c *chain) after(d time.Duration) *Request {
	c.now = c.now.Add(d)
	return c.Next(c.now)
}

// await returns the next request, and how long it took.
func (c *chain) await(t *testing.T) (*Request, time.Duration) {
	t.Helper()

	start := c.now
	for r := c.after(0); c.now.Sub(start) < time.Minute; r = c.after(time.Millisecond) {
		if r != nil {
			return r, c.now.Sub(start)
		}
	}

	t.Fatal("the generator sends nothing")
	return nil, 0
}

// requests yields those that are due now.
func (c *chain) requests(yield func(*Request) bool) {
	for range maxRequests {
		if r := c.Next(c.now); r == nil || !yield(r) {
			return
		}
	}

	panic("the generator sends requests without end, although no time passes")
}

// respond finishes a request.
func (c *chain) respond(r *Request, result Result) {
	err := errors.New("refused")
	if result == Accepted {
		c.pool = append(c.pool, r.Records...)
		err = nil
	}
	c.Finish(r, result, err, c.now)
}

func always(r Result) func() Result { return func() Result { return r } }

func (c *chain) run(d time.Duration, respond func() Result) {
	for range d / tick {
		c.now = c.now.Add(tick)
		for r := range c.requests {
			c.respond(r, respond())
		}
	}
}

// block commits the records with the next nonces, and drops all others.
func (c *chain) block() (records []*types.Record) {
	for _, r := range c.pool {
		if r.Sender == types.Genesis || r.Nonce == c.nonces[r.Sender] {
			c.nonces[r.Sender]++
			records = append(records, r)
		}
	}
	c.pool = nil
	c.OnBlock(1, records, c.now)

	return records
}

// observe also checks that each due transfer is in one of the histograms.
func (c *chain) observe(t *testing.T, stop bool) *nettest.Load {
	t.Helper()

	load, err := c.Observe(stop, c.now)
	if err != nil {
		t.Fatal(err)
	}

	s := load.Totals
	if committed, waiting := atLeast(s.Latency, 0), atLeast(s.Waiting, 0); committed != s.Committed ||
		committed+waiting != s.Due {
		t.Fatalf("%d are due and %d committed, but the histograms have %d and %d", s.Due, s.Committed, committed, waiting)
	}

	return load
}

// atLeast counts the latencies from the bucket of a duration on.
func atLeast(h nettest.Histogram, d time.Duration) (count int64) {
	var probe nettest.Histogram
	probe.Add(d, 1)
	for _, n := range h[min(len(probe)-1, len(h)):] {
		count += n
	}

	return count
}

func TestNoTransferEscapes(t *testing.T) {
	first := suitetest.Seed(t)
	for i := range uint64(8) {
		seed := first + i
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 0))
			rate := 1 + rng.IntN(20)
			c := newChain(rate, 1+rng.Uint64N(20))

			for range 20 {
				c.run(time.Second, func() Result { return Result(rng.IntN(int(Invalid))) })
				switch rng.IntN(3) {
				case 0:
					c.pool = nil
				case 1:
					c.block()
				}
				c.observe(t, false)
			}

			for range 15 {
				c.run(time.Second, always(Accepted))
				c.block()
			}
			load := c.observe(t, true)
			if want := int64(35*rate + 1); !load.Done || load.Error != "" || load.Totals.Committed != want {
				t.Errorf("%+v, want %d committed", load, want)
			}
		})
	}
}

func TestLatencyRunsFromTheDueTime(t *testing.T) {
	c := newChain(10, 1) // one token per account: the transfers of 5 s can be sent
	c.run(20*time.Second, always(Accepted))

	s := c.observe(t, false).Totals
	if old := atLeast(s.Waiting, 10*time.Second); s.Sent != accounts || old < 100 || old > 103 {
		t.Errorf("%d were sent, and %d have waited for 10 s; want %d and 101", s.Sent, old, accounts)
	}

	c.block()
	c.run(tick, always(Accepted))
	c.block()
	if late := atLeast(c.observe(t, false).Totals.Latency, 10*time.Second); late != 2*accounts {
		t.Errorf("%d commits took 10 s, want %d", late, 2*accounts)
	}
}

func TestHaltedChain(t *testing.T) {
	c := newChain(100, tokens)
	c.run(15*time.Second, always(Accepted))
	c.observe(t, true)
	c.run(3*time.Second, always(Accepted))
	c.now = c.now.Add(24 * time.Hour)

	// The limit is reached after 10 s. One transfer per second follows, also after the stop.
	if load := c.observe(t, true); load.Done || load.Pending != minInFlight+5 || load.Totals.Sent != minInFlight+8 {
		t.Errorf("%+v", load)
	}
}

func TestSendersFindTheOnlyNode(t *testing.T) {
	const added = 19
	c := newChain(10, tokens)
	send := func(d time.Duration) {
		for range d / minBackoff {
			c.now = c.now.Add(minBackoff)
			for r := range c.requests {
				if r.Node != added {
					c.Finish(r, Unreachable, errors.New("refused"), c.now)
					continue
				}
				c.pool = append(c.pool, r.Records...)
				c.Finish(r, Accepted, nil, c.now)
			}
		}
		c.block()
	}

	send(time.Second)
	if load := c.observe(t, false); load.Unreachable != "refused" || load.Error != "" {
		t.Errorf("without a node, the load is %+v", load)
	}

	c.GrowNodes(added + 1)
	send(2 * time.Second)
	if load := c.observe(t, true); load.Unreachable != "" || !load.Done || load.Totals.Committed < 30 {
		t.Errorf("with a new node, the load is %+v, and has %d commits", load, load.Totals.Committed)
	}
}

func TestViolations(t *testing.T) {
	for want, violate := range map[string]func(*chain){
		"committed twice": func(c *chain) { c.OnBlock(2, c.block(), c.now) },
		"out of order": func(c *chain) {
			slices.Reverse(c.pool)
			c.OnBlock(2, c.pool, c.now)
		},
		"reject a transfer: refused": func(c *chain) { c.run(5*time.Second, always(Invalid)) },
	} {
		c := newChain(100, tokens)
		c.run(time.Second, always(Accepted))
		violate(c)

		if got := c.observe(t, false).Error; !strings.Contains(got, want) {
			t.Errorf("the error is %q, want %q", got, want)
		}
	}
}

func TestTransfersAreDueAtTheRate(t *testing.T) {
	c := newChain(10, tokens)

	nodes := map[int]bool{}
	for i, want := range []time.Duration{0, tick, tick, tick} {
		r, waited := c.await(t)
		if waited != want || len(r.Records) != 1 {
			t.Fatalf("request %d has %d records after %v, want 1 after %v", i, len(r.Records), waited, want)
		}
		if got := c.NextDue(c.now).Sub(c.now); got != tick {
			t.Errorf("after request %d, the next one is due in %v, want %v", i, got, tick)
		}

		nodes[r.Node] = true
		c.respond(r, Accepted)
	}

	if len(nodes) != 4 {
		t.Errorf("the requests went to %v, want each of 4 nodes", nodes)
	}
}

func TestSenderHasOneOpenRequest(t *testing.T) {
	c := newChain(10, tokens)
	var open []*Request
	for range 4 {
		r, _ := c.await(t)
		open = append(open, r)
	}

	if r := c.after(3 * tick); r != nil {
		t.Fatalf("sender %d sends before its response", r.Sender)
	}

	c.respond(open[2], Accepted)
	if r := c.after(0); r == nil || r.Sender != open[2].Sender || len(r.Records) != 3 {
		t.Errorf("got %+v, want the 3 due transfers from sender %d", r, open[2].Sender)
	}
}

func TestBusySendersDoNotDelayRetries(t *testing.T) {
	c := newChain(10, tokens)
	open := map[int]*Request{}
	for range 4 {
		r, _ := c.await(t)
		open[r.Sender] = r
	}

	c.respond(open[3], Overloaded)
	if r, waited := c.await(t); waited != minBackoff || !slices.Equal(r.Records, open[3].Records) {
		t.Errorf("got %+v after %v, want the rejected transfer after %v", r, waited, minBackoff)
	}
}

// With more nodes than pairs of accounts, an account would otherwise pay itself.
func TestTokensStayWithTheirSender(t *testing.T) {
	c := newFundedChain(Options{Rate: accounts, Nodes: 40, FaucetMax: tokens})

	senderOf := map[types.Account]int{}
	for range accounts {
		r, _ := c.await(t)
		senderOf[r.Records[0].Sender] = r.Sender
		c.respond(r, Accepted)
	}

	if len(senderOf) != accounts {
		t.Fatalf("%d accounts have paid, want all %d", len(senderOf), accounts)
	}
	for _, r := range c.pool {
		if r.Amount != 1 || r.Receiver == r.Sender || senderOf[r.Receiver] != senderOf[r.Sender] {
			t.Errorf("%+v does not pay one token to another account of its sender", r)
		}
	}
}

func TestOnlyAccountsWithTokensPay(t *testing.T) {
	c := newFundedChain(Options{Rate: 1000, Nodes: 1, FaucetMax: 2})
	c.run(2*tick, always(Accepted))
	if len(c.pool) != 2*accounts {
		t.Fatalf("%d transfers were sent, want one for each of %d tokens", len(c.pool), 2*accounts)
	}

	first := c.pool[0]
	c.pool = slices.DeleteFunc(c.pool, func(r *types.Record) bool { return r.Sender != first.Sender })
	c.block()

	r, _ := c.await(t)
	if len(r.Records) != 2 || r.Records[0].Sender != first.Receiver || r.Records[1].Sender != first.Receiver {
		t.Errorf("got %+v, want two transfers of the account that has received two tokens", r.Records)
	}
}

// Signing so many transfers would take seconds, so this test sets their number.
func TestLimitsOfNewTransfers(t *testing.T) {
	const committed = 300

	for name, tt := range map[string]struct {
		rate, inFlight int
		idle           time.Duration
		want           int
	}{
		"a low rate can have 1000 in flight":       {rate: 10, inFlight: 990, want: 10},
		"a higher rate can have those of 10 s":     {rate: 500, inFlight: 4990, want: 10},
		"no rate can have more than 20000":         {rate: 5000, inFlight: 19_990, want: 10},
		"a request has at most 1000":               {rate: 5000, want: 1000},
		"none is sent at the limit":                {rate: 10, inFlight: 1000, idle: time.Second - 1},
		"one is sent after a second at the limit":  {rate: 10, inFlight: 1000, idle: time.Second, want: 1},
		"a second without progress lowers no room": {rate: 10, inFlight: 990, idle: time.Second, want: 10},
	} {
		c := newChain(tt.rate, tokens)
		c.now = c.now.Add(time.Hour)
		c.committed = committed
		c.sent = int64(committed + tt.inFlight)
		c.lastProgress = c.now.Add(-tt.idle)

		if got := c.sendable(c.now); got != tt.want {
			t.Errorf("%s: got %d, want %d", name, got, tt.want)
		}
	}
}
