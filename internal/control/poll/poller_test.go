package poll_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/types"
)

func TestTargetIsANewNodeIfMoreThanItsStakeChanges(t *testing.T) {
	for field, change := range map[string]func(*poll.Target){
		"stake":    func(t *poll.Target) { t.Stake++ },
		"name":     func(t *poll.Target) { t.Name = "other" },
		"key":      func(t *poll.Target) { t.Key[1]++ },
		"address":  func(t *poll.Target) { t.Address = "other:1" },
		"instance": func(t *poll.Target) { t.Instance = "2" },
	} {
		var p poll.Poller
		changed := target(0)
		change(&changed)

		before := p.Begin(poll.Network{Targets: []poll.Target{target(0), target(1)}})
		after := p.Begin(poll.Network{Targets: []poll.Target{target(1), changed}})
		if after[0] != before[1] || (after[1] == before[0]) != (field == "stake") || after[1].Stake != changed.Stake {
			t.Errorf("after a change of its %s, the node is %+v", field, after[1])
		}
	}
}

// Ask is called concurrently for the nodes of a poll.
func TestEqualTargetsHaveSeparateNodes(t *testing.T) {
	var p poll.Poller
	p.Begin(poll.Network{Targets: []poll.Target{target(0)}})

	if nodes := p.Begin(poll.Network{Targets: []poll.Target{target(0), target(0)}}); nodes[0] == nodes[1] {
		t.Error("they share one")
	}
}

func TestMismatchNamesTheNodeThatResponds(t *testing.T) {
	s := newScript(5)
	s.nodes["v0"].status.Network = "beta"
	s.nodes["v0"].status.NetworkID = types.Hash{99}
	s.nodes["v1"].status.Name = "mallory"
	s.nodes["v1"].status.Key = types.PublicKey{99}

	r := s.pollAfter(0)
	for i, want := range []string{"v0:1, the address of v0, belongs to network beta", "v1:1, the address of v1, is validator mallory"} {
		if n := r.Nodes[i]; !strings.Contains(n.Mismatch, want) || n.Winners != nil {
			t.Errorf("the node is %+v, want the mismatch %q", n, want)
		}
	}
}

func TestPollWithoutResponsesIsCompleteAndHasNoHead(t *testing.T) {
	s := newScript(5)
	s.changeAll(func(n *scriptedNode) { n.err = io.EOF })

	if r := s.pollAfter(0); !r.IsComplete() || r.Head != nil || s.poller.Head() != nil || s.poller.Voter() != nil {
		t.Errorf("the result is %+v", r)
	}
}

func TestLaterPollsDoNotChangeAResult(t *testing.T) {
	s := newScript(5)
	s.changeAll(func(n *scriptedNode) { n.status.Step = "prevote" })
	first := s.pollAfter(0)
	firstTime := s.now

	s.changeAll(func(n *scriptedNode) { n.status.Height++ })
	s.pollAfter(time.Second)

	if first.Head != &first.Nodes[1] || first.Head.Status.Height != 5 || !first.Head.WorkingSince.Equal(firstTime) {
		t.Errorf("its head is %+v", first.Head)
	}
}

// The head is v1 in each case.
func TestVoter(t *testing.T) {
	for name, tt := range map[string]struct {
		notVoting   []string
		otherHeight uint64 // of v2 and v3
		want        string
	}{
		"the head if it counts":      {nil, 5, "v1"},
		"else the first that counts": {[]string{"v0", "v1"}, 5, "v2"},
		"but not one that is behind": {[]string{"v0", "v1"}, 4, "v1"},
	} {
		s := newScript(5)
		s.heal(2, tt.otherHeight)
		s.heal(3, tt.otherHeight)
		for _, n := range tt.notVoting {
			s.nodes[n].status.Voting = false
		}
		s.pollAfter(0)

		if head, voter := s.poller.Head().Name, s.poller.Voter().Name; head != "v1" || voter != tt.want {
			t.Errorf("%s: the head is %s and the voter %s, want %s", name, head, voter, tt.want)
		}
	}
}
