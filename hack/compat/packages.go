package main

import (
	"fmt"
	"go/token"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

const modulePrefix = "github.com/posnet/posnet/"

// publicPackages returns the packages that export something to other modules.
func (m *module) publicPackages() (map[string]*types.Package, error) {
	public := map[string]*types.Package{}
	for path, listed := range m.listed {
		if listed.DepOnly || listed.Name == "main" || len(listed.GoFiles) == 0 || strings.Contains(path+"/", "/internal/") {
			continue
		}

		p, err := m.importer.Import(path)
		if err != nil {
			return nil, fmt.Errorf("load %s: %w", path, err)
		}
		if slices.ContainsFunc(p.Scope().Names(), token.IsExported) {
			public[path] = p
		}
	}
	return public, nil
}

func packageBreaks(release, tree map[string]*types.Package) []string {
	var breaks []string
	for path, old := range release {
		report := func(message string) {
			breaks = append(breaks, strings.ReplaceAll("package "+path+": "+message, modulePrefix, ""))
		}

		current := tree[path]
		if current == nil {
			report("removed")
			continue
		}

		for _, change := range apidiff.Changes(old, current).Changes {
			if !change.Compatible {
				report(change.Message)
			}
		}

		// apidiff ignores tags, but they name the fields of responses and files.
		names := jsonNames(current)
		for field, was := range jsonNames(old) {
			if is, exists := names[field]; exists && was != "" && was != "-" && is != was {
				report(fmt.Sprintf("%s: JSON name changed from %q to %q", field, was, is))
			}
		}
	}
	return breaks
}

// jsonNames returns the names in the JSON tags of exported structs, by "Type.Field".
func jsonNames(p *types.Package) map[string]string {
	names := map[string]string{}
	for _, name := range p.Scope().Names() {
		fields, isStruct := p.Scope().Lookup(name).Type().Underlying().(*types.Struct)
		if !isStruct || !token.IsExported(name) {
			continue
		}

		for i := range fields.NumFields() {
			tag, _, _ := strings.Cut(reflect.StructTag(fields.Tag(i)).Get("json"), ",")
			names[name+"."+fields.Field(i).Name()] = tag
		}
	}
	return names
}
