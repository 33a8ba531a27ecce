package transfers

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/nettest"
)

// regionalChain has rising heights, and a node for each entry of its regions.
type regionalChain struct {
	*chain
	regions []string
}

func newRegionalChain(rate int, regions ...string) *regionalChain {
	c := &regionalChain{chain: newFundedChain(Options{Rate: rate, Nodes: len(regions), FaucetMax: tokens})}
	for _, region := range regions {
		c.addNode(region)
	}

	return c
}

func (c *regionalChain) addNode(region string) {
	c.OnNodeRegion(len(c.regions), region)
	c.OnNodeHeight(len(c.regions), c.height, c.now)
	c.regions = append(c.regions, region)
	c.GrowNodes(len(c.regions))
}

// commitPool commits the next block, which no node has yet.
func (c *regionalChain) commitPool() {
	records := slices.Clone(c.pool[:0])
	for _, r := range c.pool {
		if r.Nonce == c.nonces[r.Sender] {
			c.nonces[r.Sender]++
			records = append(records, r)
		}
	}

	c.pool = nil
	c.OnBlock(c.height+1, records, c.now)
}

// runBlocks commits a block after each half second, which reaches all nodes but those that lag.
func (c *regionalChain) runBlocks(count int, lagging ...int) {
	for range count {
		c.run(5*tick, always(Accepted))
		c.commitPool()
		for node := range c.regions {
			if !slices.Contains(lagging, node) {
				c.OnNodeHeight(node, c.height, c.now)
			}
		}
	}
}

func (c *regionalChain) regionTotals(t *testing.T) map[string]nettest.RegionTotals {
	t.Helper()

	load := c.observe(t, false)
	if load.Error != "" {
		t.Fatal(load.Error)
	}
	return load.Totals.Regions
}

func TestLatencyOfARegionEndsAtItsNode(t *testing.T) {
	c := newRegionalChain(1, "early", "late", "behind", "down")
	var due []time.Time
	for range c.regions {
		r, _ := c.await(t)
		for ; len(r.Records) == 0; r, _ = c.await(t) { // a lookup
			c.respond(r, Accepted)
		}
		c.respond(r, Accepted)
		due = append(due, r.transfers[0].due)
		if r.Node != len(due)%len(c.regions) { // the first sender has sent the mints
			t.Fatalf("transfer %d went to node %d", len(due), r.Node)
		}
	}

	start, height := c.now, c.height+1
	c.OnNodeHeight(0, height, start.Add(100*time.Millisecond))
	c.OnNodeHeight(0, height+1, start.Add(200*time.Millisecond))
	c.now = start.Add(300 * time.Millisecond)
	c.commitPool()
	c.OnNodeRegion(1, "moved")
	c.OnNodeHeight(1, height+7, start.Add(400*time.Millisecond))
	c.OnNodeHeight(2, height-1, c.now)
	c.OnNodeDown(3)
	c.OnNodeHeight(3, height, c.now)
	c.now = start

	one := func(latency time.Duration) (h nettest.Histogram) {
		h.Add(latency, 1)
		return h
	}
	want := map[string]nettest.RegionTotals{
		"early":  {Latency: one(start.Sub(due[3]) + 100*time.Millisecond)},
		"late":   {Latency: one(start.Sub(due[0]) + 400*time.Millisecond)},
		"behind": {Waiting: one(start.Sub(due[1]))},
		"down":   {}, "moved": {},
	}
	if got := c.regionTotals(t); fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// During a halt, most transfers are not even sent.
func TestRegionsShareAllWaitingTransfers(t *testing.T) {
	c := newRegionalChain(100, "a", "b", "b")
	c.now = c.now.Add(time.Minute)
	c.respond(c.after(0), Accepted)

	regions := c.regionTotals(t)
	a, b, due := atLeast(regions["a"].Waiting, 0), atLeast(regions["b"].Waiting, 0), c.observe(t, false).Totals.Due
	if unsent := due - c.sent; a+b != due || a < unsent/3 || b < 2*unsent/3 {
		t.Errorf("%d and %d transfers wait, of %d that are due and %d that are not sent", a, b, due, unsent)
	}
}

func TestEachRegionGetsASender(t *testing.T) {
	numbered := func(count int) (regions []string) {
		for i := range count {
			regions = append(regions, fmt.Sprint(i))
		}
		return regions
	}

	for name, tt := range map[string]struct {
		regions  []string
		change   func(*regionalChain)
		measured int
	}{
		"many nodes":       {append(slices.Repeat([]string{"a"}, 40), "b", "c"), func(*regionalChain) {}, 3},
		"too many regions": {numbered(50), func(*regionalChain) {}, MaxSenders},
		"a node moves":     {slices.Repeat([]string{"a"}, 30), func(c *regionalChain) { c.OnNodeRegion(29, "b") }, 2},
		"a new node": {numbered(3), func(c *regionalChain) {
			c.run(5*tick, always(Accepted)) // so that transfers change their sender
			c.pool = nil
			c.addNode("new")
		}, 4},
		"a node recovers": {numbered(3), func(c *regionalChain) {
			c.runBlocks(3, 1)
			c.changeNode(c.senders[1], c.now)
			if c.runBlocks(6, 1); c.sendersIn("1") > 0 {
				t.Error("a node that does not follow the chain has got a sender")
			}
		}, 3},
	} {
		c := newRegionalChain(20, tt.regions...)
		c.runBlocks(1)
		tt.change(c)
		c.runBlocks(4)

		before := c.regionTotals(t)
		c.runBlocks(12)
		measured := c.regionTotals(t)
		count := len(measured)
		maps.DeleteFunc(measured, func(name string, r nettest.RegionTotals) bool { return slices.Equal(r.Latency, before[name].Latency) })

		if len(measured) != tt.measured || count > nettest.MaxLoadRegions || c.sent != c.committed {
			t.Errorf("%s: %d of %d regions have new transfers, want %d; %d of %d transfers are committed",
				name, len(measured), count, tt.measured, c.committed, c.sent)
		}
	}
}
