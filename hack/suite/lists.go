package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// checkLists returns an error if an entry of this program's lists matches nothing. After a package or a test is renamed,
// the old name would silently take it out of a check.
func checkLists(t tiers) error {
	var tested []string
	for _, path := range slices.Concat(t.first, t.second) {
		tested = append(tested, strings.TrimPrefix(path, module))
	}

	subjects := slices.Clone(tested)
	for _, j := range t.otherBuilds {
		subjects = append(subjects, j.subject())
	}

	var stale []string
	for _, p := range append(slices.Clone(secondTierParts), mergePart) {
		stale = append(stale, findUnmatched(p.patterns, subjects)...)
	}
	for _, s := range searches {
		stale = append(stale, findUnmatched(s.patterns, tested)...)
	}
	stale = append(stale, findUnmatched(slices.Concat(startOrder, racePackages, mergeSlowPackages), tested)...)
	stale = append(stale, findMissingPaths(namedPaths())...)
	stale = append(stale, findMissingTests(mergeSamples)...)
	stale = append(stale, findMissingTests(mergeOmitted)...)

	if len(stale) > 0 {
		return fmt.Errorf("these entries of the lists in hack/suite match nothing: %s: correct or delete them", strings.Join(stale, ", "))
	}
	return nil
}

// namedPaths returns the files and directories that the lists name without a wildcard.
func namedPaths() []string {
	paths := slices.Concat(mutatedPackages, safetyRules, nestedModules)
	for _, j := range taggedJobs {
		paths = append(paths, j.packages...)
	}

	return append(paths, strings.TrimPrefix(secondTierImport, module), strings.TrimPrefix(apiServerImport, module))
}

func findUnmatched(patterns, paths []string) []string {
	return slices.DeleteFunc(slices.Clone(patterns), func(pattern string) bool {
		return slices.ContainsFunc(paths, part{patterns: []string{strings.TrimPrefix(pattern, "./")}}.has)
	})
}

func findMissingPaths(paths []string) []string {
	return slices.DeleteFunc(slices.Clone(paths), func(path string) bool {
		_, err := os.Stat(path)
		return err == nil
	})
}

// findMissingTests takes the names of tests or subtests by the directories of their packages. It ignores the subtests' own names.
func findMissingTests(tests map[string][]string) (missing []string) {
	for dir, names := range tests {
		for _, name := range names {
			if test, _, _ := strings.Cut(name, "/"); !declaresTest(dir, test) {
				missing = append(missing, dir+" "+name)
			}
		}
	}

	slices.Sort(missing)
	return missing
}

func declaresTest(dir, name string) bool {
	files, _ := filepath.Glob(filepath.Join(dir, "*_test.go")) // only a malformed pattern fails

	return slices.ContainsFunc(files, func(file string) bool {
		source, err := os.ReadFile(file)
		return err == nil && bytes.Contains(source, []byte("\nfunc "+name+"("))
	})
}
