package liveness

import "slices"

// applyDrops marks the nodes that miss the votes of a quorum, or reach no other voter. That may cut off further ones.
func (n Network) applyDrops() Network {
	total := n.stake(func(int) bool { return true })
	if n.Drops == nil || !isQuorum(n.stake(n.votes), total) {
		return n
	}

	links := n.links()
	senders := make([][]bool, len(n.Nodes))
	for i := range n.Nodes {
		senders[i] = n.sendersTo(i, links)
	}

	n.Nodes = slices.Clone(n.Nodes)
	for hasChanged := true; hasChanged && isQuorum(n.stake(n.votes), total); {
		before := Network{Nodes: slices.Clone(n.Nodes)}
		hasChanged = false

		for i := range n.Nodes {
			received := n.stake(func(k int) bool { return before.votes(k) && senders[i][k] })
			isHeard := n.stake(func(k int) bool { return k != i && before.votes(k) && senders[k][i] }) > 0
			if n.votes(i) && !isQuorum(n.Nodes[i].Stake, total) && (!isHeard || !isQuorum(received, total)) {
				n.Nodes[i].State = cutOff
				hasChanged = true
			}
		}
	}
	return n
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
	return !isQuorum(n.stake(func(i int) bool { return senders[i] && voters.votes(i) }), n.stake(func(int) bool { return true }))
}
