package converge

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
)

// ReplacementSteps returns the order in which several nodes get new volumes. The nodes of a step are replaced together,
// and vote before the next step begins. down lists nodes whose pod or host is down, whatever the status says.
//
// The first step has the nodes that do not vote anyway. The others follow one at a time. For example, a drain has evicted
// carol, and dave still runs. Then the chain has dave's votes while carol is replaced, and carol's while dave is.
func ReplacementSteps(n *v1alpha1.PosNetwork, names, down []string) [][]Replacement {
	groups := [][]string{nil}
	for _, name := range names {
		if r, _ := NewReplacement(n, name); r.validator.Voting && !slices.Contains(down, name) {
			groups = append(groups, []string{name})
		} else {
			groups[0] = append(groups[0], name)
		}
	}

	var steps [][]Replacement
	var restored []string
	for _, group := range groups {
		var step []Replacement
		for _, name := range group {
			r, _ := NewReplacement(n, name)
			r.down = down
			r.group = group
			r.restored = restored
			step = append(step, r)
		}

		if len(step) > 0 {
			steps = append(steps, step)
		}
		restored = slices.Concat(restored, group)
	}

	return steps
}
