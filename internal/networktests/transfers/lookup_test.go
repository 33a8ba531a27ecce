package transfers

import (
	"strings"
	"testing"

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
			for r := c.Next(c.now); r != nil; r = c.Next(c.now) {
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
