package main

import (
	"slices"
	"strings"
	"testing"
)

func TestStaleEntryOfEachListIsAnError(t *testing.T) {
	t.Chdir(root)
	both, err := listTiers(t.Context())
	check(t, err)
	check(t, checkLists(both))

	for name, list := range map[string]*[]string{
		"startOrder": &startOrder, "racePackages": &racePackages, "nestedModules": &nestedModules,
		"taggedJobs": &taggedJobs[0].packages, "secondTierParts": &secondTierParts[0].patterns, "mergePart": &mergePart.patterns,
		"mergeSlowPackages": &mergeSlowPackages, "mutatedPackages": &mutatedPackages, "safetyRules": &safetyRules,
		"searches": &searches[0].patterns,
	} {
		original := *list
		for _, entry := range []string{"node/moved", "node/moved/...", "node/moved.go"} {
			*list = append(slices.Clone(original), entry)
			if err := checkLists(both); err == nil || !strings.Contains(err.Error(), entry) {
				t.Errorf("%s with %s: got %v, want an error that names the entry", name, entry, err)
			}
		}
		*list = original
	}

	for name, tests := range map[string]map[string][]string{"mergeSamples": mergeSamples, "mergeOmitted": mergeOmitted} {
		tests["node"] = []string{"TestRenamed"}
		if err := checkLists(both); err == nil || !strings.Contains(err.Error(), "TestRenamed") {
			t.Errorf("%s: got %v, want an error that names the test", name, err)
		}
		delete(tests, "node")
	}
}
