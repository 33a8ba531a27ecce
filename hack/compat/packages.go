package main

import (
	"context"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"strings"

	"golang.org/x/exp/apidiff"
)

const modulePrefix = "github.com/posnet/posnet/"

// promisedPackages are the Go packages that the manual shows to users. All others may move or go.
var promisedPackages = []string{
	"./client", "./client/light", "./posnettest", "./node/types", "./node/rpc/message", "./node/genesis", "./api/v1alpha1",
}

// loadPromisedPackages returns the packages by import path. Their types come from the export data in the build cache.
func loadPromisedPackages(ctx context.Context, source string) (map[string]*types.Package, error) {
	args := []string{"list", "-C", source, "-buildvcs=false", "-export", "-f", "{{.ImportPath}} {{.Export}}"}
	text, err := output(ctx, "go", append(args, promisedPackages...)...)
	if err != nil {
		return nil, err
	}

	exportFiles := map[string]string{}
	for line := range strings.Lines(text) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exportFiles[path] = file
	}
	open := func(path string) (io.ReadCloser, error) { return os.Open(exportFiles[path]) }
	loader := importer.ForCompiler(token.NewFileSet(), "gc", open)

	packages := map[string]*types.Package{}
	for path := range exportFiles {
		if packages[path], err = loader.Import(path); err != nil {
			return nil, fmt.Errorf("load %s: %w", path, err)
		}
	}
	return packages, nil
}

// packageChanges returns the changes of promised packages, and of the types that they expose. It can return a change
// several times.
func packageChanges(release, tree map[string]*types.Package) []apidiff.Change {
	var all []apidiff.Change
	report := func(p *types.Package, changes ...apidiff.Change) {
		for _, change := range changes {
			change.Message = strings.ReplaceAll("package "+p.Path()+": "+change.Message, modulePrefix, "")
			all = append(all, change)
		}
	}

	exposed := newReachable()
	for path, old := range release {
		if tree[path] != nil {
			exposed.walkPackage(pair[*types.Package]{old, tree[path]})
		}
	}
	for both := range exposed.types {
		if isPromised := release[both.old.Path()] != nil; !isPromised {
			followMove(both)
		}
	}

	for path, old := range release {
		if tree[path] == nil {
			report(old, apidiff.Change{Message: "removed"})
			continue
		}

		report(old, apidiff.Changes(old, tree[path]).Changes...)
	}

	for both, byPlace := range exposed.types {
		report(both.old, typeChanges(both, byPlace)...)
	}

	// apidiff ignores tags, but they name the fields of responses and files.
	for field, name := range exposed.jsonNames {
		if name.old != "" && name.old != "-" && name.current != name.old {
			message := fmt.Sprintf("%s: JSON name changed from %q to %q", field.name, name.old, name.current)
			report(field.packages.old, apidiff.Change{Message: message})
		}
	}
	return all
}

// followMove gives a package of a release its current path. apidiff compares paths, but a program that imports only
// promised packages depends on no other one.
func followMove(p pair[*types.Package]) {
	if p.old.Name() == p.current.Name() && p.old.Path() != p.current.Path() {
		*p.old = *types.NewPackage(p.current.Path(), p.current.Name())
	}
}

// typeChanges compares some types of a package, and ignores its other declarations.
//
// apidiff compares whole packages, and looks into a type only if it points to the compared package. So for this call,
// each package keeps its address, but declares nothing except an exported variable of each type.
func typeChanges(p pair[*types.Package], byPlace map[string]pair[types.Type]) []apidiff.Change {
	const exportedPrefix = "Exposed "

	for _, emptied := range []*types.Package{p.old, p.current} {
		original := *emptied
		defer func() { *emptied = original }()
		*emptied = *types.NewPackage(original.Path(), original.Name())
	}

	for name, t := range byPlace {
		p.old.Scope().Insert(types.NewVar(token.NoPos, p.old, exportedPrefix+name, t.old))
		p.current.Scope().Insert(types.NewVar(token.NoPos, p.current, exportedPrefix+name, t.current))

		// apidiff accepts a defined type only if its old name still stands for it.
		if defined, isDefined := t.old.(*types.Named); isDefined {
			p.current.Scope().Insert(types.NewTypeName(token.NoPos, p.current, defined.Obj().Name(), t.current))
		}
	}

	changes := apidiff.Changes(p.old, p.current).Changes
	for i := range changes {
		changes[i].Message = strings.TrimPrefix(changes[i].Message, exportedPrefix)
	}
	return changes
}
