package poll_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/testkits/polltest"
	"github.com/posnet/posnet/node/types"
)

// events change how a healthy node responds to one poll.
var events = map[string]func(*polltest.Node, *poll.Target){
	"responds":      func(*polltest.Node, *poll.Target) {},
	"timeout":       func(n *polltest.Node, _ *poll.Target) { n.Err = fmt.Errorf("dial: %w", context.DeadlineExceeded) },
	"late winners":  func(n *polltest.Node, _ *poll.Target) { n.WinnersErr = os.ErrDeadlineExceeded },
	"closed":        func(n *polltest.Node, _ *poll.Target) { n.Err = io.EOF },
	"not ready":     func(n *polltest.Node, _ *poll.Target) { n.Report.Ready = false },
	"not voting":    func(n *polltest.Node, _ *poll.Target) { n.Report.Voting = false },
	"other key":     func(n *polltest.Node, _ *poll.Target) { n.Report.Key = types.PublicKey{99} },
	"other network": func(n *polltest.Node, _ *poll.Target) { n.Report.NetworkID = types.Hash{99} },
	"no address":    func(_ *polltest.Node, t *poll.Target) { t.Address = "" },
	"new stake":     func(n *polltest.Node, t *poll.Target) { t.Stake, n.Err = 2, context.DeadlineExceeded },
	"new instance":  func(n *polltest.Node, t *poll.Target) { t.Instance, n.Err = "2", context.DeadlineExceeded },
}

func TestStateAfterEvents(t *testing.T) {
	for _, tt := range []struct {
		events    string
		want      poll.State
		hasStatus bool
	}{
		{"responds", poll.CaughtUp, true},
		{"responds, not ready", poll.NotCaughtUp, true},
		{"responds, not voting", poll.NotCaughtUp, true},
		{"responds, closed", poll.NotCaughtUp, false},
		{"responds, other key", poll.NotCaughtUp, false},
		{"responds, other network", poll.NotCaughtUp, false},
		{"responds, no address", poll.NotCaughtUp, false},
		{"other key, responds", poll.CaughtUp, true},

		{"timeout", poll.Unknown, false},
		{"closed, timeout", poll.Unknown, false},
		{"responds, timeout", poll.Unknown, true},
		{"responds, late winners", poll.Unknown, true},
		{"responds, timeout, timeout", poll.NotCaughtUp, false},
		{"responds, timeout, timeout, timeout", poll.NotCaughtUp, false},
		{"responds, timeout, closed", poll.NotCaughtUp, false},
		{"responds, timeout, timeout, responds", poll.CaughtUp, true},
		{"responds, timeout, responds, timeout", poll.Unknown, true},

		// Both events also time out.
		{"responds, timeout, new stake", poll.NotCaughtUp, false},
		{"responds, timeout, new instance", poll.Unknown, false},
	} {
		t.Run(tt.events, func(t *testing.T) {
			s := polltest.NewNetwork(0)
			var r poll.Result
			for height, event := range strings.Split(tt.events, ", ") {
				for i := range polltest.Size {
					s.Heal(i, uint64(height))
				}
				events[event](s.Nodes["v0"], &s.Targets[0])
				r = s.PollAfter(time.Second)
			}

			n := r.Nodes[0]
			if n.State != tt.want || (n.Status != nil) != tt.hasStatus {
				t.Errorf("the node is %+v, want the state %q", n, tt.want)
			}
			if hasReason := n.Err != nil || n.Mismatch != ""; hasReason != (n.Status == nil && n.Address != "") {
				t.Errorf("the error is %v and the mismatch %q, with the status %+v", n.Err, n.Mismatch, n.Status)
			}
			for _, other := range r.Nodes[1:] {
				if other.State != poll.CaughtUp {
					t.Errorf("%s is %q", other.Name, other.State)
				}
			}
		})
	}
}

func TestLagInFirstPoll(t *testing.T) {
	for _, tt := range []struct {
		height, others uint64
		want           poll.State
	}{
		{0, 0, poll.CaughtUp},
		{0, 1, poll.NotCaughtUp},
		{0, 10, poll.NotCaughtUp},
		{1, 10, poll.CaughtUp},
		{90, 100, poll.CaughtUp},
		{89, 100, poll.NotCaughtUp},
	} {
		s := polltest.NewNetwork(tt.others)
		s.Heal(0, tt.height)

		if got := s.PollAfter(0).Nodes[0].State; got != tt.want {
			t.Errorf("at height %d of %d, the node is %q, want %q", tt.height, tt.others, got, tt.want)
		}
	}
}

func TestRequiredHeightAdvancesAfterTheCatchUpTime(t *testing.T) {
	for wait, want := range map[time.Duration]poll.State{
		2499 * time.Millisecond: poll.CaughtUp,
		2500 * time.Millisecond: poll.NotCaughtUp,
	} {
		s := polltest.NewNetwork(5)
		s.Heal(0, 4)
		s.PollAfter(0)

		if got := s.PollAfter(wait).Nodes[0].State; got != want {
			t.Errorf("after %v without the newest block, the node is %q, want %q", wait, got, want)
		}
	}
}

func TestNodeWithoutAQuorumOfPeersIsIsolated(t *testing.T) {
	for name, tt := range map[string]struct {
		online, total uint64 // the stakes in its status
		down          []string
		want          bool
	}{
		"connected to a quorum":      {online: 3, total: 4},
		"connected to half":          {online: 2, total: 4, want: true},
		"a quorum still responds":    {online: 2, total: 4, down: []string{"v3"}, want: true},
		"its missing peers are down": {online: 2, total: 4, down: []string{"v2", "v3"}},
		"it reports no stakes":       {},
	} {
		s := polltest.NewNetwork(5)
		s.Nodes["v0"].Report.OnlineStake = tt.online
		s.Nodes["v0"].Report.TotalStake = tt.total
		for _, down := range tt.down {
			s.Nodes[down].Err = io.EOF
		}

		if n := s.PollAfter(0).Nodes[0]; n.IsIsolated != tt.want || n.Standing.CountsForQuorum == tt.want {
			t.Errorf("%s: isolated is %v and the standing %+v, want isolated to be %v", name, n.IsIsolated, n.Standing, tt.want)
		}
	}
}

func TestNodeDoesNotCountAfterOneTimeout(t *testing.T) {
	s := polltest.NewNetwork(5)
	s.PollAfter(0)
	s.Nodes["v0"].Err = context.DeadlineExceeded

	r := s.PollAfter(time.Second)
	if n := r.Nodes[0]; !n.IsAbsent || n.Standing.CountsForQuorum || r.IsComplete() {
		t.Errorf("the node is %+v, and the result is complete: %v", n, r.IsComplete())
	}
}

// An isolated node reports that it is ready. Whatever the rates of polls and blocks, it is online while it has the
// blocks of 2.5 seconds ago, and offline when it lacks much older ones. A false height of another node has no effect.
func TestLaggingNode(t *testing.T) {
	const catchUpTime = 2500 * time.Millisecond

	rapid.Check(t, func(t *rapid.T) {
		maxInterval := rapid.IntRange(50, 5000).Draw(t, "longest interval in ms")
		limit := 2 * (catchUpTime + time.Duration(maxInterval)*time.Millisecond)

		s := polltest.NewNetwork(1)
		s.Heal(1, 1_000_000)
		s.PollAfter(0)
		confirmedAt := map[uint64]time.Time{1: s.Now}
		var confirmed, own uint64 = 1, 1

		for range 40 {
			previous := confirmed
			confirmed += rapid.Uint64Range(0, 3).Draw(t, "new blocks")
			if rapid.IntRange(0, 9).Draw(t, "sync") == 9 {
				own = rapid.Uint64Range(own, confirmed).Draw(t, "own height")
			}
			s.Heal(0, own)
			s.Heal(2, confirmed)
			s.Heal(3, confirmed)

			r := s.PollAfter(time.Duration(rapid.IntRange(1, maxInterval).Draw(t, "interval in ms")) * time.Millisecond)
			for height := previous + 1; height <= confirmed; height++ {
				confirmedAt[height] = s.Now
			}

			var lag time.Duration
			if own < confirmed {
				lag = s.Now.Sub(confirmedAt[own+1])
			}
			if got := r.Nodes[0].State; lag < catchUpTime && got != poll.CaughtUp || lag > limit && got != poll.NotCaughtUp {
				t.Fatalf("the node lacks a block for %v, and is %q", lag, got)
			}
			if r.Head.Status.Height != confirmed || r.Nodes[2].State != poll.CaughtUp {
				t.Fatalf("the head is %+v, and a healthy node is %q", r.Head.Status, r.Nodes[2].State)
			}
		}
	})
}
