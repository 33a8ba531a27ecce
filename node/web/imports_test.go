package web

import (
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/tdewolff/parse/v2"
	"github.com/tdewolff/parse/v2/js"
)

// In a cycle, a module can run before one that it imports. Whether that fails depends on which is loaded first.
func TestNoImportCycle(t *testing.T) {
	imports := map[string][]string{}
	for name, f := range files() {
		if path.Ext(name) == ".js" {
			imports[name] = readImports(t, name, f.plain)
		}
	}
	if len(imports["app.js"]) == 0 || len(imports["client.js"]) == 0 {
		t.Fatalf("found no imports of the page or the client: %v", imports)
	}

	visited := map[string]bool{}
	var visit func(name string, importers []string)
	visit = func(name string, importers []string) {
		if start := slices.Index(importers, name); start >= 0 {
			t.Errorf("import cycle: %s -> %s", strings.Join(importers[start:], " -> "), name)
		}
		if visited[name] {
			return
		}
		visited[name] = true

		for _, imported := range imports[name] {
			if !Has(imported) {
				t.Errorf("%s imports %s, which does not exist", name, imported)
			}
			visit(imported, append(importers, name))
		}
	}

	for _, name := range slices.Sorted(maps.Keys(imports)) {
		visit(name, nil)
	}
}

// The flat URLs would let such an import work in a browser, but the npm package has only the client.
func TestClientImportsNothingOfThePage(t *testing.T) {
	for name, f := range files() {
		if path.Ext(name) != ".js" || !isClientFile(assets, name) {
			continue
		}

		for _, imported := range readImports(t, name, f.plain) {
			if !isClientFile(assets, imported) {
				t.Errorf("client/%s imports %s, which is not a part of the client", name, imported)
			}
		}
	}
}

// readImports returns the files after "from" in the imports and exports of a module. Imports of types are comments.
func readImports(t *testing.T, name string, source []byte) (imported []string) {
	t.Helper()

	module, err := js.Parse(parse.NewInputString(string(source)), js.Options{})
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}

	for _, statement := range module.List {
		var quoted []byte
		switch statement := statement.(type) {
		case *js.ImportStmt:
			quoted = statement.Module
		case *js.ExportStmt:
			quoted = statement.Module
		}

		if quoted != nil {
			imported = append(imported, path.Clean(strings.Trim(string(quoted), `"'`)))
		}
	}

	return imported
}
