package archive_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node/health/archive"
)

// runGuard returns the first decision that is no wait, and its second.
func runGuard(acceptsLoss bool, observe func(second uint64) archive.Deletion) (archive.Decision, uint64) {
	g := archive.Guard{AcceptsLoss: acceptsLoss}
	for s := uint64(0); ; s++ {
		if decision := g.Decide(observe(s), epoch.Add(time.Duration(s)*time.Second)); decision.Action != archive.Wait {
			return decision, s
		}
	}
}

func TestGuard(t *testing.T) {
	whole, idle := executing(4000, 4000), archive.Idle
	stays := func(node archive.Holder, peers ...archive.Holder) func(uint64) archive.Deletion {
		return func(uint64) archive.Deletion { return deletion(node, peers...) }
	}
	isFetchedFrom := func(node archive.Holder) func(uint64) archive.Deletion {
		return func(s uint64) archive.Deletion {
			peer := from(5101-min(s, 100), archive.Active)
			peer.ExecutedFrom = 5101
			return deletion(node, peer)
		}
	}

	for name, tt := range map[string]struct {
		observe             func(uint64) archive.Deletion
		careful, acceptsAll string
	}{
		"a peer has everything":     {stays(whole, whole), "proceed after 0", "proceed after 0"},
		"it fetches the blocks":     {isFetchedFrom(executing(4000, 5101)), "proceed after 100", "proceed after 100"},
		"but not their events":      {isFetchedFrom(whole), "refuse after 0", "lose after 100"},
		"it has done so":            {stays(whole, executing(4000, 5101)), "refuse after 0", "lose after 0"},
		"it makes no progress":      {stays(executing(4000, 5101), from(5101, archive.Active)), "refuse after 60", "lose after 60"},
		"it never begins":           {stays(whole, from(5101, idle)), "refuse after 60", "lose after 60"},
		"it omits its backfill":     {stays(whole, from(5101, archive.NewBackfill(nil, true).State)), "refuse after 60", "lose after 60"},
		"its volume is too small":   {stays(whole, from(5101, archive.NoSpace)), "refuse after 0", "lose after 0"},
		"there is no other archive": {stays(asArchive(from(1, idle)), whole), "refuse after 0", "lose after 0"},
		"there is no peer":          {stays(whole), "refuse after 0", "lose after 0"},
		"the node is on a fork":     {stays(whole, holding(4000, 5999, idle)), "refuse after 60", "lose after 60"},
	} {
		for acceptsLoss, want := range map[bool]string{false: tt.careful, true: tt.acceptsAll} {
			decision, seconds := runGuard(acceptsLoss, tt.observe)

			result := "proceed"
			if decision.Action == archive.Refuse {
				result = "refuse"
			} else if len(decision.Loss) > 0 {
				result = "lose"
			}
			if got := fmt.Sprint(result, " after ", seconds); got != want {
				t.Errorf("%s, with AcceptsLoss %v: got %q, want %q", name, acceptsLoss, got, want)
			}
		}
	}
}

// Without consent, a deletion proceeds exactly if a search finds each protected block and event of the node on a peer.
func TestGuardAgreesWithASearch(t *testing.T) {
	const head = 60
	random := rand.New(rand.NewPCG(1, 2))
	states := []archive.BackfillState{archive.Idle, archive.Blocked, archive.NoSpace}

	for range 2000 {
		keepBlocks := []uint64{0, 40}[random.IntN(2)]
		randomNode := func() archive.Holder {
			h := holding(max(1, 10*random.Uint64N(4)), head-random.Uint64N(2), states[random.IntN(len(states))])
			h.ExecutedFrom = h.Status.EarliestHeight + 10*random.Uint64N(2)
			h.IsArchive, h.Status.KeepBlocks = keepBlocks == 0, keepBlocks
			return h
		}
		node, peers := randomNode(), holders{randomNode(), randomNode()}

		isSafe := true
		for block := uint64(1); block <= head; block++ {
			hasBlock := func(h archive.Holder) bool { return h.Status.EarliestHeight <= block && block <= h.Status.Height }
			hasEvents := func(h archive.Holder) bool { return hasBlock(h) && h.ExecutedFrom <= block }
			isLast := func(has func(archive.Holder) bool) bool { return has(node) && !slices.ContainsFunc(peers, has) }

			isProtected := keepBlocks == 0 || block > head-keepBlocks
			isSafe = isSafe && (!isProtected || (!isLast(hasBlock) && !isLast(hasEvents)))
		}

		d := archive.Deletion{Nodes: holders{node}, Peers: peers, Head: head, KeepBlocks: keepBlocks}
		if decision, _ := runGuard(false, func(uint64) archive.Deletion { return d }); (decision.Action == archive.Proceed) != isSafe {
			t.Fatalf("the deletion is safe: %v, but the decision is %+v", isSafe, decision)
		}
	}
}

// All nodes are archives by default, also on a chain that once was pruned, or that grows faster than the polls.
func TestArchivesWithEqualHistoriesNeedNoConsent(t *testing.T) {
	peer := asArchive(from(2001, archive.Idle))

	for name, d := range map[string]archive.Deletion{
		"a pruned chain":            deletion(peer, peer),
		"the node does not respond": deletion(asArchive(archive.Holder{LastOldest: 2001, ExecutedFrom: 2001}), peer),
		"a peer was polled earlier": deletion(asArchive(from(1, archive.Idle)), asArchive(holding(1, 5900, archive.Idle))),
	} {
		d.KeepBlocks = 0
		if gaps := archive.PlanDeletion(d); len(gaps) > 0 {
			t.Errorf("%s: got %v", name, gaps)
		}
	}
}
