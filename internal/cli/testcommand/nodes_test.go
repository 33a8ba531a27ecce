package testcommand

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

func TestSteadiestNodeIsCutOffLeast(t *testing.T) {
	names := []string{"a", "b", "c", "d", "e"}
	some := rapid.SliceOfNDistinct(rapid.SampledFrom(names), 1, 2, rapid.ID)
	step := rapid.Custom(func(t *rapid.T) v1alpha1.TestStep {
		s := v1alpha1.TestStep{Partition: make([][]string, 1), Cut: make([]v1alpha1.TestCut, 1)}
		for _, k := range testfault.Kinds {
			if lists := k.Lists(&s); len(lists) > 0 && rapid.IntRange(0, 3).Draw(t, k.Field) == 3 {
				*rapid.SampledFrom(lists).Draw(t, "list") = some.Draw(t, "names")
			} else {
				k.Remove(&s)
			}
		}
		return s
	})

	rapid.Check(t, func(t *rapid.T) {
		var nodes []Node
		for _, name := range names {
			nodes = append(nodes, Node{Name: name, Stake: rapid.Uint64Range(0, 9).Draw(t, "stake")})
		}
		steps := rapid.SliceOfN(step, 0, 4).Draw(t, "steps")

		outages := map[string]int{}
		for _, s := range steps {
			hasQuorum := func(n Node) bool { return reachesQuorum(&s, nodes, n.Name) }
			for _, n := range nodes {
				isKilled := slices.Contains(s.Stop, n.Name) || slices.Contains(s.Wipe, n.Name)
				if isKilled || !hasQuorum(n) && slices.ContainsFunc(nodes, hasQuorum) {
					outages[n.Name]++
				}
			}
		}

		chosen := steadiestNode(nodes, steps).Name
		if slices.ContainsFunc(names, func(name string) bool { return outages[name] < outages[chosen] }) {
			t.Fatalf("chose %s, but the outages are %v", chosen, outages)
		}
	})
}

// reachesQuorum follows the links that work in both directions.
func reachesQuorum(s *v1alpha1.TestStep, nodes []Node, name string) bool {
	network := testfault.NewNetwork(s, nil)
	works := func(a, b string) bool {
		return !slices.Contains(s.Stop, a) && !network.Link(a, b).Cut && !network.Link(a, b).Disconnected
	}

	reached := []string{name}
	var stake, total uint64
	for i := 0; i < len(reached); i++ {
		for _, n := range nodes {
			if !slices.Contains(reached, n.Name) && works(reached[i], n.Name) && works(n.Name, reached[i]) {
				reached = append(reached, n.Name)
			}
		}
	}
	for _, n := range nodes {
		total += n.Stake
		if slices.Contains(reached, n.Name) && !slices.Contains(s.Stop, n.Name) {
			stake += n.Stake
		}
	}
	return 3*stake > 2*total
}
