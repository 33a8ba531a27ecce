package archive_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/health/archive"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

type holders = []archive.Holder

var epoch = time.Unix(1000, 0)

// holding returns a ready node with keepBlocks 1000.
func holding(first, last uint64, state archive.BackfillState) archive.Holder {
	status := &message.Status{EarliestHeight: first, Height: last, KeepBlocks: 1000, Ready: true}

	return archive.Holder{Node: archive.Node{Name: "peer", Status: status}, Backfill: archive.Backfill{State: state}}
}

func from(first uint64, state archive.BackfillState) archive.Holder {
	return holding(first, 6000, state)
}

func asArchive(h archive.Holder) archive.Holder {
	h.IsArchive = true
	return h
}

func deletion(node archive.Holder, peers ...archive.Holder) archive.Deletion {
	node.Name = "node"
	return archive.Deletion{Nodes: holders{node}, Peers: peers, Head: 6000, KeepBlocks: 1000}
}

func decision(v archive.Verdict) string {
	if gap, isAwaited := v.Awaited(); isAwaited && gap.IsStalled {
		return fmt.Sprint("stop at ", gap.Blocks)
	} else if isAwaited {
		return fmt.Sprint("wait for ", gap.Blocks)
	}
	if len(v) > 0 {
		return "lose " + v.Describe(func(g archive.Gap) string { return g.Blocks.String() })
	}
	return "proceed"
}

// The chain has 6000 blocks, and keepBlocks protects those from 5001 on.
func TestPlanDeletion(t *testing.T) {
	const idle, active, full = archive.Idle, archive.Active, archive.NoSpace
	const waits, loses = "wait for blocks 5001 to 5500", "lose blocks 5001 to 5500"
	whole := from(3000, idle)
	silent := archive.Holder{LastOldest: 3000}

	for name, tt := range map[string]struct {
		node  archive.Holder
		peers holders
		want  string
	}{
		"a peer has pruned more":        {whole, holders{from(5001, idle)}, "proceed"},
		"it is ahead of the known head": {whole, holders{holding(5101, 6100, idle)}, "proceed"},
		"it was polled earlier":         {whole, holders{holding(4000, 5900, idle)}, "proceed"},
		"two peers have a part each":    {whole, holders{holding(1, 5500, idle), from(5501, idle)}, "proceed"},
		"no node has the older blocks":  {from(5501, idle), holders{from(5501, idle)}, "proceed"},
		"the node has no blocks":        {holding(1, 0, idle), nil, "proceed"},
		"a peer is fetching":            {whole, holders{from(5501, idle), from(5800, active)}, waits},
		"it has just started":           {whole, holders{from(5501, idle)}, waits},
		"it has no block yet":           {whole, holders{holding(1, 0, idle)}, "wait for blocks 5001 to 6000"},
		"it has only a snapshot":        {whole, holders{holding(6001, 6000, idle)}, "wait for blocks 5001 to 6000"},
		"it reports an obstacle":        {whole, holders{from(5501, archive.Blocked)}, waits},
		"a copy does not respond":       {whole, holders{silent, from(5501, active)}, waits},
		"the node does not respond":     {silent, holders{from(5501, idle)}, waits},
		"it stopped long ago":           {archive.Holder{Node: archive.Node{LastHeight: 5000}}, holders{from(5501, idle)}, "proceed"},
		"their volumes are too small":   {whole, holders{from(5501, full)}, loses},
		"its own is small, too":         {from(5450, full), holders{from(5501, full)}, "lose blocks 5450 to 5500"},
		"it is the only node":           {whole, nil, "lose blocks 5001 to 6000"},

		"another archive has all":      {asArchive(from(1, idle)), holders{asArchive(from(1, idle))}, "proceed"},
		"it is fetching":               {asArchive(from(1, idle)), holders{asArchive(from(100, active))}, "wait for blocks 1 to 99"},
		"there is none":                {asArchive(from(1, idle)), holders{from(5001, idle)}, "lose blocks 1 to 6000"},
		"and a peer is still fetching": {asArchive(from(1, idle)), holders{from(5501, active)}, waits},
	} {
		if got := decision(archive.PlanDeletion(deletion(tt.node, tt.peers...))); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestAllBlocksAreProtectedUntilTheChainExceedsKeepBlocks(t *testing.T) {
	for keepBlocks, want := range map[uint64]uint64{0: 1, 9000: 1, 6000: 1, 5999: 2} {
		d := deletion(from(1, archive.Idle), from(5501, archive.Active))
		d.KeepBlocks = keepBlocks

		if gap, _ := archive.PlanDeletion(d).Awaited(); gap.Blocks != (archive.Range{First: want, Last: 5500}) {
			t.Errorf("with keepBlocks %d, the deletion waits for %v", keepBlocks, gap.Blocks)
		}
	}
}

func TestLossIsNamedOnlyForTheNodeThatHasTheLastCopy(t *testing.T) {
	d := deletion(from(3000, archive.Idle), from(5501, archive.NoSpace))
	d.Nodes = append(d.Nodes, from(5501, archive.Idle))
	d.Nodes[1].Name = "newcomer"
	gaps := archive.PlanDeletion(d)

	for node, want := range map[string]bool{"node": true, "newcomer": false} {
		if text, isLossy := gaps.LossWith(node); isLossy != want || (text != "") != want {
			t.Errorf("the loss with %s: got %v and %q", node, isLossy, text)
		}
	}
}

func TestDisconnectedPeerKeepsItsCopyButFetchesNothing(t *testing.T) {
	for oldest, want := range map[uint64]string{5001: "proceed", 5501: "lose blocks 5001 to 5500"} {
		d := deletion(from(3000, archive.Idle), from(oldest, archive.Idle))
		d.AreConnected = func(string, string) bool { return false }

		if got := decision(archive.PlanDeletion(d)); got != want {
			t.Errorf("the peer begins at %d: got %q", oldest, got)
		}
	}
}

// The gaps are exactly the blocks within keepBlocks that only the node has, as a search of each block finds them.
func TestGapsAgreeWithASearch(t *testing.T) {
	const head, keepBlocks = 60, 40
	random := rand.New(rand.NewPCG(1, 2))
	has := func(h archive.Holder, block uint64) bool {
		return h.Status != nil && h.Status.EarliestHeight <= block && block <= h.Status.Height
	}

	for range 2000 {
		node := holding(1+random.Uint64N(head), head, archive.Idle)
		peers := holders{holding(1+random.Uint64N(head+1), head, archive.Idle), {}}
		for range random.IntN(3) {
			last := random.Uint64N(head)
			peers = append(peers, holding(1+random.Uint64N(last+1), last, archive.Idle))
		}
		gaps := archive.PlanDeletion(archive.Deletion{Nodes: holders{node}, Peers: peers, KeepBlocks: keepBlocks})

		for block := uint64(1); block <= head; block++ {
			hasCopy := slices.ContainsFunc(peers, func(h archive.Holder) bool { return has(h, block) })
			_, isNamed := gaps.Find(func(g archive.Gap) bool { return g.Blocks.First <= block && block <= g.Blocks.Last })

			if isLast := block > head-keepBlocks && has(node, block) && !hasCopy; isLast != isNamed {
				t.Fatalf("block %d is the last copy: %v, but the gaps are %v", block, isLast, gaps)
			}
		}
	}
}

// The chain grows by one block per second. The result is the first decision that is no wait, and its second.
func TestWatch(t *testing.T) {
	stuck := func(state archive.BackfillState) func(uint64) holders {
		return func(s uint64) holders { return holders{holding(5901, 6000+s, state)} }
	}
	until := func(end uint64, first, then func(uint64) holders) func(uint64) holders {
		return func(s uint64) holders {
			if s < end {
				return first(s)
			}
			return then(s)
		}
	}
	slow := func(s uint64) holders { return holders{holding(5901-s/50*100, 6000+s, archive.Active)} }
	none := func(uint64) holders { return nil }

	for name, tt := range map[string]struct {
		oldest uint64 // of the node
		peers  func(second uint64) holders
		want   string
	}{
		"slow progress":            {1, slow, "300 proceed"},
		"none":                     {1, stuck(archive.Active), "60 stop at blocks 5061 to 5900"},
		"an obstacle":              {1, stuck(archive.Blocked), "60 stop at blocks 5061 to 5900"},
		"the peer never begins":    {1, stuck(archive.Idle), "60 lose blocks 5061 to 5900"},
		"it restarts in a stall":   {1, until(59, stuck(archive.Active), stuck(archive.Idle)), "119 lose blocks 5120 to 5900"},
		"it misses some polls":     {1, until(10, slow, until(20, none, slow)), "300 proceed"},
		"it is gone":               {1, until(10, slow, none), "70 lose blocks 5071 to 6070"},
		"only another one fetches": {1, func(s uint64) holders { return append(slow(s), holding(5801, 6000+s, archive.Active)) }, "300 proceed"},
	} {
		var w archive.Watch
		for s := uint64(0); ; s++ {
			d := deletion(holding(tt.oldest, 6000+s, archive.Idle), tt.peers(s)...)
			v := w.Update(archive.PlanDeletion(d), epoch.Add(time.Duration(s)*time.Second))
			if gap, isAwaited := v.Awaited(); isAwaited && !gap.IsStalled {
				continue
			}

			if got := fmt.Sprint(s, " ", decision(v)); got != tt.want {
				t.Errorf("%s: got %q, want %q", name, got, tt.want)
			}
			break
		}
	}
}

func TestPlanRestoration(t *testing.T) {
	whole := holders{from(3000, archive.Idle)}

	for name, tt := range map[string]struct {
		node  archive.Holder
		peers holders
		want  string
	}{
		"it has keepBlocks":        {from(5001, archive.Idle), whole, "proceed"},
		"it is fetching":           {from(5002, archive.Active), whole, "wait for blocks 5001 to 5001"},
		"it has just started":      {from(6001, archive.Idle), whole, "wait for blocks 5001 to 6000"},
		"it has all that peers do": {from(5501, archive.Idle), holders{from(5501, archive.Idle), {}}, "proceed"},
		"an offer leaves a hole":   {from(5501, archive.Idle), holders{holding(1, 5499, archive.Idle)}, "proceed"},
		"an archive wants more":    {asArchive(from(5001, archive.Active)), whole, "wait for blocks 3000 to 5000"},
		"its volume holds no more": {from(5501, archive.NoSpace), whole, "lose blocks 5001 to 5500"},
	} {
		if got := decision(archive.PlanRestoration(deletion(tt.node, tt.peers...))); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestBackfillOf(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*message.Status)
		want   archive.BackfillState
	}{
		"it prunes for space": {func(*message.Status) {}, archive.NoSpace},
		"it has just started": {func(s *message.Status) { s.StartedAt = s.Time }, archive.Idle},
		"it has keepBlocks":   {func(s *message.Status) { s.EarliestHeight = 5001 }, archive.Idle},
		"it has space":        {func(s *message.Status) { s.Disk.Free = 500 }, archive.Idle},
		"and an obstacle":     {func(s *message.Status) { s.Disk.Free, s.Backfill.Obstacle = 500, "why" }, archive.Blocked},
		"it fetches even so":  {func(s *message.Status) { s.Backfill.Active = true }, archive.Active},
		"it omits the field":  {func(s *message.Status) { s.Backfill = nil }, archive.Idle},
	} {
		s := &message.Status{
			Height: 6000, EarliestHeight: 5501, KeepBlocks: 1000, Disk: message.Disk{Size: 1000, Free: 250}, Backfill: &message.Backfill{},
			StartedAt: message.Timestamp(types.TimeOf(epoch)), Time: message.Timestamp(types.TimeOf(epoch.Add(time.Minute))),
		}
		tt.change(s)

		if got := archive.BackfillOf(s).State; got != tt.want {
			t.Errorf("%s: got %s", name, got)
		}
	}
}

func TestFetcherHasTheBestProspectAndThenTheLeastToFetch(t *testing.T) {
	named := func(name string, h archive.Holder) archive.Holder {
		h.Name = name
		return h
	}
	near := named("near", from(5501, archive.Active))
	far := named("far", from(5901, archive.Active))
	idle := named("idle", from(5501, archive.Idle))

	for _, tt := range []struct {
		peers holders
		want  string
	}{
		{holders{near, far}, "near"},
		{holders{far, near}, "near"},
		{holders{near, named("equal", near)}, "near"},
		{holders{idle, far}, "far"},
		{holders{far, idle}, "far"},
	} {
		gap, _ := archive.PlanDeletion(deletion(from(1, archive.Idle), tt.peers...)).Awaited()
		if gap.Fetcher != tt.want {
			t.Errorf("of %s and %s, the fetcher is %q", tt.peers[0].Name, tt.peers[1].Name, gap.Fetcher)
		}
	}
}
