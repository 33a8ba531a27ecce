package archive

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
)

// Range is the blocks from one height to another. It is empty if First is above Last.
type Range struct{ First, Last uint64 }

func (r Range) String() string { return fmt.Sprintf("blocks %d to %d", r.First, r.Last) }

func (r Range) size() uint64 { return r.Last + 1 - min(r.First, r.Last+1) }

// Recovery is what becomes of the blocks of an archive whose data is deleted.
type Recovery struct {
	// IsComplete is true if it gets all of them back. A node without data executes blocks only from block 1 on. If its
	// peers lack one, it begins at a snapshot. Backfill does not count, because it restores no events.
	IsComplete bool
	// Lost has the blocks that it does not get back, and that no other archive is known to keep.
	Lost []Range
}

// PlanRecovery returns what an archive can recover from some peers, which must keep their data and be connected to it.
// head is the height of the chain.
//
// Less knowledge never permits more: a peer that does not respond has no blocks, and such an archive has all.
func PlanRecovery(wiped Node, peers []Node, head uint64) Recovery {
	had := Range{1, head}
	if s := wiped.Status; s != nil {
		had = Range{max(1, s.EarliestHeight), min(s.Height, head)}
	}

	var offered, archived []Range
	for _, peer := range peers {
		if peer.Status == nil {
			continue
		}

		blocks := peer.offeredBlocks(head)
		offered = append(offered, blocks)
		if peer.KeepsAllBlocks() {
			archived = append(archived, blocks)
		}
	}

	if missing := (Range{1, had.Last}).without(offered); len(missing) == 0 {
		return Recovery{IsComplete: true}
	}
	return Recovery{Lost: had.without(archived)}
}

// offeredBlocks returns those that a responding node will still serve when a peer has restarted. With keepBlocks 1000
// at height 3000, these are the blocks 2501 to 3000.
func (n Node) offeredBlocks(head uint64) Range {
	height := min(n.Status.Height, head)
	unavailable := sort.Search(int(height), func(i int) bool { return n.keepsForNow(uint64(i) + 1) })

	blocks := Range{uint64(unavailable) + 1, height}
	if followsChain := head-height <= maxUsualLag; followsChain {
		blocks.Last = head
	}
	return blocks
}

// without returns the parts of a range that are in none of some others, in ascending order.
func (r Range) without(others []Range) (parts []Range) {
	byFirst := func(a, b Range) int { return cmp.Compare(a.First, b.First) }

	for _, other := range slices.SortedFunc(slices.Values(others), byFirst) {
		if overlaps := max(r.First, other.First) <= min(r.Last, other.Last); !overlaps {
			continue
		}
		if other.First > r.First {
			parts = append(parts, Range{r.First, other.First - 1})
		}
		r.First = other.Last + 1
	}

	if r.First <= r.Last {
		parts = append(parts, r)
	}
	return parts
}
