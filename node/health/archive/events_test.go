package archive_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/health/archive"
)

// executing returns a node at height 6000 that has backfilled the blocks from one height up to another.
func executing(oldest, executedFrom uint64) archive.Holder {
	h := from(oldest, archive.Idle)
	h.ExecutedFrom = executedFrom

	return h
}

// The chain has 6000 blocks, and keepBlocks protects those from 5001 on.
func TestLostEvents(t *testing.T) {
	const loses, proceeds = "lose blocks 5001 to 5500", "proceed"
	whole, backfilled, unreported := executing(4000, 4000), executing(4000, 5501), from(4000, archive.Idle)
	silent := archive.Holder{LastOldest: 4000, ExecutedFrom: 4000}
	lagging := archive.Holder{Node: holding(4000, 5900, archive.Idle).Node, ExecutedFrom: 4000}

	for name, tt := range map[string]struct {
		node  archive.Holder
		peers holders
		want  string
	}{
		"the peers have backfilled":          {whole, holders{backfilled, backfilled}, loses},
		"one has executed the blocks":        {whole, holders{backfilled, whole}, proceeds},
		"that one does not respond":          {whole, holders{backfilled, silent}, loses},
		"the node does not respond":          {silent, holders{backfilled}, loses},
		"nor has it ever reported":           {archive.Holder{}, holders{backfilled}, loses},
		"but a peer has executed the blocks": {archive.Holder{}, holders{whole}, proceeds},
		"it has backfilled the same blocks":  {backfilled, holders{backfilled}, proceeds},
		"it has backfilled fewer":            {executing(4000, 5401), holders{backfilled}, "lose blocks 5401 to 5500"},
		"the events are beyond keepBlocks":   {whole, holders{executing(4000, 5001)}, proceeds},
		"an archive keeps those, too":        {asArchive(whole), holders{executing(4000, 5001)}, "lose blocks 4000 to 5000"},
		"a peer has pruned more":             {whole, holders{executing(5101, 5101)}, proceeds},
		"a peer is behind":                   {whole, holders{lagging}, proceeds},
		"some blocks are lost as a whole":    {whole, holders{executing(5301, 5501)}, "lose blocks 5301 to 5500"},
		"the node does not report execution": {unreported, holders{backfilled}, loses},
		"a peer does not report it":          {whole, holders{backfilled, unreported}, proceeds},
	} {
		if got := decision(archive.LostEvents(deletion(tt.node, tt.peers...))); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

// Each last copy of events is named exactly once: as a lost block, or else as lost events.
func TestLostEventsAgreeWithASearch(t *testing.T) {
	const head, keepBlocks = 60, 40
	random := rand.New(rand.NewPCG(1, 2))
	randomNode := func(last uint64) archive.Holder {
		h := holding(1+random.Uint64N(last+1), last, archive.Idle)
		h.ExecutedFrom = max(h.Status.EarliestHeight, 1+random.Uint64N(last+1))
		return h
	}

	for range 2000 {
		node, peers := randomNode(head), holders{randomNode(head), randomNode(random.Uint64N(head))}
		d := archive.Deletion{Nodes: holders{node}, Peers: peers, KeepBlocks: keepBlocks}
		lostBlocks, lostEvents := archive.PlanDeletion(d), archive.LostEvents(d)

		for block := uint64(1); block <= head; block++ {
			hasEvents := func(h archive.Holder) bool { return h.ExecutedFrom <= block && block <= h.Status.Height }
			names := func(g archive.Gap) bool { return g.Blocks.First <= block && block <= g.Blocks.Last }

			isLast := block > head-keepBlocks && hasEvents(node) && !slices.ContainsFunc(peers, hasEvents)
			if want := isLast && !slices.ContainsFunc(lostBlocks, names); slices.ContainsFunc(lostEvents, names) != want {
				t.Fatalf("only the events of block %d are lost: %v, but the gaps are %v", block, want, lostEvents)
			}
		}
	}
}
