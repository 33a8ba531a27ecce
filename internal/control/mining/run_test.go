package mining

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var noQuorum = &message.Halt{Reason: message.HaltNoQuorum, Message: "too few validators vote"}

func TestNumberOfBlocks(t *testing.T) {
	for blocks, want := range map[uint64]string{0: "cannot mine 0 blocks", 1: "", 100_000: "", 100_001: "from 1 to 100000"} {
		checkError(t, CheckBlocks(blocks), want)
	}

	checkError(t, Run(t.Context(), Progress{}, Options{}), "cannot mine 0 blocks")
}

func TestMinedBlocks(t *testing.T) {
	for name, tt := range map[string]struct {
		progress Progress
		want     uint64
	}{
		"the target is not known":   {Progress{Blocks: 5}, 0},
		"at the start":              {Progress{Blocks: 5, Target: 15, Height: 10}, 0},
		"midway":                    {Progress{Blocks: 5, Target: 15, Height: 12}, 2},
		"at the target":             {Progress{Blocks: 5, Target: 15, Height: 15}, 5},
		"below the starting height": {Progress{Blocks: 5, Target: 15, Height: 3}, 0},
	} {
		if got := tt.progress.Mined(); got != tt.want {
			t.Errorf("%s: got %d, want %d", name, got, tt.want)
		}
	}
}

func TestAllNodesArePreparedBeforeAnyStarts(t *testing.T) {
	withNetwork(t, []uint64{10, 10}, func(t *testing.T, n *fakeNetwork) {
		n.nodes[0].setPool(transfers(1)...)
		checkError(t, n.run(t.Context(), Progress{Blocks: 3}), "")

		if want := []string{"merge", "0s", "0s", "5s", "5s"}; !slices.Equal(n.writes, want) {
			t.Errorf("the nodes have received %q, want %q", n.writes, want)
		}
		for _, node := range n.nodes {
			node.wantOrders(t, "to 13 for 0s", "to 13 for 5s")
		}
	})
}

func TestEachNewHeightIsReportedOnce(t *testing.T) {
	for name, tt := range map[string]struct {
		heights    []uint64
		from       Progress
		wantTarget uint64
		want       []uint64
	}{
		"a new run":                       {[]uint64{10, 10}, Progress{Blocks: 3}, 13, []uint64{10, 11, 12, 13}},
		"from the genesis":                {[]uint64{0}, Progress{Blocks: 1}, 1, []uint64{0, 1}},
		"the newest block counts":         {[]uint64{7, 10, 8}, Progress{Blocks: 1}, 11, []uint64{10, 11}},
		"a resumed run keeps its target":  {[]uint64{10, 10}, Progress{Blocks: 5, Target: 12, Height: 8}, 12, []uint64{10, 11, 12}},
		"the chain has passed the target": {[]uint64{20, 20}, Progress{Blocks: 5, Target: 12, Height: 8}, 12, []uint64{12}},
	} {
		t.Run(name, func(t *testing.T) {
			withNetwork(t, tt.heights, func(t *testing.T, n *fakeNetwork) {
				checkError(t, n.run(t.Context(), tt.from), "")

				var want []Progress
				for _, height := range tt.want {
					want = append(want, Progress{Blocks: tt.from.Blocks, Target: tt.wantTarget, Height: height})
				}
				if !slices.Equal(n.progress, want) {
					t.Errorf("got %+v, want %+v", n.progress, want)
				}

				for i, node := range n.nodes {
					if node.status.Height < tt.wantTarget {
						t.Errorf("the run has ended while node %d is at height %d", i, node.status.Height)
					}
				}
			})
		})
	}
}

// The missing votes of an absent validator count as downtime. A crash must not jail one just because blocks are fast.
func TestStoppedValidatorIsAbsentAndCrashedOneIsNot(t *testing.T) {
	withNetwork(t, []uint64{10, 10, 10, 10}, func(t *testing.T, n *fakeNetwork) {
		n.nodes[1].isDown = true
		n.view.Nodes[2].IsStopped = true
		n.view.Nodes[3].Address = "" // it restarts

		checkError(t, n.run(t.Context(), Progress{Blocks: 2}), "")

		n.nodes[0].wantOrders(t, "to 12 for 0s without c", "to 12 for 5s without c")
		for _, node := range n.nodes[1:] {
			node.wantOrders(t)
		}
	})
}

func TestOrdersFollowNodesThatChange(t *testing.T) {
	withNetwork(t, []uint64{10, 10, 10, 10}, func(t *testing.T, n *fakeNetwork) {
		later := slices.Clone(n.view.Nodes)
		later[1].IsStopped = true
		later[2].Address = n.nodes[2].listen(t)

		n.view.Nodes = n.view.Nodes[:3]
		n.beforePoll = func(poll int) {
			if poll == 2 { // b stops, c moves and d joins
				n.view.Nodes = later
			}
		}
		checkError(t, n.run(t.Context(), Progress{Blocks: 3}), "")

		n.nodes[0].wantOrders(t, "to 13 for 0s", "to 13 for 5s", "to 13 for 5s without b")
		n.nodes[1].wantOrders(t, "to 13 for 0s", "to 13 for 5s")
		n.nodes[2].wantOrders(t, "to 13 for 0s", "to 13 for 5s", "to 13 for 5s without b")
		n.nodes[3].wantOrders(t, "to 13 for 5s without b")
	})
}

func TestLinkOfDepartedNodeIsClosed(t *testing.T) {
	withNetwork(t, []uint64{10, 10}, func(t *testing.T, n *fakeNetwork) {
		stays, leaves := n.link(t, 0), n.link(t, 1)
		r := &run{network: n.view, links: map[Node]*link{stays.Node: stays, leaves.Node: leaves}}
		r.Network = func() Network { return Network{ID: n.view.ID, Nodes: n.view.Nodes[:1]} }

		checkError(t, r.updateLinks(), "")
		if stays.client == nil || leaves.client != nil {
			t.Errorf("a is connected: %t, b is connected: %t", stays.client != nil, leaves.client != nil)
		}

		r.close(t.Context())
		if stays.client != nil {
			t.Error("a is connected after the run")
		}
	})
}

func TestNothingStartsWhileTheChainIsHalted(t *testing.T) {
	for name, from := range map[string]Progress{"a new run": {Blocks: 1}, "a resumed run": {Blocks: 1, Target: 13}} {
		t.Run(name, func(t *testing.T) {
			withNetwork(t, []uint64{10}, func(t *testing.T, n *fakeNetwork) {
				node := n.nodes[0]
				node.status.Halt = noQuorum
				n.beforePoll = func(poll int) {
					if poll == 3 {
						node.wantOrders(t)
						node.status.Halt = nil
						node.status.Height = 12
					}
				}

				checkError(t, n.run(t.Context(), from), "")
				node.wantOrders(t, "to 13 for 5s") // a lone node waits for no other
			})
		})
	}
}

func TestRestartedNodeGetsItsOrderDuringAHalt(t *testing.T) {
	withNetwork(t, []uint64{10}, func(t *testing.T, n *fakeNetwork) {
		node := n.nodes[0]
		n.beforePoll = func(poll int) {
			node.isDown = poll == 2
			switch poll {
			case 3:
				node.status.Halt = noQuorum
			case 4:
				node.wantOrders(t, "to 12 for 5s", "to 12 for 5s")
				node.status.Halt = nil
			}
		}

		checkError(t, n.run(t.Context(), Progress{Blocks: 2}), "")
	})
}

func TestInterruptEndsTheOrders(t *testing.T) {
	withNetwork(t, []uint64{10, 10, 10}, func(t *testing.T, n *fakeNetwork) {
		interrupt := errors.New("interrupt")
		ctx, cancel := context.WithCancelCause(t.Context())
		defer cancel(nil)

		n.view.Nodes[2].IsStopped = true
		n.beforePoll = func(poll int) {
			if poll == 3 {
				cancel(interrupt)
			}
		}
		if err := n.run(ctx, Progress{Blocks: 100}); !errors.Is(err, interrupt) {
			t.Errorf("got %v, want the cause of the interrupt", err)
		}

		for _, node := range n.nodes[:2] {
			node.wantOrders(t, "to 110 for 0s without c", "to 110 for 5s without c", "to 110 for 0s without c")
		}
	})
}

func TestResetEndsTheRun(t *testing.T) {
	withNetwork(t, []uint64{10}, func(t *testing.T, n *fakeNetwork) {
		n.beforePoll = func(poll int) {
			if poll == 2 {
				n.view.ID = types.Hash{9}
			}
		}

		checkError(t, n.run(t.Context(), Progress{Blocks: 100}), "the network was reset")
	})
}

func TestRejectionOfAnOrder(t *testing.T) {
	for name, tt := range map[string]struct {
		rejection message.Response
		want      string // empty: the run repeats the order
	}{
		"another authority":  {message.Response{Status: message.StatusForbidden, Error: "not signed"}, "b rejects the order to mine"},
		"an invalid order":   {message.Response{Status: message.StatusBadRequest, Error: "too high"}, "too high"},
		"an overloaded node": {message.Response{Status: message.StatusServiceUnavailable, Error: "overloaded"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			withNetwork(t, []uint64{10, 10}, func(t *testing.T, n *fakeNetwork) {
				n.nodes[1].rejection = tt.rejection
				n.beforePoll = func(poll int) {
					if poll == 2 {
						n.nodes[1].rejection = message.Response{}
					}
				}

				checkError(t, n.run(t.Context(), Progress{Blocks: 2}), tt.want)
				if tt.want == "" {
					n.nodes[1].wantOrders(t, "to 12 for 5s")
				} else {
					n.nodes[0].wantOrders(t, "to 12 for 0s") // no height has started
				}
			})
		})
	}
}

func TestArrivalsReplaceThePollOnlyIfTheyAreComplete(t *testing.T) {
	a, b := namedNode(0), namedNode(1)

	for name, tt := range map[string]struct {
		now     Network
		arrived []Node
		want    bool
	}{
		"all have the block":         {Network{Nodes: []Node{a, b}}, []Node{a, b}, true},
		"one lags, or has joined":    {Network{Nodes: []Node{a, b}}, []Node{a}, false},
		"no node is left":            {Network{}, nil, false},
		"it is that of a new chain":  {Network{Nodes: []Node{a}, ID: types.Hash{1}}, []Node{a}, false},
		"it is that of a checkpoint": {Network{Nodes: []Node{a}, Reverts: 1}, []Node{a}, false},
	} {
		var reported Progress
		r := &run{progress: Progress{Blocks: 1, Target: 5, Height: 4}}
		r.Options = Options{Network: func() Network { return tt.now }, Report: func(p Progress) { reported = p }}

		if got := r.finish(tt.arrived); got != tt.want || (reported.Mined() == 1) != tt.want {
			t.Errorf("%s: got %v and %+v", name, got, reported)
		}
	}
}
