package liveness

import "testing"

// Each case watches one validator for five minutes, and counts how often the verdict changes.
func TestWitnessDoesNotFlap(t *testing.T) {
	for name, tt := range map[string]struct {
		see     func(second uint64, s *Sample, v *Sighting)
		changes int
	}{
		"a lag around the limit": {func(second uint64, s *Sample, v *Sighting) {
			s.Head = 100 + second
			v.Height = s.Head - graceSeconds + 1 - second%3
		}, 1},
		"no votes for a block every 30 seconds": {func(second uint64, s *Sample, v *Sighting) {
			s.Head = second / 30
			v.Height = s.Head
		}, 1},
		"a vote every 7 seconds": {func(second uint64, s *Sample, v *Sighting) {
			s.Head = 10 * second
			v.Height = s.Head
			v.VoteHeight = s.Head / 70 * 70
		}, 0},
		"no votes under a fault": {func(second uint64, s *Sample, v *Sighting) {
			s.Head = second
			s.HasFaults = true
			v.Height = s.Head
		}, 0},
		"it only fetches the blocks of a fast chain": {func(second uint64, s *Sample, v *Sighting) {
			s.Head = 200 * second
			v.Height = s.Head
			v.VoteHeight = 1
		}, 0},
		"it never votes on a fast chain": {func(second uint64, s *Sample, v *Sighting) {
			s.Head = 200 * second
			v.Height = s.Head
		}, 1},
		"it has voted for the last block, and cannot store it": {func(second uint64, s *Sample, v *Sighting) {
			s.Head = 77
			v.Height = 76
			v.VoteHeight = 77
		}, 1},
		"it votes for each block, and reports its height every 4 seconds": {func(second uint64, s *Sample, v *Sighting) {
			s.Head = second / 3
			v.Height = second / 4 * 4 / 3
			v.VoteHeight = s.Head
		}, 0},
		"no answer while there is no quorum": {func(_ uint64, s *Sample, _ *Sighting) { s.AwaitsVotes = true }, 0},
	} {
		var w Witness
		changes, absent := 0, 0

		for second := range uint64(300) {
			s := Sample{OwnStake: 1, TotalStake: 4, IsIdle: true, Validators: []Sighting{{Name: "b", Stake: 1, IsConnected: true}}}
			tt.see(second, &s, &s.Validators[0])

			if w.Observe(s); len(w.Absent()) != absent {
				absent = len(w.Absent())
				changes++
			}
		}

		if changes != tt.changes {
			t.Errorf("%s: got %d changes, want %d", name, changes, tt.changes)
		}
	}
}

// The load ends while a restarted validator is still catching up.
func TestIdleChainAwaitsNoVoteOfLateValidator(t *testing.T) {
	var w Witness
	for second := range uint64(20) {
		head := 100 + min(second, 6)
		v := Sighting{Name: "b", Stake: 1, IsConnected: true, Height: min(head, 16*second)}
		w.Observe(Sample{Head: head, OwnStake: 1, TotalStake: 4, IsIdle: true, Validators: []Sighting{v}})
	}

	if w.Unheard() != nil || w.Absent() != nil {
		t.Errorf("got the unheard %v and the absent %v", w.Unheard(), w.Absent())
	}
}
