package nettest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// WonByEntry is the variable with the wins of each entry of spec.validators, including those of its replicas.
const WonByEntry = "wonByEntry"

// summableVariables have a count or an amount for each node, so the value of an entry is the sum of its replicas.
var summableVariables = []string{"won", "missed", "stake", "ownStake", "rewards", "slashed"}

// SummableInputs returns the counts and amounts of single nodes that a measure reads, such as won.alice.
// A measure that does not compile has none.
func SummableInputs(measure string) []expression.Input {
	e, err := expressions.CompileNumber(measure)
	if err != nil {
		return nil
	}

	return slices.DeleteFunc(expression.Inputs(e), func(i expression.Input) bool {
		return i.Key == "" || !slices.Contains(summableVariables, i.Variable)
	})
}

// sumByEntry adds up the counts of replicas. It uses the table of nodes, which also has those that an edit has removed.
func sumByEntry(nodes []v1alpha1.TestedNode, counts map[string]int64) map[string]int64 {
	sums := map[string]int64{}
	for _, n := range nodes {
		sums[cmp.Or(n.ReplicaOf, n.Name)] += counts[n.Name]
	}
	return sums
}

// validateEntries rejects the lookup of a replica in the wins by entry. nodes are all that the network has had so far.
func validateEntries(list []*expression.Expression, nodes []topology.Validator) error {
	var entries []string
	for _, n := range nodes {
		if !slices.Contains(entries, n.Entry) {
			entries = append(entries, n.Entry)
		}
	}

	for _, key := range keysOf(list) {
		if key.Map == WonByEntry && !slices.Contains(entries, key.Name) {
			return fmt.Errorf("%s has no %s, only the entries of spec.validators: use one of %s",
				WonByEntry, printable.Line(key.Name, maxWordBytes), strings.Join(entries, ", "))
		}
	}
	return nil
}
