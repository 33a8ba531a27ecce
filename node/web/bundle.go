package web

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// pageModule is served together with the modules of the page that it imports. One file compresses much better than
// many, and a phone needs fewer requests.
const pageModule = "app.js"

var (
	importLine  = regexp.MustCompile(`(?m)^import \{([\w\s,]*)\} from "\./([\w.]+)";$`)
	exportLine  = regexp.MustCompile(`(?m)^export ((?:const|function|async function) (\w+))`)
	unsupported = regexp.MustCompile(`(?m)^(import|export)\b.*`)
)

// bundle joins the modules of the page. Each keeps its own scope, but their exports share one. So exported names
// must be unique and constant, and imports must not rename them or form a cycle.
type bundle struct {
	dir     fs.FS
	sources map[string][]byte
	imports map[string][]string // names, by module of the client
	joined  map[string]bool     // false while the imports of the module are being added
	code    strings.Builder
}

// bundled returns the files of readSources, with the modules of the page joined into one.
func bundled(dir fs.FS) (map[string][]byte, error) {
	sources, err := readSources(dir)
	if err != nil {
		return nil, err
	}

	b := bundle{
		dir:     dir,
		sources: sources,
		imports: map[string][]string{},
		joined:  map[string]bool{},
	}

	if err := b.add(pageModule); err != nil {
		return nil, err
	}

	page := b.importLines() + "export " + scoped(b.code.String(), exportsOf(b.sources[pageModule]))
	maps.DeleteFunc(b.sources, func(name string, _ []byte) bool { return b.joined[name] })
	b.sources[pageModule] = []byte(page)

	return b.sources, nil
}

// readSources returns the files of the subdirectories of dir by name. All are text, and their lines end with LF,
// also if they were saved on Windows.
func readSources(dir fs.FS) (map[string][]byte, error) {
	paths, err := fs.Glob(dir, "*/*")
	if err != nil {
		return nil, err
	}

	sources := map[string][]byte{}
	for _, source := range paths {
		name := path.Base(source)
		if _, exists := sources[name]; exists {
			return nil, fmt.Errorf("two files would be served as /%s: rename %s", name, source)
		}

		text, err := fs.ReadFile(dir, source)
		if err != nil {
			return nil, err
		}
		sources[name] = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	}

	return sources, nil
}

// isClientFile reports whether a file belongs to the client. Its modules are public, so they are served one by one.
func isClientFile(dir fs.FS, name string) bool {
	_, err := fs.Stat(dir, "client/"+name)
	return err == nil
}

// add appends a module after those that it imports, which is the order in which a browser would run them.
func (b *bundle) add(name string) error {
	source, exists := b.sources[name]
	isJoined, isStarted := b.joined[name]
	switch {
	case isJoined:
		return nil
	case isStarted:
		return fmt.Errorf("%s is part of an import cycle: move the shared code to another module", name)
	case !exists:
		return fmt.Errorf("the imported module %s does not exist", name)
	}
	b.joined[name] = false

	for _, match := range importLine.FindAllStringSubmatch(string(source), -1) {
		names, module := strings.Fields(strings.ReplaceAll(match[1], ",", " ")), match[2]
		if slices.Contains(names, "as") {
			return fmt.Errorf("%s renames an import from %s: use the exported name", name, module)
		}

		if isClientFile(b.dir, module) {
			b.imports[module] = append(b.imports[module], names...)
		} else if err := b.add(module); err != nil {
			return err
		}
	}

	body := exportLine.ReplaceAll(importLine.ReplaceAll(source, nil), []byte("$1"))
	if line := unsupported.Find(body); line != nil {
		return fmt.Errorf("%s has %q: use named imports, and export constants or functions", name, line)
	}

	b.code.WriteString(scoped(string(body), exportsOf(source)))
	b.joined[name] = true

	return nil
}

func (b *bundle) importLines() string {
	var lines strings.Builder
	for _, module := range slices.Sorted(maps.Keys(b.imports)) {
		names := slices.Compact(slices.Sorted(slices.Values(b.imports[module])))
		fmt.Fprintf(&lines, "import { %s } from \"./%s\";\n", strings.Join(names, ", "), module)
	}

	return lines.String()
}

func exportsOf(source []byte) (names []string) {
	for _, match := range exportLine.FindAllSubmatch(source, -1) {
		names = append(names, string(match[2]))
	}

	return names
}

// scoped returns a statement that runs code in a scope of its own, and declares its exports outside.
func scoped(code string, exports []string) string {
	names := strings.Join(exports, ", ")
	return fmt.Sprintf("const [%s] = await (async () => {\n%s\nreturn [%s];\n})();\n", names, code, names)
}
