package lifecycle

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/devnet/watch"
	"github.com/posnet/posnet/internal/control/livefault"
)

func TestNodesOfCheckpoint(t *testing.T) {
	m := CheckpointMoment{Faults: FaultState{Held: []string{"held"}}}
	m.Nodes = []watch.Node{
		{Target: nodemonitor.Target{Name: "own"}, Program: "/bin/node"},
		{Target: nodemonitor.Target{Name: "stopped"}, Stopped: true},
		{Target: nodemonitor.Target{Name: "held"}, Stopped: true},
	}

	if got := m.StoppedByUser(); !slices.Equal(got, []string{"stopped"}) {
		t.Errorf("the user has stopped %v", got)
	}
	if got := m.StockNodes(); !slices.Equal(got, []string{"stopped", "held"}) {
		t.Errorf("the stock nodes are %v", got)
	}
}

func TestWarningsOfCheckpoint(t *testing.T) {
	if got := (CheckpointMoment{}).Warnings(); len(got) > 0 {
		t.Errorf("a quiet network has the warnings %q", got)
	}

	for want, m := range map[string]CheckpointMoment{
		"wait for a block (1)": {PendingRecords: 1},
		"dropped":              {PendingRecords: 1, HasRestarted: true},
		"faults":               {Faults: FaultState{Requests: make([]livefault.Request, 1)}},
		"adding erin":          {Network: watch.Network{Progress: "adding erin"}},
	} {
		if got := m.Warnings(); len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("the warnings are %q, want one with %q", got, want)
		}
	}
}
