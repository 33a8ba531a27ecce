package sim

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// blocksDuring returns how many blocks each running node commits in a time, after those in flight.
func (n *Network) blocksDuring(t *testing.T, d time.Duration) []int {
	t.Helper()
	n.advance(t, 3*time.Second)

	blocks := make([]int, len(n.w.nodes))
	addHeights := func(sign int) {
		for node := range blocks {
			if b := n.Backend(node); b != nil {
				blocks[node] += sign * int(b.Head())
			}
		}
	}

	addHeights(-1)
	n.advance(t, d)
	addHeights(1)

	return blocks
}

// TestCut cuts links of validator 0 in one direction. Then it stops validator 3, so that a quorum needs validator 0.
func TestCut(t *testing.T) {
	for name, tt := range map[string]struct {
		isCut           func(from, to int) bool
		follows, counts bool
	}{
		"one link": {isCut: func(from, to int) bool { return from == 0 && to == 1 }, follows: true, counts: true},
		"outgoing": {isCut: func(from, _ int) bool { return from == 0 }, follows: true},
		"incoming": {isCut: func(_, to int) bool { return to == 0 }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newTestNetwork(t, 1, nil)
			n.advance(t, 5*time.Second)

			forEachLink(n, func(from, to int) {
				n.SetCut(from, to, tt.isCut(from, to))
				n.SetLink(from, to, false, 0) // it keeps the cut
			})
			if blocks := n.blocksDuring(t, 15*time.Second); blocks[1] < 3 || (blocks[0] > 0) != tt.follows {
				t.Errorf("with four validators, the nodes commit %v blocks", blocks)
			}

			n.Stop(3)
			if blocks := n.blocksDuring(t, 15*time.Second); (blocks[1] > 0) != tt.counts {
				t.Errorf("with three validators, the nodes commit %v blocks", blocks)
			}

			forEachLink(n, func(from, to int) { n.SetCut(from, to, false) })
			if blocks := n.blocksDuring(t, 15*time.Second); blocks[0] < 3 || blocks[1] < 3 {
				t.Errorf("after the cut, the nodes commit %v blocks", blocks)
			}
		})
	}
}

// TestCutDropsDelayedMessages checks that a cut also loses the messages that were sent before it, as in a real node.
func TestCutDropsDelayedMessages(t *testing.T) {
	n := newTestNetwork(t, 1, nil)
	n.advance(t, 5*time.Second)

	const observer = 4
	for from := range observer {
		n.SetLink(from, observer, false, 10*time.Second)
	}
	n.advance(t, 5*time.Second)
	for from := range observer {
		n.SetCut(from, observer, true)
	}

	if blocks := n.blocksDuring(t, 10*time.Second); blocks[0] == 0 || blocks[observer] != 0 {
		t.Errorf("the nodes commit %v blocks", blocks)
	}
}

// TestRandomCuts checks that a quorum commits blocks if links that work in both directions connect it.
func TestRandomCuts(t *testing.T) {
	suitetest.FullOnly(t, "it runs many networks")
	t.Parallel()

	quorums := 0
	for seed := range uint64(24) {
		validators := []int{4, 4, 7}[seed%3]
		n := newTestNetworkOf(t, validators, seed, nil)
		n.advance(t, 5*time.Second)

		rng := seeded(seed, 0)
		forEachLink(n, func(from, to int) { n.SetCut(from, to, rng.IntN(5) < 2) })

		members := n.twoWayGroup(0)
		if stake := countTrue(members[:validators]); 3*stake <= 2*validators {
			continue
		}
		quorums++

		for node, blocks := range n.blocksDuring(t, 30*time.Second) {
			if members[node] && blocks == 0 {
				t.Errorf("seed %d: node %d of the group %v commits no block", seed, node, members)
			}
		}
	}

	if quorums < 8 {
		t.Errorf("only %d seeds have a quorum", quorums)
	}
}

// TestQuorumOverCutLinks shows that a quorum does not need links in both directions. Here these connect only two
// pairs, but each validator also receives the messages of one validator of the other pair.
func TestQuorumOverCutLinks(t *testing.T) {
	n := newTestNetwork(t, 1, nil)
	n.advance(t, 5*time.Second)

	n.Stop(4)
	for from, to := range []int{3, 2, 0, 1} {
		n.SetCut(from, to, true)
	}

	if blocks := n.blocksDuring(t, 15*time.Second); blocks[0] < 3 {
		t.Errorf("the nodes commit %v blocks", blocks)
	}
}

// twoWayGroup returns for each node whether links without a cut connect it to the first one.
func (n *Network) twoWayGroup(first int) []bool {
	links := n.w.net.links
	members := make([]bool, len(links))
	members[first] = true

	for range members {
		forEachLink(n, func(a, b int) {
			members[b] = members[b] || members[a] && !links[a][b].isCut && !links[b][a].isCut
		})
	}

	return members
}

func countTrue(values []bool) (count int) {
	for _, v := range values {
		if v {
			count++
		}
	}
	return count
}

func forEachLink(n *Network, f func(from, to int)) {
	for from := range n.w.nodes {
		for to := range n.w.nodes {
			if from != to {
				f(from, to)
			}
		}
	}
}
