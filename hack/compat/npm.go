package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

const (
	npmManifest = "client/js/package.json"
	npmScript   = "hack/page/pack.mjs"

	// ownName is how another entry point of the package imports the main one.
	ownName = "posnet-client"
)

// These match the parts of npmScript that say where the files of the package come from.
var (
	copiedList  = regexp.MustCompile(`(?s)const copied = \[(.*?)\]`)
	entryPoints = regexp.MustCompile(`(?s)entryPoints: \[(.*?)\]`)
	bundleName  = regexp.MustCompile(`outfile: path\.join\(directory, "([^"]+)"\)`)
	quotedText  = regexp.MustCompile(`"([^"]+)"`)
)

// originalName maps the name of a CommonJS file to that of the ES module from which npmScript makes it.
var originalName = strings.NewReplacer(".cjs", ".js", ".d.cts", ".d.ts")

// npmPackage contains the sources of the files of the npm package.
type npmPackage struct {
	tree    fs.FS
	sources map[string]string // paths in the tree, by the name in the package
}

// addNPMPackage adds the entry points of the npm package, with the exports of their code and of their types.
func (f features) addNPMPackage(tree fs.FS) error {
	p, err := readNPMPackage(tree)
	if err != nil {
		return err
	}

	text, err := fs.ReadFile(tree, npmManifest)
	if err != nil {
		return err
	}
	var manifest struct {
		Name, Type string
		Exports    map[string]any
	}
	if err := json.Unmarshal(text, &manifest); err != nil {
		return fmt.Errorf("%s: %w", npmManifest, err)
	}
	if len(manifest.Exports) == 0 {
		return fmt.Errorf("%s has no exports", npmManifest)
	}

	f["npm package"] = attributes{"name": manifest.Name, "modules": manifest.Type}
	for subpath, target := range manifest.Exports {
		if err := f.addEntryPoint(p, subpath, target); err != nil {
			return fmt.Errorf("cannot derive the exports of %q in %s: %w", subpath, npmManifest, err)
		}
	}
	return nil
}

func readNPMPackage(tree fs.FS) (*npmPackage, error) {
	script, err := fs.ReadFile(tree, npmScript)
	if err != nil {
		return nil, err
	}
	matches := func(pattern *regexp.Regexp, texts ...string) (all []string) {
		for _, match := range pattern.FindAllStringSubmatch(strings.Join(texts, "\n"), -1) {
			all = append(all, match[1])
		}
		return all
	}

	entries := slices.Compact(matches(quotedText, matches(entryPoints, string(script))...))
	if len(entries) != 1 {
		return nil, fmt.Errorf("%s has the entryPoints %q: hack/compat requires exactly one", npmScript, entries)
	}

	p := &npmPackage{tree: tree, sources: map[string]string{"package.json": npmManifest}}
	for _, bundle := range matches(bundleName, string(script)) {
		p.sources[bundle] = entries[0]
	}
	for _, copied := range matches(quotedText, matches(copiedList, string(script))...) {
		p.sources[path.Base(copied)] = copied
	}
	return p, nil
}

// source returns the path in the tree of a file of the package.
func (p *npmPackage) source(name string) (string, error) {
	source, exists := p.sources[path.Clean(name)]
	if !exists {
		return "", fmt.Errorf("%s neither copies nor bundles %s", npmScript, name)
	}
	return source, nil
}

// addEntryPoint adds a target of "exports", which is a file or an object of conditions.
func (f features) addEntryPoint(p *npmPackage, name string, target any) error {
	if conditions, ok := target.(map[string]any); ok {
		for condition, inner := range conditions {
			if err := f.addEntryPoint(p, name+" "+condition, inner); err != nil {
				return err
			}
		}
		return nil
	}

	file := originalName.Replace(fmt.Sprint(target))
	source, err := p.source(file)
	if err != nil {
		return err
	}
	f["npm entry "+name] = nil

	switch {
	case strings.HasSuffix(file, ".d.ts"):
		return f.addDeclarations(p, "npm type "+strings.TrimSuffix(name, " types")+" ", file)
	case strings.HasSuffix(file, "js"):
		return f.addScript(p.tree, "npm value "+name+" ", source)
	}
	return nil
}
