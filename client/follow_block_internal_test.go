package client

import (
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

func TestOnlyCertaintyPutsABookmarkBeyondTheChain(t *testing.T) {
	t.Parallel()
	b := bookmark{height: 8, index: 0, reverts: 1} // after block 7

	revertTo := func(height uint64) func(*message.Status) {
		return func(s *message.Status) {
			s.Reverts = 2
			s.LastRevert = &message.Revert{Height: height}
		}
	}

	for name, c := range map[string]struct {
		change        func(*message.Status)
		atOnce, later bool
	}{
		"all validators connected":  {func(*message.Status) {}, false, true},
		"only validator":            {func(s *message.Status) { s.Peers = 0 }, true, true},
		"alone of several":          {func(s *message.Status) { s.Peers, s.OnlineStake = 0, 1 }, false, false},
		"one validator is down":     {func(s *message.Status) { s.OnlineStake = 3 }, false, false},
		"one validator is absent":   {func(s *message.Status) { s.Absent = []message.Absence{{Name: "bob"}} }, false, false},
		"not ready":                 {func(s *message.Status) { s.Ready = false }, false, false},
		"under a fault":             {func(s *message.Status) { s.Faults = &message.FaultStatus{} }, false, false},
		"revert to a lower height":  {revertTo(6), true, true},
		"revert to the same height": {revertTo(7), false, true},
		"revert stored by 0.5.0":    {func(s *message.Status) { s.Reverts = 2 }, true, true},
	} {
		s := message.Status{Height: 5, Reverts: 1, Ready: true, Peers: 3, OnlineStake: 4, TotalStake: 4}
		c.change(&s)

		atOnce, later := b.isBeyondChain(s, 0), b.isBeyondChain(s, missingBlockTimeout)
		if atOnce != c.atOnce || later != c.later {
			t.Errorf("%s: got %t at once and %t later, want %t and %t", name, atOnce, later, c.atOnce, c.later)
		}
	}
}
