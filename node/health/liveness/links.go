package liveness

import (
	"slices"

	"github.com/posnet/posnet/internal/basics/quorum"
)

// applyDrops marks the nodes that miss the votes of a quorum, or reach no other voter. That may cut off further ones.
func (n Network) applyDrops() Network {
	total := n.total()
	if n.Drops == nil || !quorum.IsReached(n.stake(n.votes), total) {
		return n
	}

	links := n.links()
	senders := make([][]bool, len(n.Nodes))
	for i := range n.Nodes {
		senders[i] = n.sendersTo(i, links)
	}

	largest := n.largestGroup(senders)
	n.Nodes = slices.Clone(n.Nodes)
	for hasChanged := true; hasChanged && quorum.IsReached(n.stake(n.votes), total); {
		before := Network{Nodes: slices.Clone(n.Nodes)}
		hasChanged = false

		for i := range n.Nodes {
			received := n.stake(func(k int) bool { return before.votes(k) && senders[i][k] })
			isHeard := n.stake(func(k int) bool { return k != i && before.votes(k) && senders[k][i] }) > 0
			if n.votes(i) && !quorum.IsReached(n.Nodes[i].Stake, total) && (!isHeard || !quorum.IsReached(received, total)) {
				n.Nodes[i].State = cutOff
				hasChanged = true
			}
		}
	}

	// Without a quorum, all nodes can be cut off. The largest group says more.
	if !quorum.IsReached(n.stake(n.votes), total) && !quorum.IsReached(n.stake(largest.votes), total) {
		return largest
	}
	return n
}

// largestGroup marks all nodes but those with the most stake that exchange messages with one of them.
func (n Network) largestGroup(senders [][]bool) Network {
	groupOf := func(i int) func(int) bool {
		return func(k int) bool { return n.votes(k) && senders[i][k] && senders[k][i] }
	}

	isMember := groupOf(0)
	for i := range n.Nodes {
		if n.stake(groupOf(i)) > n.stake(isMember) {
			isMember = groupOf(i)
		}
	}

	group := Network{Nodes: slices.Clone(n.Nodes), Drops: n.Drops}
	for i := range n.Nodes {
		if n.votes(i) && !isMember(i) {
			group.Nodes[i].State = cutOff
		}
	}
	return group
}

// links returns whether messages arrive, by sender and receiver.
func (n Network) links() [][]bool {
	links := make([][]bool, len(n.Nodes))
	for i, from := range n.Nodes {
		for k, to := range n.Nodes {
			links[i] = append(links[i], from.State != Offline && to.State != Offline && (i == k || !n.Drops(from.Name, to.Name)))
		}
	}
	return links
}

// sendersTo marks the nodes whose messages reach a node. It can request missing ones over links that work in both
// directions, except from a peer that withholds.
func (n Network) sendersTo(node int, links [][]bool) []bool {
	senders := make([]bool, len(n.Nodes))
	isRelay := make([]bool, len(n.Nodes))

	for queue := []int{node}; len(queue) > 0; queue = queue[1:] {
		for k, peer := range n.Nodes {
			senders[k] = senders[k] || links[k][queue[0]]
			if !isRelay[k] && links[k][queue[0]] && links[queue[0]][k] && peer.State != Withholding {
				isRelay[k] = true
				queue = append(queue, k)
			}
		}
	}
	return senders
}

// isCutOff reports whether a node misses the blocks of a chain that continues.
func (n Network) isCutOff(name string) bool {
	node := n.index(name)
	if n.Drops == nil || node < 0 {
		return false
	}

	voters := n.applyDrops()
	n.Nodes = slices.Clone(n.Nodes)
	for i := range n.Nodes { // blocks are not withheld
		n.Nodes[i].State = VotingIf(n.Nodes[i].State != Offline)
	}

	senders := n.sendersTo(node, n.links())
	return !quorum.IsReached(n.stake(func(i int) bool { return senders[i] && voters.votes(i) }), n.total())
}
