package watch

import (
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/node/rpc/message"
)

// startingSnapshot returns a snapshot in which each node that is online has a number of peers.
func startingSnapshot(nodes, online, peers int) *Snapshot {
	s := &Snapshot{Network: Network{Nodes: make([]Node, nodes)}, Polled: &nodemonitor.Snapshot{}}
	for i := range nodes {
		var node nodemonitor.Node
		if node.Name = fmt.Sprint("node-", i); i < online {
			node.Status = &message.Status{Peers: peers}
		}

		s.Polled.Nodes = append(s.Polled.Nodes, node)
		s.Status.ValidatorStatuses = append(s.Status.ValidatorStatuses, v1alpha1.ValidatorStatus{Online: i < online})
	}

	return s
}

func TestHasStarted(t *testing.T) {
	const never = 100

	for name, tt := range map[string]struct {
		nodes int
		at    func(second int) (online, peers int)
		want  int // the first second at which it has started
	}{
		"all are connected":         {2, func(int) (int, int) { return 2, 1 }, 0},
		"a single node":             {1, func(int) (int, int) { return 1, 0 }, 0},
		"a fault separates them":    {2, func(int) (int, int) { return 2, 0 }, 2},
		"one does not start":        {4, func(s int) (int, int) { return 3, min(s, 2) }, 11},
		"none is online":            {2, func(int) (int, int) { return 0, 0 }, never},
		"there are no nodes":        {0, func(int) (int, int) { return 0, 0 }, never},
		"a large network":           {100, func(s int) (int, int) { return min(5*s, 100), min(3*s, 99) }, 33},
		"a large network is stuck":  {100, func(s int) (int, int) { return min(5*s, 60), min(3*s, 50) }, 25},
		"one of many is down":       {100, func(s int) (int, int) { return min(5*s, 99), min(3*s, 98) }, 35},
		"a node exits all the time": {4, func(s int) (int, int) { return 2 + s%2, 1 + s%2 }, 11},
	} {
		var progress startProgress

		second := 0
		for ; second < never; second++ {
			online, peers := tt.at(second)
			if progress.hasStarted(startingSnapshot(tt.nodes, online, peers), time.Duration(second)*time.Second) {
				break
			}
		}

		if second != tt.want {
			t.Errorf("%s: it has started after %d s, want %d", name, second, tt.want)
		}
	}
}
