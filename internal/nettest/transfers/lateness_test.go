package transfers

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// conditions describe a driver and a network. Each time varies by up to a half.
type conditions struct {
	callInterval  time.Duration // of the driver, while it has no request to send
	signingTime   time.Duration // of each transfer
	responseTime  time.Duration
	blockInterval time.Duration
	result        Result
}

// drive runs the generator for a time.
func (c *chain) drive(d time.Duration, with conditions, rng *rand.Rand) {
	vary := func(d time.Duration) time.Duration { return time.Duration(float64(d) * (0.5 + rng.Float64())) }
	open := map[int]*Request{}
	responseAt := map[int]time.Time{}
	blockAt := c.now.Add(vary(with.blockInterval))

	for end := c.now.Add(d); c.now.Before(end); {
		for sender := range c.senders {
			if r := open[sender]; r != nil && !c.now.Before(responseAt[sender]) {
				c.respond(r, with.result)
				delete(open, sender)
			}
		}
		if !c.now.Before(blockAt) {
			c.block()
			blockAt = c.now.Add(vary(with.blockInterval))
		}

		r := c.Next(c.now)
		if r == nil {
			c.now = c.now.Add(vary(with.callInterval))
			continue
		}

		c.now = c.now.Add(vary(time.Duration(len(r.Records)) * with.signingTime))
		open[r.Sender] = r
		responseAt[r.Sender] = c.now.Add(vary(with.responseTime))
	}
}

func TestOnlyTheGeneratorMakesTransfersLate(t *testing.T) {
	suitetest.Long(t)

	const (
		rate, seconds = 100, 20
		ms            = time.Millisecond
	)
	seed := suitetest.Seed(t)

	for name, tt := range map[string]struct {
		conditions
		isLate bool
	}{
		"all is well":                {conditions{20 * ms, ms / 10, 5 * ms, 200 * ms, Accepted}, false},
		"a throttled driver copes":   {conditions{100 * ms, ms / 10, 5 * ms, 200 * ms, Accepted}, false},
		"slow responses":             {conditions{20 * ms, ms / 10, 8000 * ms, 200 * ms, Accepted}, false},
		"a full pool":                {conditions{20 * ms, ms / 10, 5 * ms, 200 * ms, Overloaded}, false},
		"no node responds":           {conditions{20 * ms, ms / 10, 5 * ms, 200 * ms, Unreachable}, false},
		"too many are in flight":     {conditions{20 * ms, ms / 10, 5 * ms, time.Hour, Accepted}, false},
		"the driver calls rarely":    {conditions{2000 * ms, ms / 10, 5 * ms, 200 * ms, Accepted}, true},
		"the driver calls only once": {conditions{60_000 * ms, ms / 10, 5 * ms, 200 * ms, Accepted}, true},
		"signing is too slow":        {conditions{2 * ms, 25 * ms, 5 * ms, 200 * ms, Accepted}, true},
	} {
		for _, nodes := range []int{1, 4} {
			if nodes == 1 && tt.callInterval > time.Second {
				continue // its only sender can be busy during the pause: see TestAPauseDuringPushbackIsNotLate
			}

			c := newFundedChain(Options{Rate: rate, Nodes: nodes, FaucetMax: tokens})
			c.drive(seconds*time.Second, tt.conditions, rand.New(rand.NewPCG(seed, uint64(nodes))))

			totals := c.observe(t, false).Totals
			if !tt.isLate && totals.Late != 0 {
				t.Errorf("%s, %d nodes: %d transfers are late, want none", name, nodes, totals.Late)
			}
			if areMany := totals.Late > totals.Due/4 && totals.Late <= totals.Due; tt.isLate && !areMany {
				t.Errorf("%s, %d nodes: %d of %d transfers are late, want many", name, nodes, totals.Late, totals.Due)
			}
		}
	}
}

// The generator cannot know when the response would have come.
func TestAPauseDuringPushbackIsNotLate(t *testing.T) {
	c := newFundedChain(Options{Rate: 100, Nodes: 1, FaucetMax: tokens})
	r := c.after(0)
	c.after(tick)

	c.now = c.now.Add(3 * time.Second)
	c.respond(r, Accepted)
	c.run(tick, always(Accepted))
	c.block()
	if late := c.observe(t, false).Totals.Late; late != 0 {
		t.Errorf("%d transfers are late while a request was open", late)
	}

	// The earlier pushback does not excuse this pause.
	c.now = c.now.Add(2*time.Second + lateAfter - tick)
	c.run(tick, always(Accepted))
	if totals := c.observe(t, false).Totals; totals.Late != 200 || totals.JustSent != 225 {
		t.Errorf("%d transfers are late and %d just sent, want 200 and 225", totals.Late, totals.JustSent)
	}

	c.now = c.now.Add(time.Second)
	if justSent := c.observe(t, false).Totals.JustSent; justSent != 0 {
		t.Errorf("after a second, %d are just sent", justSent)
	}
}
