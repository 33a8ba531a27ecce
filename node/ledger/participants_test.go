package ledger

import "testing"

func TestValidatorIsANewcomerUntilItsFirstDraw(t *testing.T) {
	s := newTestState(t, newGenesis())
	if s.HasNewcomers() {
		t.Error("the genesis has newcomers")
	}

	commitBlock(t, s, stake(carol, "carol", 7, 0))
	for next := 2; next <= 18; next++ {
		if want := next >= 1+16; s.IsDrawn(key(carol)) != want || s.HasNewcomers() == want {
			t.Errorf("at height %d, carol is drawn: %v; there are newcomers: %v", next, s.IsDrawn(key(carol)), s.HasNewcomers())
		}
		commitBlock(t, s)
	}
}

func TestNewcomerCountsUntilItsRemovalTakesEffect(t *testing.T) {
	s := newTestState(t, newGenesis())
	commitBlock(t, s, stake(carol, "carol", 7, 0))
	commitBlock(t, s, stake(carol, "carol", 0, 1))
	if !s.HasNewcomers() {
		t.Error("there is no newcomer, although carol votes at height 3")
	}

	commitBlock(t, s)
	if s.HasNewcomers() {
		t.Error("there is a newcomer after carol has left")
	}
}

func TestNewcomersLeaveTheDrawOnceAValidatorIsEligible(t *testing.T) {
	s := newTestState(t, newGenesis())
	commitBlock(t, s, stake(carol, "carol", 7, 0), stake(alice, "alice", 0, 1), stake(bob, "bob", 0, 2))
	commitBlock(t, s, stake(dave, "dave", 9, 3))
	commitWonBlock(t, s, carol, carol)

	// carol is eligible from height 17, and dave from 18.
	for next := 4; next <= 18; next++ {
		if want := next != 17; s.IsDrawn(key(dave)) != want || (len(s.Participants()) == 2) != want {
			t.Errorf("at height %d, dave is drawn: %v; the participants are %s", next, s.IsDrawn(key(dave)), describeParticipants(s))
		}
		commitWonBlock(t, s, carol, carol)
	}
}
