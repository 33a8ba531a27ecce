package liveness

import (
	"fmt"
	"slices"
	"testing"
)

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
		"no answer during a longer interval": {func(_ uint64, s *Sample, v *Sighting) {
			s.AwaitsVotes = true
			v.Stake = 3
			v.MayAwaitInterval = true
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

// A broken validator can claim forever that it has not begun the height.
func TestLongestIntervalEndsTheExcuse(t *testing.T) {
	var w Witness
	wait := func(head uint64, seconds int) {
		for range seconds {
			v := Sighting{Name: "b", Stake: 3, IsConnected: true, Height: head, VoteHeight: head, MayAwaitInterval: true}
			w.Observe(Sample{Head: head, OwnStake: 1, TotalStake: 4, AwaitsVotes: true, Validators: []Sighting{v}})
		}
	}

	for head := range uint64(3) {
		if wait(head, 3600); w.Absent() != nil {
			t.Fatalf("got %v within an hour after block %d", w.Absent(), head)
		}
	}
	if wait(2, graceSeconds+1); len(w.Absent()) != 1 {
		t.Errorf("got %v after more than an hour", w.Absent())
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

// An activity is something that happens in one second. The witness watches b, and needs b and c for a quorum.
type activity func(s *Sample, b, c *Sighting)

func idle(s *Sample, _, _ *Sighting)     { s.IsIdle = true }
func interval(s *Sample, _, _ *Sighting) { s.AwaitsInterval = true }
func waiting(s *Sample, _, _ *Sighting)  { s.AwaitsVotes = true }
func faulty(s *Sample, _, _ *Sighting)   { s.HasFaults = true }
func block(s *Sample, _, _ *Sighting)    { s.Head++ }

func blocks(n uint64) activity { return func(s *Sample, _, _ *Sighting) { s.Head += n } }
func lags(n uint64) activity   { return func(s *Sample, b, _ *Sighting) { b.Height = s.Head - n } }

func fetches(s *Sample, b, _ *Sighting)      { b.Height = s.Head }
func votes(s *Sample, b, _ *Sighting)        { b.VoteHeight = s.Head }
func answers(_ *Sample, b, _ *Sighting)      { b.HasAnswered = true }
func prevoted(_ *Sample, b, _ *Sighting)     { b.MayAwaitTimeout = true }
func suspended(_ *Sample, b, _ *Sighting)    { b.IsSuspended = true }
func disconnected(_ *Sample, b, _ *Sighting) { b.IsConnected = false }
func replaced(_ *Sample, b, _ *Sighting)     { b.Name = "d" }

func otherSuspended(_ *Sample, _, c *Sighting)    { c.IsSuspended = true }
func otherDisconnected(_ *Sample, _, c *Sighting) { c.IsConnected = false }
func otherLags(_ *Sample, _, c *Sighting)         { c.Height = 0 }

// stakes sets those of the witness and of c, out of 9.
func stakes(own, other uint64) activity {
	return func(s *Sample, _, c *Sighting) {
		s.OwnStake = own
		s.TotalStake = 9
		c.Stake = other
	}
}

// A phase repeats its activities for some seconds, and must end with a verdict on b.
type phase struct {
	seconds    int
	want       string
	activities []activity
}

func after(seconds int, want string, activities ...activity) phase {
	return phase{seconds, want, activities}
}

// checkTimelines runs each timeline with a new witness, after some idle seconds at height 100. Only the heights
// last from one second to the next.
func checkTimelines(t *testing.T, verdict func(*Witness) string, timelines map[string][]phase) {
	t.Helper()

	for name, phases := range timelines {
		var w Witness
		s, b := Sample{Head: 100}, Sighting{Height: 100}

		for i, p := range append([]phase{after(3, "", idle)}, phases...) {
			for range p.seconds {
				s = Sample{Head: s.Head, OwnStake: 1, TotalStake: 4}
				b = Sighting{Name: "b", Stake: 1, IsConnected: true, Height: b.Height, VoteHeight: b.VoteHeight}
				c := Sighting{Name: "c", Stake: 1, IsConnected: true, Height: s.Head, HasAnswered: true}
				for _, happen := range p.activities {
					happen(&s, &b, &c)
				}

				s.Validators = []Sighting{c, b}
				w.Observe(s)
			}

			if got := verdict(&w); got != p.want {
				t.Errorf("%s: got %q after phase %d, want %q", name, got, i, p.want)
			}
		}
	}
}

// absence returns the reason and the seconds for which b is absent.
func absence(w *Witness) string {
	for _, a := range w.Absent() {
		if a.Name == "b" {
			return fmt.Sprintf("%s %d", a.Reason, a.Seconds)
		}
	}
	return ""
}

func TestValidatorIsBehind(t *testing.T) {
	checkTimelines(t, absence, map[string][]phase{
		"after it has lacked a block for eight seconds": {after(7, "", block), after(1, "behind 8", block), after(92, "behind 100", block)},
		"also on an idle chain":                         {after(1, "", block), after(6, "", idle), after(1, "behind 8", idle)},
		"until its lag is below five seconds": {
			after(20, "behind 20", block), after(1, "behind 5", block, lags(5)), after(1, "", block, lags(4)), after(1, "", block, lags(7)),
		},
		"not if its votes show that it has the blocks": {after(20, "", block, votes)},
		"only on its current connection": {
			after(20, "behind 20", block), after(1, "", disconnected), after(7, "", idle), after(1, "behind 8", idle),
		},
		"only since it has joined the validator set": {
			after(20, "behind 20", block), after(1, "", replaced), after(7, "", idle), after(1, "behind 8", idle),
		},
	})
}

// A vote for a block is due one second after that block.
func TestValidatorIsSilent(t *testing.T) {
	voting := after(3, "", block, fetches, votes)
	missing := after(9, "silent 8", block, fetches)

	checkTimelines(t, absence, map[string][]phase{
		"after eight seconds of missed blocks": {voting, after(8, "", block, fetches), after(1, "silent 8", block, fetches)},
		"until it votes":                       {missing, after(1, "", block, fetches, votes), missing},
		"two seconds later on a new connection": {
			missing, after(5, "", block, disconnected), after(9, "", block, fetches), after(1, "silent 8", block, fetches),
		},
		"not while it is suspended":       {missing, after(20, "", block, fetches, suspended), after(7, "", block, fetches)},
		"not for the time that it lagged": {after(20, "behind 20", block), after(7, "", block, fetches)},

		"after a round has waited for eight seconds": {after(7, "", waiting), after(1, "silent 8", waiting)},
		"until its vote arrives": {
			after(8, "silent 8", waiting), after(1, "silent 8", answers), after(1, "", waiting, answers),
		},
		"after split prevotes, only once the longest timeout has passed": {
			after(300, "", idle), after(199, "", waiting, prevoted), after(1, "", waiting, answers),
			after(207, "", waiting, prevoted), after(1, "silent 8", waiting, prevoted),
		},
		"not if a disconnection prevents a quorum": {after(20, "", waiting, otherDisconnected)},
		"not if a suspension prevents a quorum":    {after(20, "", waiting, otherSuspended)},
		"not if a lag prevents a quorum":           {after(8, "", idle, otherLags), after(20, "", waiting, otherLags)},
		"not if the connected stake is two thirds": {after(20, "", waiting, stakes(2, 3)), after(8, "silent 8", waiting, stakes(3, 3))},

		"under a fault, only if a round waits": {
			after(20, "", block, fetches, faulty), after(1, "", faulty), after(8, "silent 8", waiting, faulty),
		},
		"at 50 blocks per second":               {voting, after(9, "silent 8", blocks(50), fetches)},
		"not at a higher pace":                  {voting, after(20, "", blocks(51), fetches)},
		"unless it has never voted":             {after(9, "silent 8", blocks(51), fetches, stakes(6, 2))},
		"not if the witness mines alone":        {after(20, "", blocks(51), fetches, stakes(7, 1))},
		"not if another validator mines alone":  {after(20, "", blocks(51), fetches, stakes(1, 7))},
		"if one decides alone at a normal pace": {after(9, "silent 8", block, fetches, stakes(7, 1))},
	})
}

func TestSilenceIsForgottenOnIdleChain(t *testing.T) {
	missing := after(9, "silent 8", block, fetches)
	lastMiss := after(1, "silent 9", idle)

	checkTimelines(t, absence, map[string][]phase{
		"after three seconds":              {missing, lastMiss, after(3, "silent 9", idle), after(1, "", idle)},
		"not while a block is in progress": {missing, lastMiss, after(200, "silent 9")},
		"later by twice the last pause": {
			missing, lastMiss, after(10, "", idle), after(1, "", block, fetches),
			after(1, "silent 10", idle), after(3+2*10, "silent 10", idle), after(1, "", idle),
		},
		"after two minutes at most": {
			missing, lastMiss, after(100, "", idle), after(1, "", block, fetches),
			after(1, "silent 10", idle), after(120, "silent 10", idle), after(1, "", idle),
		},
	})
}

func TestFirstVoteIsDue(t *testing.T) {
	const due = "due"
	verdict := func(w *Witness) string {
		if slices.Contains(w.Unheard(), "b") {
			return due
		}
		return ""
	}

	checkTimelines(t, verdict, map[string][]phase{
		"for three seconds after a block":     {after(1, due, block, fetches), after(2, due, idle), after(1, "", idle)},
		"during the block interval":           {after(1, due, interval), after(1, "", idle)},
		"while a round waits for it":          {after(1, due, waiting), after(1, "", waiting, otherDisconnected)},
		"also if it may await its timeout":    {after(1, due, waiting, prevoted)},
		"also if it is suspended":             {after(1, due, waiting, suspended)},
		"under a fault, only if it is needed": {after(5, "", block, fetches, faulty), after(1, due, waiting, faulty)},
		"until it arrives": {
			after(5, due, block, fetches), after(1, "", block, fetches, votes), after(20, "", block, fetches),
		},
		"until it arrives in a round": {after(1, due, waiting), after(1, "", waiting, answers), after(1, "", interval)},
		"again on a new connection": {
			after(1, "", block, fetches, votes), after(9, "", idle, disconnected),
			after(1, due, interval), after(1, "", block, fetches, votes),
		},

		"not on an idle chain after two misses": {after(2, due, block, fetches), after(20, "", idle)},
		"but after three, until it is excused":  {after(3, due, block, fetches), after(20, due, idle), after(1, "", idle, suspended)},
		"also with a lag of two seconds":        {after(5, due, block, lags(2)), after(20, due, idle, fetches)},
		"not with a longer lag":                 {after(5, due, block, lags(3)), after(20, "", idle, fetches)},
		"unless it is silent":                   {after(9, due, block, lags(3)), after(20, due, fetches), after(20, "", idle)},
	})
}

func TestReconnectIgnoresVotesOfEarlierProcess(t *testing.T) {
	var w Witness
	isHeardWith := func(voteHeight uint64) bool {
		w.Observe(Sample{Head: 7, Validators: []Sighting{{Name: "b", IsConnected: true, Height: 7, VoteHeight: voteHeight}}})
		return w.HasHeard("b")
	}

	if w.HasHeard("b") || !isHeardWith(5) {
		t.Fatal("b must be heard from its first vote on")
	}

	w.Reconnect("b", 7)
	if isHeardWith(5) || isHeardWith(7) {
		t.Error("a vote of the earlier process counts")
	}
	if !isHeardWith(8) {
		t.Error("a vote of the new process does not count")
	}
}

// The votes that a fault has kept away say nothing about a validator afterwards.
func TestSilenceEndsWithTheFault(t *testing.T) {
	absent := func(w *Witness) (reason string) {
		for _, a := range w.Absent() {
			reason = string(a.Reason)
		}
		return reason
	}

	checkTimelines(t, absent, map[string][]phase{
		"the chain becomes idle":   {after(20, "silent", waiting, faulty), after(1, "", block, fetches)},
		"the validator stays mute": {after(20, "silent", waiting, faulty), after(1, "", waiting), after(graceSeconds, "silent", waiting)},
	})
}
