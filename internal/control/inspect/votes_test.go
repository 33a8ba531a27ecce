package inspect_test

import (
	"context"
	"io"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/polltest"
)

// reportVotes makes node i report the height 10*(i+1)+k for the votes of validator k.
func reportVotes(s *script, witnesses ...int) {
	for _, i := range witnesses {
		n := s.Nodes[polltest.Target(i).Name]
		for k := range n.Votes {
			n.Votes[k] = uint64(10*(i+1) + k)
		}
	}
}

func TestVotesAreThoseThatOtherNodesHaveReceived(t *testing.T) {
	for name, tt := range map[string]struct {
		responding []int
		othersErr  error
		want       map[string]uint64
	}{
		"a witness does not describe itself": {[]int{0}, io.EOF, map[string]uint64{"v1": 11, "v2": 12, "v3": 13}},
		"the greater height counts":          {[]int{0, 1}, io.EOF, map[string]uint64{"v0": 20, "v1": 11, "v2": 22, "v3": 23}},
		"omitted heights excuse no node":     {[]int{3}, io.EOF, map[string]uint64{"v0": 0, "v1": 0, "v2": 0}},
		"a node that is down is no witness":  {nil, io.EOF, map[string]uint64{}},
		"nor is one that has timed out":      {nil, context.DeadlineExceeded, map[string]uint64{}},
	} {
		s := newScript(5)
		reportVotes(s, 0, 1, 2)
		s.PollAfter(time.Second)
		for i := range polltest.Size {
			if !slices.Contains(tt.responding, i) {
				s.Nodes[polltest.Target(i).Name].Err = tt.othersErr
			}
		}

		if got := s.ledger(nettest.LedgerOrders{Blocks: noNewBlocks}).Votes; !maps.Equal(got, tt.want) {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}

func TestTwoWitnessesTakeTurns(t *testing.T) {
	s := newScript(5)
	reportVotes(s, 0, 1, 2, 3)

	// The witnesses are v1 and v2, then v2 and v3, v3 and v0, and v0 and v1.
	for poll, want := range []uint64{30, 40, 40, 20} {
		if got := s.ledger(nettest.LedgerOrders{Blocks: noNewBlocks}).Votes["v0"]; got != want {
			t.Errorf("poll %d: v0 has voted at height %d, want %d", poll, got, want)
		}
	}
}
