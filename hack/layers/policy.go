package main

import (
	"io/fs"
	"path"
	"strings"

	"go.yaml.in/yaml/v2"
)

const (
	policyFile   = "layers.yaml"
	modulePrefix = "github.com/posnet/posnet/"
)

// policy is the content of policyFile, whose comments explain it.
type policy struct {
	Layers []map[string]string
	Only   map[string]string
	Rules  []struct {
		Why   string
		In    []string
		Tests bool // the rule also applies to tests
		Deny  string
	}
}

func readPolicy(tree fs.FS) (*policy, error) {
	text, err := fs.ReadFile(tree, policyFile)
	if err != nil {
		return nil, err
	}

	p := &policy{}
	return p, yaml.UnmarshalStrict(text, p)
}

// objection returns why a file must not use a package or a name, or "" if it may.
func (p *policy) objection(file, used string) string {
	dir := path.Dir(file)
	isTest := strings.HasSuffix(file, "_test.go")
	used, isInModule := strings.CutPrefix(used, modulePrefix)

	for _, r := range p.Rules {
		if (r.Tests || !isTest) && match(r.Deny, used) > 0 && match(strings.Join(r.In, " "), dir) > 0 {
			return r.Why
		}
	}
	if isTest || !isInModule {
		return ""
	}

	from, fromDepth := p.layerOf(dir)
	to, toDepth := p.layerOf(used)
	switch {
	case from == "" || to == "":
		return "add both packages to a layer"
	case toDepth < fromDepth:
		return `the layer "` + to + `" is above "` + from + `"`
	}

	for packages, allowed := range p.Only {
		if match(packages, dir) > 0 && match("node/types internal/basics/quorum "+allowed, used) == 0 {
			return "it may import only " + allowed
		}
	}
	return ""
}

func (p *policy) layerOf(dir string) (name string, depth int) {
	longest := 0
	for i, layer := range p.Layers {
		for candidate, patterns := range layer {
			if length := match(patterns, dir); length > longest {
				name, depth, longest = candidate, i, length
			}
		}
	}
	return name, depth
}

// match returns the length of the longest pattern that matches a path, or 0 if there is none or it is an exclusion.
func match(patterns, name string) int {
	longest, isExcluded := 0, false
	for pattern := range strings.FieldsSeq(patterns) {
		pattern, excludes := strings.CutPrefix(pattern, "!")
		matches := pattern == "." || pattern == name+"$" || strings.HasPrefix(name+"/", pattern+"/")
		if matches && len(pattern) > longest {
			longest, isExcluded = len(pattern), excludes
		}
	}

	if isExcluded {
		return 0
	}
	return longest
}
