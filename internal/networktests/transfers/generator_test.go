package transfers

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
)

const tick = 100 * time.Millisecond

// chain is a model of a network with one pool, whose responses a test chooses.
type chain struct {
	*Generator
	now    time.Time
	pool   []*types.Record
	nonces map[types.Account]uint64
}

func newChain(rate int, faucetMax uint64) *chain {
	c := &chain{
		Generator: New(Options{Rate: rate, Nodes: 4, FaucetMax: faucetMax}),
		now:       time.Unix(1000, 0), nonces: map[types.Account]uint64{},
	}
	c.run(tick, always(Accepted))
	c.block()

	return c
}

func always(r Result) func() Result { return func() Result { return r } }

func (c *chain) run(d time.Duration, respond func() Result) {
	for range d / tick {
		c.now = c.now.Add(tick)
		for r := c.Next(c.now); r != nil; r = c.Next(c.now) {
			result := respond()
			err := errors.New("refused")
			if result == Accepted {
				c.pool = append(c.pool, r.Records...)
				err = nil
			}
			c.Finish(r, result, err, c.now)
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
func (c *chain) observe(t *testing.T, stop bool) *testrun.Load {
	t.Helper()

	load, err := c.Observe(0, stop, c.now)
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
func atLeast(h testrun.Histogram, d time.Duration) (count int64) {
	var probe testrun.Histogram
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
			for r := c.Next(c.now); r != nil; r = c.Next(c.now) {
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
