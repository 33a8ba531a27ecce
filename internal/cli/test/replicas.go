package test

import (
	"maps"
	"slices"

	"github.com/posnet/posnet/internal/basics/expression"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest"
)

// The first replica has the name of its entry. So won.split is all of an entry with one replica, but a third of one with three,
// and an experiment would report that as an effect of the replicas.

// checkReplicas refuses a measure that reads only some replicas of an entry whose number of replicas varies.
func checkReplicas(variants []variant) error {
	measures := variants[0].test.Spec.Measures
	if len(measures) == 0 {
		return nil
	}

	varied := variedReplicas(variants)
	for _, name := range slices.Sorted(maps.Keys(measures)) {
		inputs := nettest.SummableInputs(measures[name])

		for _, input := range inputs {
			for _, entry := range slices.Sorted(maps.Keys(varied)) {
				isOmitted := func(replica string) bool {
					return !slices.Contains(inputs, expression.Input{Variable: input.Variable, Key: replica})
				}
				if !slices.Contains(varied[entry], input.Key) || !slices.ContainsFunc(varied[entry], isOmitted) {
					continue
				}

				return usage.Errorf("measure %s of test %s reads %s, which is only one replica, but --vary changes the number of "+
					"replicas of %s: %s has the wins of all replicas; to measure one validator, give it an entry of its own",
					name, variants[0].test.Name, input, entry, expression.Input{Variable: nettest.WonByEntry, Key: entry})
			}
		}
	}
	return nil
}

// variedReplicas returns the entries whose number of replicas differs between variants, with the names of the most replicas.
func variedReplicas(variants []variant) map[string][]string {
	first := replicasOf(variants[0].testCase)
	varied := map[string][]string{}
	byLength := func(a, b []string) int { return len(a) - len(b) }

	for _, v := range variants[1:] {
		for entry, names := range replicasOf(v.testCase) {
			if len(names) != len(first[entry]) {
				varied[entry] = slices.MaxFunc([][]string{names, first[entry], varied[entry]}, byLength)
			}
		}
	}
	return varied
}

// replicasOf returns the nodes that each entry of spec.validators has at any time, also after the edits of the steps.
func replicasOf(c testCase) map[string][]string {
	networks, _ := manifest.NetworkVersions(c.network, c.test) // the driver has checked the edits

	replicas := map[string][]string{}
	for _, n := range networks {
		for _, v := range topology.Validators(&n.Spec) {
			if !slices.Contains(replicas[v.Entry], v.Name) {
				replicas[v.Entry] = append(replicas[v.Entry], v.Name)
			}
		}
	}
	return replicas
}
