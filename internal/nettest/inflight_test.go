package nettest_test

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// inFlightAt gives a node a height, and a round and a step for the next block.
func inFlightAt(name string, height int64, round uint32, step string) hook {
	return func(_ *network, o *nettest.Observation) {
		for i := range o.Network.Status.ValidatorStatuses {
			if v := &o.Network.Status.ValidatorStatuses[i]; v.Name == name {
				v.Height = height
			}
		}
		if node, responds := o.Nodes[name]; responds {
			node.Status.Round, node.Status.Step = round, step
		}
	}
}

// The step starts at height 5, and three blocks follow.
func TestInFlightBlocksDoNotCountUnderFaults(t *testing.T) {
	const fault = "stop: [dave]"

	for name, tt := range map[string]struct {
		fields string
		before hook
		blocks int64
	}{
		"an idle chain":              {fault, nil, 3},
		"a proposal":                 {fault, inFlightAt("bob", 5, 0, "propose"), 3},
		"a prevote":                  {fault, inFlightAt("bob", 5, 0, "prevote"), 2},
		"votes in an earlier round":  {fault, inFlightAt("bob", 5, 1, "propose"), 2},
		"a node that is ahead":       {fault, inFlightAt("bob", 6, 0, "idle"), 2},
		"it votes for the next":      {fault, inFlightAt("bob", 6, 0, "precommit"), 1},
		"at most two are in flight":  {fault, inFlightAt("bob", 1000, 0, "idle"), 1},
		"a node that is behind":      {fault, inFlightAt("bob", 4, 0, "decided"), 3},
		"a node that has stopped":    {fault, inFlightAt("dave", 5, 1, "prevote"), 3},
		"without faults, they count": {"for: 1m", inFlightAt("bob", 5, 0, "prevote"), 3},
	} {
		p := newPollFixture(t, "steps: [{name: a, "+tt.fields+"}]")
		p.addBlocks(5)
		p.change = tt.before
		p.begin("a")

		p.change = nil
		p.addBlocks(3)
		p.poll(pollInterval)

		if blocks, won := p.values["blocks"], p.step().Won["alice"]; blocks != tt.blocks || won != tt.blocks {
			t.Errorf("%s: the step has %v blocks and %d winners, want %d", name, blocks, won, tt.blocks)
		}
	}
}

// The step starts in round 2.
func TestInFlightRoundsDoNotCountUnderFaults(t *testing.T) {
	for name, tt := range map[string]struct {
		fields      string
		round, want int64
	}{
		"that round commits": {"stop: [dave]", 2, 0},
		"that round fails":   {"stop: [dave]", 3, 3},
		"without faults":     {"for: 1m", 2, 2},
	} {
		p := newPollFixture(t, "steps: [{name: a, "+tt.fields+"}]")
		p.addBlocks(5)
		p.change = inFlightAt("bob", 5, 2, "prevote")
		p.begin("a")

		p.change = nil
		p.addBlock(0, nettest.Block{Round: uint32(tt.round)})
		p.poll(pollInterval)

		if got := p.step().MaxRound; got != tt.want {
			t.Errorf("%s: maxRound is %d, want %d", name, got, tt.want)
		}
	}
}

// The step starts at height 5. The generator then reports 30 transfers in the blocks 6 to 8.
func TestInFlightTransfersAreLimitedByTheRecordsOfBlocks(t *testing.T) {
	const censor = "censor: [dave]"
	all := []v1alpha1.Winner{{Height: 8, Records: 3}, {Height: 7, Records: 2}, {Height: 6, Records: 1}, {Height: 5, Records: 100}}

	for name, tt := range map[string]struct {
		fields  string
		before  hook
		winners []v1alpha1.Winner
		want    int64
	}{
		"a censor":                  {censor, nil, all, 6},
		"a block in flight":         {censor, inFlightAt("bob", 5, 0, "prevote"), all, 5},
		"faults without a quorum":   {"stop: [carol, dave]", nil, all, 6},
		"faults with a quorum":      {"stop: [dave]", nil, all, 30},
		"no quorum, but no faults":  {"for: 1m", pollWithout("carol", "dave"), all, 30},
		"a gap before records":      {censor, nil, all[:2], 30},
		"a gap before empty blocks": {censor, nil, []v1alpha1.Winner{{Height: 8}}, 0},
		"no list of blocks":         {censor, nil, nil, 30},
	} {
		var totals nettest.LoadTotals
		p := newPollFixture(t, "load: {rate: 10}\n"+`always: "true"`+"\nsteps: [{name: a, "+tt.fields+"}]")
		p.addBlocks(5)
		p.change = loadWithTotals(&totals)
		if tt.before != nil {
			p.change = pollChanges(p.change, tt.before)
		}
		p.begin("a")
		p.poll(pollInterval)

		p.addBlocks(3)
		p.Status.Winners = tt.winners
		totals = nettest.LoadTotals{Committed: 30, Blocks: []nettest.LoadBlock{{Height: 6, Committed: 30}}}
		p.poll(pollInterval)

		if got := p.values["load.committed"]; got != tt.want || p.step().Load.Committed != 30 {
			t.Errorf("%s: load.committed is %v, want %d; the status has %d", name, got, tt.want, p.step().Load.Committed)
		}
	}
}

func TestInFlightTransfersCountForTheWholeTest(t *testing.T) {
	var totals nettest.LoadTotals
	p := newPollFixture(t, "load: {rate: 10}\n"+`always: "load.committed == 0"`+"\nsteps: [{name: a, censor: [dave]}]")
	p.change = loadWithTotals(&totals)
	p.begin("a")

	p.addBlocks(1)
	p.Status.Winners = []v1alpha1.Winner{{Height: 1}}
	totals = nettest.LoadTotals{Committed: 30, Blocks: []nettest.LoadBlock{{Height: 1, Committed: 30}}}
	p.poll(pollInterval)
	p.want("/always Violated: .*load.committed = 30")
}
