package lifecycle

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestNodesOfCheckpoint(t *testing.T) {
	m := CheckpointMoment{Faults: FaultState{Held: []string{"held"}}}
	m.Nodes = []watch.Node{
		{Target: poll.Target{Name: "own"}, Program: "/bin/node"},
		{Target: poll.Target{Name: "stopped"}, Stopped: true},
		{Target: poll.Target{Name: "held"}, Stopped: true},
	}

	if got := m.StoppedByUser(); !slices.Equal(got, []string{"stopped"}) {
		t.Errorf("the user has stopped %v", got)
	}
	if got := m.StockNodes(); !slices.Equal(got, []string{"stopped", "held"}) {
		t.Errorf("the stock nodes are %v", got)
	}
}

func TestMomentHasOnlyTheLastStatuses(t *testing.T) {
	m := CheckpointMoment{PendingRecords: 9, NotVoting: []string{"alice"}}
	m.Observe(map[string]*message.Status{"alice": {Voting: true, PoolSize: 2, PoolQueued: 1}, "bob": {PoolSize: 1}})

	if m.PendingRecords != 3 || !slices.Equal(m.NotVoting, []string{"bob"}) {
		t.Errorf("%d records wait, and %v do not vote", m.PendingRecords, m.NotVoting)
	}
}

func TestPoolOfALaggingNodeDoesNotCount(t *testing.T) {
	var m CheckpointMoment
	m.Observe(map[string]*message.Status{
		"alice": {Height: 4, PoolSize: 3},
		"bob":   {Height: 5, PoolSize: 1},
		"carol": {Height: 4, PoolSize: 3},
	})

	if m.PendingRecords != 1 {
		t.Errorf("%d records wait, want the one that block 5 has left", m.PendingRecords)
	}
}

func TestWarningsOfCheckpoint(t *testing.T) {
	if got := (CheckpointMoment{}).Warnings(); len(got) > 0 {
		t.Errorf("a quiet network has the warnings %q", got)
	}

	for want, m := range map[string]CheckpointMoment{
		"wait for a block (1)": {PendingRecords: 1},
		"bob does not vote":    {NotVoting: []string{"bob"}},
		"dropped":              {PendingRecords: 1, HasRestarted: true},
		"faults":               {Faults: FaultState{Requests: make([]livefault.Request, 1)}},
		"adding erin":          {Network: watch.Network{Progress: "adding erin"}},
	} {
		if got := m.Warnings(); len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("the warnings are %q, want one with %q", got, want)
		}
	}
}
