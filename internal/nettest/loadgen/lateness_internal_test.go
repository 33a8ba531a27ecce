package loadgen

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestStallIsNoPauseOfTheNetwork(t *testing.T) {
	const ms = time.Millisecond
	type phase struct {
		length            time.Duration
		isStall, hasBlock bool // the block ends the phase
	}
	healthy, stall := phase{length: 400 * ms, hasBlock: true}, phase{length: 600 * ms, isStall: true}

	for name, tt := range map[string]struct {
		phases   []phase
		pause    time.Duration
		isBehind bool
	}{
		"a halt":                   {[]phase{healthy, {length: 5 * time.Second}, healthy}, 5400 * ms, false},
		"a CPU limit":              {[]phase{{length: 100 * ms, isStall: true}, healthy}, 500 * ms, false},
		"a short stall":            {[]phase{healthy, stall, healthy}, 400 * ms, false},
		"two short stalls":         {[]phase{stall, healthy, stall, healthy}, 400 * ms, true},
		"two in a long load":       {[]phase{stall, healthy, stall, {length: time.Minute}}, time.Minute, false},
		"a long one in that":       {[]phase{{length: 2 * time.Second, isStall: true}, {length: time.Minute}}, time.Minute, true},
		"a block before the timer": {[]phase{healthy, {length: 5 * time.Second, isStall: true, hasBlock: true}}, 400 * ms, true},
	} {
		now := time.Unix(1000, 0)
		s := newStats(now)

		for _, p := range tt.phases {
			end := now.Add(p.length)
			for ; !p.isStall && now.Before(end); now = now.Add(heartbeatInterval) {
				s.addHeartbeat(now)
			}

			now = end
			if p.hasBlock {
				s.addBlock(now, 1)
			}
			s.addHeartbeat(now)
		}

		if got := s.snapshot(now, 1, 0); got.LongestPause != tt.pause || got.FellBehind != tt.isBehind {
			t.Errorf("%s: the longest pause is %v, and FellBehind is %v", name, got.LongestPause, got.FellBehind)
		}
	}
}

func TestSlowSigningPutsTheGeneratorBehind(t *testing.T) {
	const requests, allowed = 1000, 10 * time.Millisecond

	for took, want := range map[time.Duration]bool{9 * time.Millisecond: false, 11 * time.Millisecond: true} {
		s := newStats(time.Unix(1000, 0))
		for range requests {
			s.addSigning(took, allowed)
		}

		if got := s.snapshot(s.begin.Add(requests*allowed), 1, 0).FellBehind; got != want {
			t.Errorf("with %v for each request, FellBehind is %v", took, got)
		}
	}
}

// Without a heartbeat, each halt of the chain would count as a stall.
func TestDriverHasAHeartbeatWithoutBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStats(time.Now())
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()

		(&driver{Lock: new(sync.Mutex), OnHeartbeat: s.addHeartbeat}).sendHeartbeats(ctx)
		s.addBlock(time.Now(), 1)

		if s.LongestPause != 5*time.Second || s.lateness.stalled != 0 {
			t.Errorf("a halt of 5s has a pause of %v, and a stall of %v", s.LongestPause, s.lateness.stalled)
		}
	})
}
