package audit

import (
	"math"
	"testing"

	"github.com/posnet/posnet/node/lottery"
)

// addGuestDraws adds heights with a validator of weight 100, and guests of weight 50 with consecutive IDs.
func addGuestDraws(t *testing.T, a *Audit, heights, firstGuest, guests int) []GuestStats {
	t.Helper()

	host := [32]byte{255}
	participants := []lottery.Participant{{ID: host, Host: host, Weight: 100}}
	for i := range guests {
		id := [32]byte{byte(firstGuest + i)}
		participants = append(participants, lottery.Participant{ID: id, Host: host, Weight: 50, Guest: true})
	}

	for i := range heights {
		draw, err := lottery.NewDraw([32]byte{1}, a.last+1, participants)
		if err != nil {
			t.Fatal(err)
		}
		if err := a.Add(draw, uint32(i%2)); err != nil {
			t.Fatal(err)
		}
	}

	return a.Report().Guests
}

func TestGuestTally(t *testing.T) {
	a := New()
	addGuestDraws(t, a, 30, 1, 1)
	addGuestDraws(t, a, 40, 1, 2)

	rows := addGuestDraws(t, a, 10, 0, 0)
	if len(rows) != 2 || !rows[0].Left || !rows[1].Left {
		t.Fatalf("after both have left: %+v", rows)
	}
	if rows[0].Heights != 70 || math.Abs(rows[0].Expected-20) > 1e-9 || rows[1].Expected != 10 {
		t.Errorf("a late guest must expect less: %+v", rows)
	}

	all := a.Report().Others
	if rows[0].Won+rows[1].Won != all.Won || rows[0].Observed+rows[1].Observed != all.Observed {
		t.Errorf("%+v do not add up to %+v", rows, all)
	}

	if rows = addGuestDraws(t, a, 1, 3, 1); len(rows) != 1 {
		t.Errorf("a new game starts with %+v", rows)
	}
	if rows = addGuestDraws(t, a, 1, 4, maxGuestRows+1); len(rows) != maxGuestRows || rows[0].Left {
		t.Errorf("a crowd has %d rows, the first %+v", len(rows), rows[0])
	}
}

func TestReportNamesTheOmittedHeights(t *testing.T) {
	a := New()
	check := func(when string, rows int, from, omittedUntil uint64) {
		t.Helper()

		r := a.Report()
		if len(r.Guests) != rows || r.GuestsFrom != from || r.GuestsOmittedUntil != omittedUntil {
			t.Errorf("%s: %d rows from height %d, omitted until %d; want %d, %d and %d",
				when, len(r.Guests), r.GuestsFrom, r.GuestsOmittedUntil, rows, from, omittedUntil)
		}
	}

	addGuestDraws(t, a, 2, 0, 0)
	addGuestDraws(t, a, 3, 1, 1)
	addGuestDraws(t, a, 4, 0, 0)
	check("after a guest has left", 1, 3, 0)

	addGuestDraws(t, a, 1, 2, 3)
	check("after guests have entered the empty draw", 3, 10, 5)

	addGuestDraws(t, a, 1, 2, 2)
	addGuestDraws(t, a, 1, 5, maxGuestRows-2)
	check("after a crowd has needed one more row", maxGuestRows, 10, 10)
}
