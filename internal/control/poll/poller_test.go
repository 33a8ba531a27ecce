package poll_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/testkits/polltest"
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
		changed := polltest.Target(0)
		change(&changed)

		before := p.Begin(poll.Network{Targets: []poll.Target{polltest.Target(0), polltest.Target(1)}})
		after := p.Begin(poll.Network{Targets: []poll.Target{polltest.Target(1), changed}})
		if after[0] != before[1] || (after[1] == before[0]) != (field == "stake") || after[1].Stake != changed.Stake {
			t.Errorf("after a change of its %s, the node is %+v", field, after[1])
		}
	}
}

// Ask is called concurrently for the nodes of a poll.
func TestEqualTargetsHaveSeparateNodes(t *testing.T) {
	var p poll.Poller
	p.Begin(poll.Network{Targets: []poll.Target{polltest.Target(0)}})

	if nodes := p.Begin(poll.Network{Targets: []poll.Target{polltest.Target(0), polltest.Target(0)}}); nodes[0] == nodes[1] {
		t.Error("they share one")
	}
}

func TestMismatchNamesTheNodeThatResponds(t *testing.T) {
	s := polltest.NewNetwork(5)
	s.Nodes["v0"].Report.Network = "beta"
	s.Nodes["v0"].Report.NetworkID = types.Hash{99}
	s.Nodes["v1"].Report.Name = "mallory"
	s.Nodes["v1"].Report.Key = types.PublicKey{99}

	r := s.PollAfter(0)
	for i, want := range []string{"v0:1, the address of v0, belongs to network beta", "v1:1, the address of v1, is validator mallory"} {
		if n := r.Nodes[i]; !strings.Contains(n.Mismatch, want) || n.Winners != nil {
			t.Errorf("the node is %+v, want the mismatch %q", n, want)
		}
	}
}

func TestPollWithoutResponsesIsCompleteAndHasNoHead(t *testing.T) {
	s := polltest.NewNetwork(5)
	s.ChangeAll(func(n *polltest.Node) { n.Err = io.EOF })

	if r := s.PollAfter(0); !r.IsComplete() || r.Head != nil || s.Poller.View().Head != nil || s.Poller.Voter() != nil {
		t.Errorf("the result is %+v", r)
	}
}

func TestLaterPollsDoNotChangeAResult(t *testing.T) {
	s := polltest.NewNetwork(5)
	s.ChangeAll(func(n *polltest.Node) { n.Report.Step = "prevote" })
	first := s.PollAfter(0)
	firstTime := s.Now

	s.ChangeAll(func(n *polltest.Node) { n.Report.Height++ })
	s.PollAfter(time.Second)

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
		s := polltest.NewNetwork(5)
		s.Heal(2, tt.otherHeight)
		s.Heal(3, tt.otherHeight)
		for _, n := range tt.notVoting {
			s.Nodes[n].Report.Voting = false
		}
		s.PollAfter(0)

		if head, voter := s.Poller.View().Head.Name, s.Poller.Voter().Name; head != "v1" || voter != tt.want {
			t.Errorf("%s: the head is %s and the voter %s, want %s", name, head, voter, tt.want)
		}
	}
}
