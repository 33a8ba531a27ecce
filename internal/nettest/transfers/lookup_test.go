package transfers

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
)

func TestLostTransfers(t *testing.T) {
	dave := &message.Status{Name: "dave", EarliestHeight: 1}

	for name, tt := range map[string]struct {
		respond func(*chain, *Request)
		isLost  bool
	}{
		"unknown":        {func(_ *chain, r *Request) { r.MissingAt = dave }, true},
		"pooled":         {func(*chain, *Request) {}, false},
		"pruned":         {func(_ *chain, r *Request) { r.MissingAt = &message.Status{EarliestHeight: 3} }, false},
		"not funded yet": {func(_ *chain, r *Request) { r.MissingAt, r.DropReason = dave, "overdraft" }, false},
		"restarted": {func(c *chain, r *Request) {
			r.MissingAt = dave
			c.Disconnect(r, c.now)
		}, false},
	} {
		c := newChain(10, tokens)

		lookups := 0
		for range 2 * CommitTimeout / tick {
			c.now = c.now.Add(tick)
			for r := range c.requests {
				if !r.Lookup.IsZero() {
					lookups++
					tt.respond(c, r)
				}
				c.pool = append(c.pool, r.Records...)
				c.Finish(r, Accepted, nil, c.now)
			}
		}
		c.block()

		load := c.observe(t, true)
		if lookups == 0 || !load.Done || strings.HasPrefix(load.Error, "dave has accepted and lost") != tt.isLost {
			t.Errorf("%s: after %d lookups: %+v", name, lookups, load)
		}
	}
}

// nextLookupRequest accepts all transfers until the next lookup, and returns that.
func (c *chain) nextLookupRequest(t *testing.T) *Request {
	t.Helper()

	for range 1000 {
		r, _ := c.await(t)
		if !r.Lookup.IsZero() {
			return r
		}
		c.respond(r, Accepted)
	}

	t.Fatal("the generator looks up nothing")
	return nil
}

func TestOldestTransferIsLookedUpEachSecond(t *testing.T) {
	c := newFundedChain(Options{Rate: 10, Nodes: 1, FaucetMax: tokens})
	start := c.now

	var times []time.Duration
	for range 3 {
		r := c.nextLookupRequest(t)
		times = append(times, c.now.Sub(start))
		if r.Lookup != c.pool[0].ID() || len(r.Records) > 0 {
			t.Errorf("got %+v, want a lookup of %s", r, c.pool[0].ID())
		}
		if other := c.after(tick); other != nil {
			t.Fatalf("%+v is sent before the response to the lookup", other)
		}
		c.respond(r, Accepted)
	}

	if want := []time.Duration{time.Second, 2 * time.Second, 3 * time.Second}; !slices.Equal(times, want) {
		t.Errorf("the lookups came after %v, want %v", times, want)
	}
}

func TestLookupGoesToTheNodeThatHasAccepted(t *testing.T) {
	c := newChain(1, tokens)
	r, _ := c.await(t)
	c.respond(r, Unreachable)

	accepted, _ := c.await(t)
	c.respond(accepted, Accepted)
	start := c.now

	r = c.nextLookupRequest(t)
	if r.Node != accepted.Node || r.Session != accepted.Session || c.now.Sub(start) != time.Second {
		t.Errorf("got %+v after %v, want a lookup in the session of %+v after 1s", r, c.now.Sub(start), accepted)
	}
}

func TestSecondMissProvesALoss(t *testing.T) {
	const faucetMax = 2

	for name, tt := range map[string]struct {
		nonce       int
		earliest    uint64 // the generator has seen block 1
		reason      string
		isCommitted bool // during the second lookup
		want        string
	}{
		"the node has all blocks that are new": {earliest: 2, want: "it is neither in its pool nor in a block"},
		"the node may have pruned its block":   {earliest: 3},
		"it was committed meanwhile":           {isCommitted: true},
		"dropped, but the mint may be missing": {nonce: 0, reason: "overdraft"},
		"dropped, although the mint pays it":   {nonce: 1, reason: "overdraft", want: "it was dropped: overdraft"},
		"dropped, and the mint is used up":     {nonce: faucetMax, reason: "overdraft"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newFundedChain(Options{Rate: accounts, Nodes: 1, FaucetMax: faucetMax})
			for range tt.nonce {
				c.run(time.Second, always(Accepted))
				c.block()
			}

			var r *Request
			for i := range 2 {
				if got := c.observe(t, false).Error; got != "" {
					t.Fatalf("after %d misses, the error is %q", i, got)
				}

				r = c.nextLookupRequest(t)
				r.MissingAt = &message.Status{Name: "dave", EarliestHeight: tt.earliest}
				r.DropReason = tt.reason
				if tt.isCommitted && i == 1 {
					c.block()
				}
				c.respond(r, Accepted)
			}

			want := tt.want
			if want != "" {
				want = "dave has accepted and lost record " + r.Lookup.String() + ": " + want
			}
			if got := c.observe(t, false).Error; got != want {
				t.Errorf("the error is %q, want %q", got, want)
			}
		})
	}
}
