package transfers

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"sort"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/nettest"
)

// maxBlocks limits the blocks in the totals. The fastest network commits about so many between two observations.
// The transfers of older ones count for the oldest block that is listed.
const maxBlocks = 512

// stats account for all transfers of a timetable. Transfers are sent in its order.
type stats struct {
	timetable
	totals nettest.LoadTotals // without Due, Late, JustSent and Waiting, which depend on the time
	late   lateness

	isStopped bool
	required  int64 // number of transfers that must be committed: those that were sent before the stop
}

func newStats(instance string, t timetable) *stats {
	return &stats{timetable: t, totals: nettest.LoadTotals{Instance: instance}}
}

func (s *stats) addSent() {
	s.totals.Sent++
	if !s.isStopped {
		s.required++
	}
}

func (s *stats) addRejected(count int) { s.totals.Rejected += int64(count) }

func (s *stats) addCommitted(height int64, latency time.Duration) {
	s.totals.Committed++
	s.totals.Latency.Add(latency, 1)

	blocks := s.totals.Blocks
	if len(blocks) == 0 || blocks[len(blocks)-1].Height != height {
		blocks = append(blocks, nettest.LoadBlock{Height: height})
	}
	blocks[len(blocks)-1].Committed = s.totals.Committed
	s.totals.Blocks = blocks[max(0, len(blocks)-maxBlocks):]
}

// Observe returns the state of the load. stop requires that the transfers that were sent before the first such
// call are committed. Sending continues, because builder rules can wait for further records.
// The error says why the load has not started.
func (g *Generator) Observe(stop bool, now time.Time) (*nettest.Load, error) {
	s := g.stats
	switch {
	case s == nil && g.lastFailure != nil:
		return nil, fmt.Errorf("cannot fund the accounts: %w", g.lastFailure)
	case s == nil:
		return nil, errors.New("the mints that fund the accounts are not committed")
	}
	s.isStopped = s.isStopped || stop
	s.countLate(now)

	load := &nettest.Load{Totals: s.totalsWithUnsent(now)}
	load.Totals.Regions = g.observeRegions(now)
	for _, sender := range g.senders {
		load.Pending += countBelow(sender.pending, s.required)
		load.Totals.JustSent += countSentAfter(sender.pending, now.Add(-time.Second))

		for rest := sender.pending; len(rest) > 0; {
			oldest := rest[0].number
			count := countBelow(rest, oldest+groupSize(oldest, load.Totals.Due))
			load.Totals.Waiting.Add(now.Sub(s.dueTime(oldest)), int64(count))
			rest = rest[count:]
		}
	}

	load.Done = stop && load.Pending == 0
	if g.err != nil {
		load.Error = g.err.Error()
	}
	if g.unreachable != nil {
		load.Unreachable = printable.Line(g.unreachable.Error(), maxReasonBytes)
	}

	return load, nil
}

// groupSize returns how many waiting transfers from a number on count with the age of the first. There can be
// millions, and these ages differ by less than a percent.
func groupSize(number, due int64) int64 { return max(1, (due-number)/100) }

func countBelow(sorted []*transfer, number int64) int {
	return sort.Search(len(sorted), func(i int) bool { return sorted[i].number >= number })
}

func countSentAfter(sorted []*transfer, since time.Time) int64 {
	return int64(len(sorted) - sort.Search(len(sorted), func(i int) bool { return sorted[i].firstSent.After(since) }))
}

// totalsWithUnsent returns a copy of the totals, in which the transfers that were not sent are waiting.
func (s *stats) totalsWithUnsent(now time.Time) *nettest.LoadTotals {
	totals := s.totals
	totals.Due = s.dueCount(now)
	totals.Late = s.late.count
	totals.Latency = slices.Clone(totals.Latency)
	totals.Blocks = slices.Clone(totals.Blocks)

	for first, count := range s.unsentGroups(now) {
		totals.Waiting.Add(now.Sub(s.dueTime(first)), count)
	}

	return &totals
}

// unsentGroups yields the first number and the size of each group of the transfers that are due and not sent.
func (s *stats) unsentGroups(now time.Time) iter.Seq2[int64, int64] {
	return func(yield func(first, count int64) bool) {
		due := s.dueCount(now)
		for first := s.totals.Sent; first < due; first += groupSize(first, due) {
			if !yield(first, groupSize(first, due)) {
				return
			}
		}
	}
}
