// Package audit tests whether a lottery is fair: whether each participant wins in proportion to its
// stake.
package audit

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/lottery"
)

const (
	// maxRows limits the participants that are counted individually, and so the memory and the size
	// of a report. A network has at most a hundred validators at a time.
	maxRows = 1001
	// pooledRow counts guests, and the validators for which there is no row.
	pooledRow = 0
)

// Draw is the part of lottery.Draw that the audit evaluates.
type Draw interface {
	Height() uint64
	Participants() []lottery.Participant // sorted by ID
	WinnerIndex(round uint32) int        // in Participants
	Position(round uint32) float64       // uniform from 0 to below 1
}

// Audit tests the fairness of a lottery by its draws at consecutive heights. Stakes may change.
// It needs less than a megabyte for any length of the chain. It is not safe for concurrent use.
type Audit struct {
	draws uint64
	last  uint64 // the newest height
	rows  []row
	byID  map[[32]byte]int // row of an ID

	// Participants of the newest height and derived values, cached because they seldom change.
	participants []lottery.Participant
	rowOf        []int   // row of each participant
	shares       []share // shares of the present rows

	positions  positionStats
	martingale fairnessMartingale
	guests     guestTally
}

// row contains the counts of one participant, or of all pooled ones.
type row struct {
	ParticipantStats // without the interval
	martingale       shareMartingale
}

// share is a row's fraction of the total weight at one height.
type share struct {
	row      int
	fraction float64 // 0 < fraction <= 1
}

// New returns an audit without draws.
func New() *Audit {
	a := &Audit{byID: map[[32]byte]int{}, positions: newPositions()}
	a.addRow([32]byte{})
	return a
}

// Add adds a height with its draw and the round of the committed block. Heights must be
// consecutive but can start anywhere. On an error nothing is added.
func (a *Audit) Add(d Draw, round uint32) error {
	if a.draws > 0 && d.Height() != a.last+1 {
		return fmt.Errorf("audit: height %d does not follow height %d: heights must be consecutive", d.Height(), a.last)
	}
	if a.draws == 0 || !slices.Equal(a.participants, d.Participants()) {
		a.setParticipants(d.Participants())
		a.guests.setParticipants(d.Height(), d.Participants())
	}
	a.draws++
	a.last = d.Height()

	a.countDraw(a.rowOf[d.WinnerIndex(0)])
	a.countOutcome(d, round)
	a.guests.count(d, round)
	position := d.Position(0)
	a.martingale.addPosition(position)
	a.positions.add(position)
	return nil
}

// countDraw updates the rows for a draw that selected row first.
func (a *Audit) countDraw(first int) {
	for _, s := range a.shares {
		r := &a.rows[s.row]
		r.martingale.update(r, s.fraction, s.row == first)
		r.Heights++
		r.Expected += s.fraction
	}
	a.rows[first].Observed++
}

// countOutcome counts the produced block, and a miss for each participant that was drawn before
// its round. A participant is counted once per height.
func (a *Audit) countOutcome(d Draw, round uint32) {
	winner := d.WinnerIndex(round)
	a.rows[a.rowOf[winner]].Won++
	for earlier := uint32(0); earlier < min(round, uint32(len(a.participants))); earlier++ {
		if i := d.WinnerIndex(earlier); i != winner {
			a.rows[a.rowOf[i]].Missed++
		}
	}
}

// setParticipants assigns rows and computes the shares.
func (a *Audit) setParticipants(participants []lottery.Participant) {
	a.participants, a.rowOf, a.shares = participants, a.rowOf[:0], a.shares[:0]
	for _, p := range participants {
		a.rowOf = append(a.rowOf, a.rowFor(p))
	}
	weights, total := make([]uint64, len(a.rows)), uint64(0)
	for i, p := range participants {
		weights[a.rowOf[i]] += p.Weight
		total += p.Weight
	}
	for i, weight := range weights {
		if weight > 0 {
			a.shares = append(a.shares, share{row: i, fraction: float64(weight) / float64(total)})
		}
	}
}

// rowFor returns the row of a participant and creates it if necessary. This depends only on who
// takes part, never on draws, which would bias the test.
func (a *Audit) rowFor(p lottery.Participant) int {
	if p.Guest {
		return pooledRow
	}
	i, known := a.byID[p.ID]
	if !known && len(a.rows) < maxRows {
		i = len(a.rows)
		a.addRow(p.ID)
		a.byID[p.ID] = i
	}
	return i
}

func (a *Audit) addRow(id [32]byte) {
	a.rows = append(a.rows, row{ParticipantStats{ID: id}, newShareMartingale(len(a.rows))})
}
