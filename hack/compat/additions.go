package main

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
)

// additionsFile lists the interfaces that the tree may add to the latest release.
const additionsFile = "additions.txt"

// listAttributes are the attributes of a feature whose elements users can rely on, each by its name.
var listAttributes = []string{"arguments", "labels", "names", "columns", "subresources", "enum"}

// pointerReceiver matches the notation of apidiff for a method, as in "(*Client).Close".
var pointerReceiver = regexp.MustCompile(`\(\*([^)]+)\)`)

// readAdditions returns the names in a file whose lines have the form "NAME # REASON".
func readAdditions(path string) ([]string, error) {
	lines, err := readLines(path)
	if err != nil {
		return nil, err
	}

	var names []string
	for _, line := range lines {
		name, reason, _ := strings.Cut(line, "#")
		name = strings.TrimSpace(name)
		if name == "" {
			continue
		}

		if strings.TrimSpace(reason) == "" {
			return nil, fmt.Errorf(`%s: %q has no reason: add it after a "#"`, path, name)
		}
		names = append(names, name)
	}
	return names, nil
}

// checkAdditions prints the additions that are not allowed, and the allowed names that cover no addition.
func checkAdditions(out io.Writer, release, tree *surface, allowed []string) error {
	added := additions(release, tree)

	var problems []string
	covered := slices.Clone(allowed)
	for _, name := range added {
		if !slices.ContainsFunc(covered, func(entry string) bool { return covers(entry, name) }) {
			problems = append(problems, name+": added")
			covered = append(covered, name) // the names below it would only repeat this
		}
	}

	for _, entry := range allowed {
		if !slices.ContainsFunc(added, func(name string) bool { return covers(entry, name) }) {
			problems = append(problems, entry+": listed, but not added")
		}
	}

	fmt.Fprintf(out, "additions: %d listed, %d differences from the list\n", len(allowed), len(problems))
	for _, problem := range problems {
		fmt.Fprintln(out, " ", problem)
	}

	if len(problems) > 0 {
		return fmt.Errorf("the interfaces are closed: keep a new name internal, or list it with its reason in hack/compat/%s", additionsFile)
	}
	return nil
}

// additions returns the sorted names of the interfaces that only the tree has.
func additions(release, tree *surface) []string {
	var names []string
	for _, change := range packageChanges(release.packages, tree.packages) {
		if name, isAdded := strings.CutSuffix(change.Message, ": added"); isAdded {
			names = append(names, pointerReceiver.ReplaceAllString(name, "$1"))
		}
	}

	for name, current := range tree.features {
		old, exists := release.features[name]
		if !exists {
			names = append(names, name)
			continue
		}

		for _, key := range listAttributes {
			for element := range strings.SplitSeq(current[key], ",") {
				if !isSubset(element, old[key]) {
					names = append(names, name+" "+key+" "+element)
				}
			}
		}
	}

	slices.Sort(names)
	return slices.Compact(names)
}

// covers reports whether a name is the entry or below it. "field v1alpha1 PosTest.status" covers
// "field v1alpha1 PosTest.status.phase", but not "field v1alpha1 PosTest.statusText".
//
// In an entry, "…" stands for any text, because several commands can print one field.
func covers(entry, name string) bool {
	const endOfName = `($|[ .:/[(<])`

	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(entry), "…", ".*") + endOfName
	return regexp.MustCompile(pattern).MatchString(name)
}
