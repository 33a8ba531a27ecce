package poll_test

import (
	"cmp"
	"context"
	"io"
	"maps"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/testkits/polltest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestWinnersOfANode(t *testing.T) {
	for name, tt := range map[string]struct {
		isTrusted     bool
		height, ahead uint64 // at the poll after one at height 100
		want          int
	}{
		"the newest ten":                      {height: 130, want: 10},
		"without those after the status":      {height: 130, ahead: 2, want: 8},
		"all new ones of a trusted network":   {isTrusted: true, height: 130, want: 30},
		"but at least ten":                    {isTrusted: true, height: 101, want: 10},
		"also if the chain has gone back":     {isTrusted: true, height: 50, want: 10},
		"and at most those that fit one list": {isTrusted: true, height: 5000, want: message.MaxWinners},
	} {
		s := polltest.NewNetwork(100)
		s.IsTrusted = tt.isTrusted
		s.PollAfter(0)
		s.Heal(0, tt.height).Ahead = tt.ahead

		if got := s.PollAfter(time.Second).Nodes[0].Winners; len(got) != tt.want || got[0].Height != tt.height {
			t.Errorf("%s: got %d winners, want %d from height %d down: %+v", name, len(got), tt.want, tt.height, got[:min(1, len(got))])
		}
	}
}

func TestWinnersAreKeptUntilThereIsANewBlock(t *testing.T) {
	s := polltest.NewNetwork(5)
	s.PollAfter(0)
	s.Nodes["v0"].WinnersErr = io.EOF

	if n := s.PollAfter(time.Second).Nodes[0]; n.Err != nil || len(n.Winners) != 5 {
		t.Errorf("the node is %+v", n)
	}
}

// The head is at height 100, so it has reported the winners from height 91 on.
func TestHeadIsAskedForTheBlocksOfNodesThatAreFarBehind(t *testing.T) {
	for name, tt := range map[string]struct {
		heights  []uint64 // of further nodes
		earliest uint64   // of the head
		want     []uint64
	}{
		"unless they have a block in common": {heights: []uint64{91, 90}, want: []uint64{90}},
		"unless they have no block":          {heights: []uint64{0, 1}, want: []uint64{1}},
		"unless it has pruned theirs":        {heights: []uint64{49, 50}, earliest: 50, want: []uint64{50}},
		"for at most eight":                  {heights: []uint64{1, 2, 3, 4, 5, 6, 7, 8, 9}, want: []uint64{1, 2, 3, 4, 5, 6, 7, 8}},
	} {
		s := polltest.NewNetwork(100)
		s.ChangeAll(func(n *polltest.Node) { n.Report.EarliestHeight = tt.earliest })
		s.PollAfter(0)

		s.Nodes["v0"].Err = io.EOF
		for _, height := range tt.heights {
			s.Grow(len(s.Targets)+1, height)
		}

		blocks := s.PollAfter(time.Second).Head.Blocks
		if got := slices.Sorted(maps.Keys(blocks)); !slices.Equal(got, tt.want) || blocks[got[0]] != polltest.BlockHash(got[0]) {
			t.Errorf("%s: got %v, want those of the heights %v", name, blocks, tt.want)
		}
	}
}

func TestOldestBlock(t *testing.T) {
	s := polltest.NewNetwork(0)
	node := s.Nodes["v0"]
	requests := 0
	node.AlterBlock = func(w *message.Winner) {
		w.Time = node.Report.StartedAt
		if w.Height+20 < node.Report.Height {
			requests++
		}
	}

	for _, step := range []struct {
		name         string
		change       func(*message.Status)
		want         uint64 // its height
		wantRequests int    // so far
	}{
		{"a node without blocks has none", func(*message.Status) {}, 0, 0},
		{"after state sync", func(s *message.Status) { s.Height, s.EarliestHeight = 100, 50 }, 50, 1},
		{"during backfill", func(s *message.Status) { s.EarliestHeight = 20 }, 50, 1},
		{"after backfill", func(s *message.Status) { s.EarliestHeight = 1 }, 1, 2},
		{"after pruning", func(s *message.Status) { s.Height, s.EarliestHeight = 200, 60 }, 1, 2},
		{"after a restart", func(s *message.Status) { s.StartedAt++ }, 60, 3},
		{"after a restart with a short chain", func(s *message.Status) { s.StartedAt, s.Height, s.EarliestHeight = 9, 3, 1 }, 1, 3},
	} {
		step.change(&node.Report)

		got := cmp.Or(s.PollAfter(time.Second).Nodes[0].OldestBlock, &message.Winner{Time: node.Report.StartedAt})
		if got.Height != step.want || got.Time != node.Report.StartedAt || requests != step.wantRequests {
			t.Errorf("%s: got %+v after %d requests, want block %d after %d", step.name, got, requests, step.want, step.wantRequests)
		}
	}
}

func TestForkOutlastsTheTimeoutsOfANode(t *testing.T) {
	s := polltest.NewNetwork(100)
	s.Nodes["v1"].AlterBlock = func(w *message.Winner) { w.Hash[0]++ }
	s.Nodes["v1"].Report.HeadHash = types.Hash{1}

	expectFork := func(when string, want bool) {
		t.Helper()

		var o conditions.Observation
		for _, n := range s.PollAfter(time.Second).Nodes {
			o.Nodes = append(o.Nodes, n.Node)
		}
		status := conditions.Status(o, v1alpha1.PosNetworkStatus{})
		if got := meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionDiverged); got != want {
			t.Errorf("%s: Diverged is %v", when, got)
		}
	}
	expectFork("at first", true)

	s.Nodes["v1"].Err = context.DeadlineExceeded
	for range 3 {
		expectFork("after a timeout", true)
	}

	s.ChangeAll(func(n *polltest.Node) { n.Report.Height = 200 })
	expectFork("when the others are far ahead", true)

	s.Nodes["v1"].Err, s.Nodes["v1"].AlterBlock = nil, nil
	s.Nodes["v1"].Report.HeadHash = types.Hash{}
	expectFork("when it has their chain", false)
}
