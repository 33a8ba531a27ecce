package main

import (
	"fmt"
	"io/fs"
	"maps"
	"os/exec"
	"path"
	"slices"
	"strings"
)

// findStalePaths reports each path of the policy that matches no package. After a move, its rule would guard nothing.
func findStalePaths(tree fs.FS) (findings []string, err error) {
	p, err := readPolicy(tree)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", policyFile, err)
	}

	packages, err := listPackages(tree)
	if err != nil {
		return nil, err
	}

	for _, pattern := range p.patterns() {
		pattern = strings.TrimPrefix(pattern, "!")
		matches := func(name string) bool { return match(pattern, name) > 0 }

		// A dot marks the whole module, a package of another module, or a name such as time.Now.
		if !strings.Contains(pattern, ".") && !slices.ContainsFunc(packages, matches) {
			findings = append(findings, fmt.Sprintf("%s: %s matches no package: correct or delete it", policyFile, pattern))
		}
	}
	return findings, nil
}

// patterns returns the paths of all lists, each once.
func (p *policy) patterns() []string {
	var lists []string
	for _, layer := range p.Layers {
		lists = slices.AppendSeq(lists, maps.Values(layer))
	}
	for packages, allowed := range p.Only {
		lists = append(lists, packages, allowed)
	}
	for _, r := range p.Rules {
		lists = append(lists, r.In...)
		lists = append(lists, r.Deny)
	}

	return slices.Compact(slices.Sorted(strings.FieldsSeq(strings.Join(lists, " "))))
}

// listPackages returns the packages of the standard library, and the directories of the module's Go files.
func listPackages(tree fs.FS) ([]string, error) {
	standard, err := exec.Command("go", "list", "-find", "std").Output()
	if err != nil {
		return nil, fmt.Errorf("go list std: %w", err)
	}

	packages := strings.Fields(string(standard))
	err = walkGoFiles(tree, func(name string) error {
		packages = append(packages, path.Dir(name))
		return nil
	})
	return slices.Compact(packages), err
}
