package testreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// groupPatterns is the number of patterns that page.html has for the listed groups of a partition. Further groups
// repeat them, and differ in their numbers.
const groupPatterns = 4

// band shows the faults of a node in a step.
type band struct {
	key   legendKey // of the most severe fault
	text  string    // all faults; empty: the node has none
	group int       // in a partition, from 1
}

// bandOf describes the faults of a node. One that is not in the network has only those that list it.
func bandOf(s *v1alpha1.TestStep, faults []testfault.Fault, node string, isInNetwork bool) band {
	var b band
	var labels []string
	for _, f := range faults {
		label := f.Label(node)
		if label == "" || !isInNetwork && !slices.Contains(f.Validators, node) {
			continue
		}

		key := legendKey{Class: "fault " + f.Field, Text: f.Field}
		if f.Field == testfault.Partition {
			key, b.group = groupOf(s, node)
			if b.group > len(s.Partition) {
				label += " (unlisted)"
			}
		}

		b.key = cmp.Or(b.key, key)
		labels = append(labels, label)
	}

	b.text = strings.Join(labels, ", ")
	return b
}

// groupOf returns the pattern and the number of a node's group in a partition.
func groupOf(s *v1alpha1.TestStep, node string) (legendKey, int) {
	i := slices.IndexFunc(s.Partition, func(group []string) bool { return slices.Contains(group, node) })
	if i < 0 {
		return legendKey{Class: "partition unlisted", Text: "unlisted group"}, len(s.Partition) + 1
	}

	pattern := i%groupPatterns + 1
	return legendKey{Class: fmt.Sprintf("partition group-%d", pattern), Text: fmt.Sprintf("group %d", pattern)}, i + 1
}

// bySeverity returns the faults of a step: those that end a process, then misbehavior, then the rest.
func bySeverity(s *v1alpha1.TestStep) []testfault.Fault {
	rank := func(f testfault.Fault) int {
		switch {
		case f.Kills:
			return 0
		case f.Misbehavior != nil:
			return 1
		}
		return 2
	}

	faults := testfault.Of(s)
	slices.SortStableFunc(faults, func(a, b testfault.Fault) int { return rank(a) - rank(b) })
	return faults
}
