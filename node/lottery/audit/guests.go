package audit

import (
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
}

// guestTally counts the draws of guests. Results stay after the guests have left, until a guest enters a draw
// without guests.
type guestTally struct {
	rows        []GuestStats // in the order of entry
	totalWeight uint64       // of the newest draw
}

func (t *guestTally) setParticipants(participants []lottery.Participant) {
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
		t.rows = nil
	}

	for i := range t.rows {
		g := &t.rows[i]
		g.Left = uncounted[g.ID] != g.Weight
		if !g.Left {
			delete(uncounted, g.ID)
		}
	}
	if len(t.rows)+len(uncounted) > maxGuestRows {
		t.rows = slices.DeleteFunc(t.rows, func(g GuestStats) bool { return g.Left })
	}

	for _, p := range participants {
		if uncounted[p.ID] > 0 && len(t.rows) < maxGuestRows {
			t.rows = append(t.rows, GuestStats{ID: p.ID, Weight: p.Weight})
		}
	}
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
