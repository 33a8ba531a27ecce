package web

import (
	"bytes"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// bundleWith bundles and minifies a page that imports a module.
func bundleWith(module string) (map[string][]byte, error) {
	sources, err := bundled(fstest.MapFS{
		"page/app.js":      {Data: []byte("import { a } from \"./a.js\";\nexport const shown = a;\n")},
		"page/a.js":        {Data: []byte(module)},
		"client/client.js": {Data: []byte("export { b } from \"./b.js\";\n")},
		"client/b.js":      {Data: []byte("export const b = 1;\n")},
	})
	if err != nil {
		return nil, err
	}

	sources[pageModule], err = minified(pageModule, sources[pageModule])
	return sources, err
}

// The tests in test/page run the bundle of the real page.
func TestBundleLeavesTheClientSeparate(t *testing.T) {
	sources, err := bundleWith("import { b } from \"./b.js\";\nexport const a = b;\n")
	if err != nil {
		t.Fatal(err)
	}

	if names := slices.Sorted(maps.Keys(sources)); !slices.Equal(names, []string{"app.js", "b.js", "client.js"}) {
		t.Errorf("the files are %q", names)
	}
	if page := string(sources[pageModule]); !strings.HasPrefix(page, `import{b}from"./b.js";export const[shown]=`) {
		t.Errorf("the page is %s", page)
	}
}

func TestBundleRejectsWhatItWouldBreak(t *testing.T) {
	for module, want := range map[string]string{
		`import { shown } from "./app.js";`: "import cycle",
		`import { c } from "./c.js";`:       "c.js does not exist",
		`import { b as c } from "./b.js";`:  "renames an import",
		`import * as b from "./b.js";`:      "use named imports",
		`export let a = 1;`:                 "export constants",
		`export const shown = 1;`:           "already been declared",
	} {
		if _, err := bundleWith(module); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", module, err, want)
		}
	}
}

func TestNamesOfClientAndPageAreUnique(t *testing.T) {
	_, err := readSources(fstest.MapFS{"client/a.js": {}, "page/a.js": {}})
	if err == nil || !strings.Contains(err.Error(), "rename page/a.js") {
		t.Errorf("got %v", err)
	}
}

// An editor on Windows can save the sources with CRLF, whatever Git checks out.
func TestLineEndsOfTheSourcesDoNotChangeThePage(t *testing.T) {
	paths, err := fs.Glob(assets, "*/*")
	if err != nil {
		t.Fatal(err)
	}

	converted := fstest.MapFS{}
	for _, path := range paths {
		source, _ := assets.ReadFile(path)
		converted[path] = &fstest.MapFile{Data: regexp.MustCompile(`\r?\n`).ReplaceAll(source, []byte("\r\n"))}
	}

	want, _ := bundled(assets)
	if got, err := bundled(converted); err != nil || !maps.EqualFunc(got, want, bytes.Equal) {
		t.Errorf("with CRLF, the files of the page differ (error: %v)", err)
	}
}
