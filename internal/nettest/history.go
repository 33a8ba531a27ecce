package nettest

import (
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

const (
	// maxBlockWait is how long observations are skipped while the driver fails to read the new blocks.
	maxBlockWait = 5 * time.Second
	// maxEstimatedBlocks limits the work for one observation, because a faulty node can report any height.
	maxEstimatedBlocks = 1000
)

// change is one entry of the history. It has exactly one of block, node and round.
type change struct {
	time  time.Time
	block *Block

	node    string // whose process exits or starts
	isStart bool

	round int64 // that the nodes have reached for the next block
}

// history finds what has happened since the previous observation. The status holds what the earlier changes have
// led to, and the chain stores its own. So a test continues after a restart of the operator, with a small status.
type history struct{ *view }

// awaitsBlocks reports whether the observation lacks blocks or accounts that a later one is likely to have.
func (h history) awaitsBlocks() bool {
	seen := h.status.Network
	if !h.ReadsBlocks || len(h.status.Steps) == 0 || h.Network == nil || h.Violation+h.Ledger.Contradiction != "" {
		return false
	}

	newest := seen.Height
	if read := h.Ledger.Blocks; len(read) > 0 {
		newest = max(newest, toInt64(read[len(read)-1].Height))
	}
	isIncomplete := newest < max(h.Network.Status.Height, toInt64(h.Ledger.StateHeight)) || ledgerState(h).isMissing()

	return isIncomplete && h.Time.Sub(seen.Time.Time) < maxBlockWait
}

// changes returns the new blocks and the given changes of processes, in the order of time.
func (h history) changes(processes []change) []change {
	seen := h.status.Network
	height, latest, blockTime := seen.Height, seen.Time.Time, seen.BlockTime.Time

	var list []change
	for _, b := range h.blocks() {
		height, latest = toInt64(b.Height), clamp(b.Time, latest, h.Time) // the clock of a node can differ from ours
		blockTime = latest
		list = append(list, change{time: latest, block: &b})
	}

	// The nodes do not tell when a round began. Most rounds fail by the propose timeout.
	if round := h.roundAfter(height); round > 0 {
		begin := blockTime.Add(time.Duration(round) * h.Network.Spec.Consensus.ProposeTimeout.Duration)
		list = append(list, change{time: clamp(begin, latest, h.Time), round: round})
	}

	list = append(list, processes...)
	slices.SortStableFunc(list, func(a, b change) int { return a.time.Compare(b.time) })
	return list
}

func clamp(t, earliest, latest time.Time) time.Time {
	switch {
	case t.Before(earliest):
		return earliest
	case t.After(latest):
		return latest
	}
	return t.Truncate(time.Microsecond) // the precision of the status
}

// roundAfter returns the highest round that a node reports for the block after a height.
func (h history) roundAfter(height int64) (round int64) {
	for _, n := range h.status.Nodes {
		if n.Responds && n.Height == height {
			round = max(round, n.Round)
		}
	}
	return round
}

// blocks returns those that are new at the time of the observation. It estimates what the driver has not read.
func (h history) blocks() []Block {
	reported := h.Network.Status.Height
	read := slices.DeleteFunc(slices.Clone(h.Ledger.Blocks), func(b Block) bool {
		return toInt64(b.Height) <= h.status.Network.Height
	})

	if len(read) == 0 || toInt64(read[len(read)-1].Height) < reported {
		return h.withCounters(h.estimate(reported, h.Time))
	}
	h.withCounters(nil)

	older := h.estimate(toInt64(read[0].Height)-1, clamp(read[0].Time, h.status.Network.Time.Time, h.Time))
	isLater := func(b Block) bool { return toInt64(b.Height) > reported && b.Time.After(h.Time) }
	if state := h.Ledger.StateHeight; state > 0 && toInt64(state) >= reported {
		isLater = func(b Block) bool { return b.Height > state }
	}
	if i := slices.IndexFunc(read, isLater); i >= 0 {
		read = read[:i]
	}
	return append(older, read...)
}

// estimate returns the new blocks up to a height, evenly distributed until a time, with the winners that are listed.
func (h history) estimate(height int64, end time.Time) []Block {
	seen := h.status.Network
	blocks := make([]Block, min(max(height-seen.Height, 0), maxEstimatedBlocks))
	first := height - int64(len(blocks)) + 1
	interval := end.Sub(seen.Time.Time) / time.Duration(len(blocks)+1)

	for i := range blocks {
		blocks[i] = Block{Height: uint64(first) + uint64(i), Time: seen.Time.Add(time.Duration(i+1) * interval)}
	}
	for _, w := range h.winners() {
		if w.Height >= first && w.Height <= height {
			blocks[w.Height-first].Winner = w.Validator
			blocks[w.Height-first].Round = uint32(w.Round)
		}
	}
	return blocks
}

func (h history) winners() []v1alpha1.Winner {
	if len(h.Winners) == 0 {
		return h.Network.Status.Winners
	}

	var list []v1alpha1.Winner
	for _, w := range h.Winners {
		winner := v1alpha1.Winner{Height: toInt64(w.Height), Round: int64(w.Round)}
		if !w.Guest {
			winner.Validator = w.Validator
		}
		list = append(list, winner)
	}
	return list
}

// withCounters adds to estimated blocks the turns that the chain has counted since the previous observation. It
// reports its counters for current validators only, so they can fall to zero and return.
func (h history) withCounters(blocks []Block) []Block {
	counters := h.status.Network.Counters
	for _, v := range h.Network.Status.ValidatorStatuses {
		c := counters[v.Name]
		won, missed := v.Won-c.Won, v.Missed-c.Missed
		for _, b := range blocks {
			if b.Winner == v.Name {
				won--
			}
		}

		for i := range blocks {
			if blocks[i].Winner == "" && won > 0 {
				blocks[i].Winner = v.Name
				won--
			}
			if int64(len(blocks)-i) <= missed {
				blocks[i].Missed = append(blocks[i].Missed, v.Name)
			}
		}

		c.Won = max(c.Won, v.Won)
		c.Missed = max(c.Missed, v.Missed)
		counters[v.Name] = c
	}
	return blocks
}
