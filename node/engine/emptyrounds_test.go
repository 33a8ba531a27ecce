package engine

import (
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

func TestRoundsRepeatOnlyAfterTheTurnsOfTheGuests(t *testing.T) {
	if repeatsRounds(message.Status{Validators: 4, Guests: 3, Round: 6}) {
		t.Error("rounds repeat before the last participant's turn")
	}
	if !repeatsRounds(message.Status{Validators: 4, Guests: 3, Round: 7}) {
		t.Error("rounds do not repeat after all turns")
	}
}
