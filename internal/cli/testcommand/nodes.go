package testcommand

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// Node is a node that the user's command can connect to.
type Node struct {
	Name, URL string
	Stake     uint64
	// OwnURL is for posnet. Its connections do not count as those of the command.
	OwnURL string
}

// steadiestNode returns the node for a program that knows only one: the first that the fewest steps kill or cut off
// from the quorum. Among those, it prefers one that keeps running.
func steadiestNode(nodes []Node, steps []v1alpha1.TestStep) Node {
	var names []string
	var total uint64
	for _, n := range nodes {
		names = append(names, n.Name)
		total += n.Stake
	}

	outages := map[string]int{}
	kills := map[string]int{}
	for _, s := range steps {
		groups := testfault.NewNetwork(&s, names).Groups()
		quorumGroup := 0 // 0: none
		stakes := map[int]uint64{}
		for _, n := range nodes {
			group := groups[n.Name]
			if stakes[group] += n.Stake; quorum.IsReached(stakes[group], total) {
				quorumGroup = group
			}
		}

		killed := testfault.Killed(&s)
		for _, name := range names {
			if slices.Contains(killed, name) {
				kills[name]++
				outages[name]++
			} else if quorumGroup != 0 && groups[name] != quorumGroup {
				outages[name]++
			}
		}
	}

	return slices.MinFunc(nodes, func(a, b Node) int {
		return cmp.Or(outages[a.Name]-outages[b.Name], kills[a.Name]-kills[b.Name])
	})
}

// mostAdvancedNode returns a node that had the newest block at the end of a test, if possible the steadiest one.
func mostAdvancedNode(nodes []Node, t *v1alpha1.PosTest) Node {
	heights := map[string]int64{}
	for _, n := range t.Status.Nodes {
		if n.Responds {
			heights[n.Name] = n.Height
		}
	}

	best := steadiestNode(nodes, t.Spec.Steps)
	for _, n := range nodes {
		if heights[n.Name] > heights[best.Name] {
			best = n
		}
	}
	return best
}
