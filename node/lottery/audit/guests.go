package audit

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/lottery"
)

// maxGuestRows limits the guests that are counted individually, and so the size of a report. It is several classes.
const maxGuestRows = 200

// GuestStats contains the draws of one guest. The statistical tests use only the sum of all guests.
type GuestStats struct {
	ID       [32]byte
	Weight   uint64
	Heights  uint64  // heights in which it took part
	Expected float64 // expected draws: the sum of weight / total
	Observed uint64  // heights at which round 0 drew it
	Won      uint64  // committed blocks that it won
	Left     bool    // it is not in the newest draw

	lastHeight uint64 // in which it took part
}

// guestTally counts the draws of guests. Results stay after the guests have left, until a guest enters a draw
// without guests, or until new guests need their rows.
type guestTally struct {
	rows        []GuestStats // in the order of entry
	totalWeight uint64       // of the newest draw

	firstHeight  uint64 // that the rows count
	omittedUntil uint64 // the last height in which the guest of a deleted row took part
}

func (t *guestTally) setParticipants(height uint64, participants []lottery.Participant) {
	isEmpty := !slices.ContainsFunc(t.rows, func(g GuestStats) bool { return !g.Left })
	uncounted := map[[32]byte]uint64{} // weights

	t.totalWeight = 0
	for _, p := range participants {
		t.totalWeight += p.Weight
		if p.Guest {
			uncounted[p.ID] = p.Weight
		}
	}
	if isEmpty && len(uncounted) > 0 {
		t.deleteDeparted(len(t.rows))
		t.firstHeight = height
	}

	for i := range t.rows {
		g := &t.rows[i]
		g.Left = uncounted[g.ID] != g.Weight
		if !g.Left {
			delete(uncounted, g.ID)
		}
	}
	if surplus := len(t.rows) + len(uncounted) - maxGuestRows; surplus > 0 {
		t.deleteDeparted(surplus)
	}

	for _, p := range participants {
		if uncounted[p.ID] > 0 && len(t.rows) < maxGuestRows {
			t.rows = append(t.rows, GuestStats{ID: p.ID, Weight: p.Weight})
		}
	}
}

// deleteDeparted deletes up to limit rows of guests that have left. Those that left first go first, so that a client
// that polls has most likely seen their final counts.
func (t *guestTally) deleteDeparted(limit int) {
	departed := slices.DeleteFunc(slices.Clone(t.rows), func(g GuestStats) bool { return !g.Left })
	slices.SortStableFunc(departed, func(x, y GuestStats) int { return cmp.Compare(x.lastHeight, y.lastHeight) })
	departed = departed[:min(limit, len(departed))]

	for _, g := range departed {
		t.omittedUntil = max(t.omittedUntil, g.lastHeight)
	}
	t.rows = slices.DeleteFunc(t.rows, func(g GuestStats) bool { return slices.Contains(departed, g) })
}

// count adds a height whose block is of this round.
func (t *guestTally) count(d Draw, round uint32) {
	if len(t.rows) == 0 {
		return
	}

	first := d.Participants()[d.WinnerIndex(0)].ID
	winner := d.Participants()[d.WinnerIndex(round)].ID

	for i := range t.rows {
		g := &t.rows[i]
		if g.Left {
			continue
		}

		g.lastHeight = d.Height()
		g.Heights++
		g.Expected += float64(g.Weight) / float64(t.totalWeight)
		if g.ID == first {
			g.Observed++
		}
		if g.ID == winner {
			g.Won++
		}
	}
}
