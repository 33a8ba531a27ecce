package mining

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
)

func withLockstep(t *testing.T, test func(*testing.T, *fakeNetwork)) {
	withNetwork(t, []uint64{10, 10, 10}, func(t *testing.T, n *fakeNetwork) {
		n.isLockstep = true
		for _, node := range n.nodes {
			node.status.Voting = true
		}
		test(t, n)
	})
}

func TestLockstepStartsWhenAllNodesHaveTheOrder(t *testing.T) {
	for name, setSlow := range map[string]func(*fakeNode, bool){
		"it does not respond": func(f *fakeNode, isSlow bool) { f.isDown = isSlow },
		"it misses the order": func(f *fakeNode, isSlow bool) {
			f.rejection = message.Response{}
			if isSlow {
				f.rejection.Status = message.StatusServiceUnavailable
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			withLockstep(t, func(t *testing.T, n *fakeNetwork) {
				n.beforePoll = func(poll int) { setSlow(n.nodes[2], poll < 5) }

				checkError(t, n.run(t.Context(), Progress{Blocks: 2}), "")
				for _, node := range n.nodes {
					node.wantOrders(t, "to 12 for 0s", "to 12 for 5s")
					if !node.lastOrder().Lockstep {
						t.Error("the order is not in lockstep")
					}
				}
			})
		})
	}
}

// An order in lockstep does not expire.
func TestLockstepEndsIfTheRunFailsBeforeItsStart(t *testing.T) {
	for status, want := range map[int]string{
		message.StatusServiceUnavailable: errStillRunning.Error(),
		message.StatusForbidden:          "c rejects the order",
	} {
		withLockstep(t, func(t *testing.T, n *fakeNetwork) {
			n.nodes[2].rejection = message.Response{Status: status, Error: "refused"}

			checkError(t, n.run(t.Context(), Progress{Blocks: 2}), want)
			for _, node := range n.nodes[:2] {
				node.wantOrders(t, "to 12 for 0s", "to 12 for 0s")
				if node.lastOrder().Lockstep {
					t.Errorf("after the status %d, a node stays in lockstep", status)
				}
			}
		})
	}
}

func TestLockstepEndsWhenAllNodesHaveTheBlocks(t *testing.T) {
	withLockstep(t, func(t *testing.T, n *fakeNetwork) {
		n.beforePoll = func(poll int) { n.nodes[2].isDown = poll > 1 && poll < 10 }

		checkError(t, n.run(t.Context(), Progress{Blocks: 2}), "")
		if height := n.nodes[2].status.Height; height != 12 {
			t.Errorf("the slow node is at height %d", height)
		}
	})
}

func TestLockstepDoesNotWaitForFaults(t *testing.T) {
	for name, tt := range map[string]struct {
		change     func(*fakeNetwork)
		isLockstep bool
	}{
		"a stopped node": {func(n *fakeNetwork) { n.view.Nodes[2].IsStopped = true }, true},
		"a fault":        {func(n *fakeNetwork) { n.nodes[1].status.Faults = &message.FaultStatus{} }, false},
		"a lost disk":    {func(n *fakeNetwork) { n.nodes[1].status.Voting = false }, false},
		"a full volume":  {func(n *fakeNetwork) { n.nodes[1].status.VolumeFull = true }, false},
	} {
		t.Run(name, func(t *testing.T) {
			withLockstep(t, func(t *testing.T, n *fakeNetwork) {
				n.nodes[2].isDown = true
				tt.change(n)

				checkError(t, n.run(t.Context(), Progress{Blocks: 2}), "")
				if got := n.nodes[0].lastOrder().Lockstep; got != tt.isLockstep {
					t.Errorf("lockstep is %t", got)
				}
			})
		})
	}
}

func TestLockstepGivesUpAfterAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		err := Run(t.Context(), Progress{Blocks: 1}, Options{
			Network: func() Network { return Network{Nodes: []Node{namedNode(0)}} }, Interval: time.Second, Lockstep: true,
		})

		checkError(t, err, "a has not responded")
		if got := time.Since(start); got != time.Minute {
			t.Errorf("the run has ended after %v", got)
		}
	})
}
