package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// sourceImporter contains packages by their names.
type sourceImporter map[string]*types.Package

func (i sourceImporter) Import(name string) (*types.Package, error) { return i[name], nil }

// readPackages type-checks the packages of a text, which import earlier ones by name. The package "dependency" is in
// another module, and "pool" and "deep" are internal.
func readPackages(t *testing.T, text string) *surface {
	return readPackagesAt(t, text, "node/internal/deep")
}

func readPackagesAt(t *testing.T, text, deepPath string) *surface {
	hiddenPaths := map[string]string{
		"dependency": "example.com/dependency",
		"pool":       modulePrefix + "internal/pool",
		"deep":       modulePrefix + deepPath,
	}

	all := sourceImporter{}
	public := map[string]*types.Package{}
	for _, source := range strings.Split(text, "package ")[1:] {
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, "source.go", "package "+source, 0)
		must(t, err)

		name := file.Name.Name
		path, isHidden := hiddenPaths[name]
		if !isHidden {
			path = modulePrefix + name
		}

		config := types.Config{Importer: all, IgnoreFuncBodies: true}
		all[name], err = config.Check(path, files, []*ast.File{file}, nil)
		must(t, err)
		if !isHidden {
			public[path] = all[name]
		}
	}

	return &surface{packages: public}
}

// hiddenPackages ends with the start of a public package.
const hiddenPackages = `
	package dependency
	type Seq[T any] func(func(T) bool)
	type Conn struct { Socket int }

	package deep
	type Entry struct { Amount int "json:\"amount\"" }
	func (*Entry) Check(height int) {}

	package pool
	import "deep"
	type State struct { Next *State; cache Cache }
	func (*State) Entry() deep.Entry {}
	type Cache struct { Size int "json:\"size\"" }
	type Box[T any] struct { Value T }
	type Source interface { Read() deep.Entry }
	type Kind int
	func (Kind) Example() deep.Entry {}
	type secret struct { Inner deep.Entry }
	func Secret() secret {}
	func Helper(count int) {}

	package ledger
	import ("deep"; "dependency"; "pool")
`

func TestReachableTypes(t *testing.T) {
	for name, declaration := range map[string]string{
		"result":                   "func F() (int, *deep.Entry) {}",
		"parameter":                "func F(int, ...deep.Entry) {}",
		"callback":                 "type F func(func(deep.Entry))",
		"method":                   "type T int; func (*T) M() deep.Entry {}",
		"field":                    "type T struct { F [2]deep.Entry }",
		"anonymous struct":         "var V struct { F deep.Entry }",
		"embedded type":            "type T struct { *pool.State }",
		"promoted field":           "type T struct { *base }; type base struct { *T; F deep.Entry }",
		"promoted method":          "type T struct { base }; type base int; func (*base) M() deep.Entry {}",
		"alias":                    "type T = deep.Entry",
		"generic alias":            "type T[K comparable] = map[K]deep.Entry",
		"variable":                 "var V chan deep.Entry",
		"constant":                 "const C pool.Kind = 1",
		"map key":                  "var V map[deep.Entry]int",
		"interface method":         "type I interface { M() deep.Entry }",
		"anonymous interface":      "var V interface { M() deep.Entry }",
		"embedded interface":       "type I interface { pool.Source }",
		"type argument":            "var A pool.Box[int]; var B pool.Box[deep.Entry]",
		"argument of a dependency": "func F() dependency.Seq[deep.Entry] {}",
		"method of a generic type": "type T[E any] int; func (T[E]) M(E) deep.Entry {}",
		"constraint of a function": "func F[S pool.Source]() {}",
		"constraint of a type":     "type T[S pool.Source] int",
		"other internal type":      "func F() *pool.State {}",
		"unexported type":          "func F() result {}; type result struct { F deep.Entry }",
		"unexported internal type": "var V = pool.Secret()",
	} {
		t.Run(name, func(t *testing.T) {
			checkChanges(t, hiddenPackages+declaration, readPackages, map[string]change{
				"signature":  {"height int", "height, round int", "package node/internal/deep: (*Entry).Check: changed"},
				"method":     {"Check", "check", "(*Entry).Check: removed"},
				"field":      {"Amount", "Tokens", "Entry.Amount: removed"},
				"JSON name":  {"amount", "tokens", "Entry.Amount: JSON name changed"},
				"new field":  {"Amount int", "Due int; Amount int", ""},
				"new method": {"func (*Entry)", "func (Entry) Pay() {}; func (*Entry)", ""},

				"unreachable function":  {"count int", "", ""},
				"unreachable type":      {"Cache", "Memo", ""},
				"unreachable field":     {"Size", "Length", ""},
				"unreachable JSON name": {"size", "length", ""},
			})
		})
	}
}

func TestUnreachableTypes(t *testing.T) {
	for name, declaration := range map[string]string{
		"unexported field":    "type T struct { entry deep.Entry }",
		"unexported method":   "type T int; func (T) entry() deep.Entry {}",
		"sealed interface":    "type I interface { entry() deep.Entry }",
		"unexported function": "func F() {}; func entry() deep.Entry {}",
		"unexported type":     "type T struct { p part }; type part struct { F deep.Entry }",
		"shadowed field":      "type T struct { base; F int }; type base struct { F deep.Entry }",
	} {
		t.Run(name, func(t *testing.T) {
			checkChanges(t, hiddenPackages+declaration, readPackages, map[string]change{
				"name":      {"Entry", "Item", ""},
				"signature": {"height int", "", ""},
				"JSON name": {"amount", "tokens", ""},
			})
		})
	}
}

func TestChangesOfReachableTypes(t *testing.T) {
	const text = hiddenPackages + `
		var Secret = pool.Secret()
		var Boxed pool.Box[bool]
		func Open(pool.Source, pool.Kind, dependency.Conn) {}
		func Filter(in dependency.Seq[uint8]) (out dependency.Seq[uint8]) {}
		func Rows() dependency.Seq[row] {}
		type row struct { Cell int "json:\"cell\"" }
		type Page struct { cursor }
		type cursor struct { After int "json:\"after\"" }`

	checkChanges(t, text, readPackages, map[string]change{
		"interface":               {"Read()", "Close(); Read()", "Source.Close: added"},
		"underlying type":         {"Kind int", "Kind string", "Kind: changed"},
		"comparability":           {"Amount int", "list []int; Amount int", "Entry: old is comparable"},
		"unexported type":         {"Inner", "Outer", "secret.Inner: removed"},
		"generic type":            {"Value", "Content", "Box.Value: removed"},
		"type argument":           {"Box[bool]", "Box[string]", "Boxed, type argument 1: changed from bool to string"},
		"argument in a result":    {"out dependency.Seq[uint8]", "out dependency.Seq[int]", "Filter, result 1, type argument 1: changed"},
		"field of an argument":    {"Cell", "Column", "row.Cell: removed"},
		"promoted JSON name":      {"after", "from", "Page.After: JSON name changed"},
		"alias as an argument":    {"uint8", "byte", ""},
		"renamed unexported type": {"row", "line", ""},
		"type of a dependency":    {"Socket", "File", ""},
	})
}

func TestTypeOutsideOfAPartialBaseline(t *testing.T) {
	const text = `
		package message
		type Status struct { Height int }
		type Other struct { Round int }

		package client
		import "message"
		func Status() message.Status {}`

	releases := t.TempDir()
	must(t, readPackages(t, text).write(filepath.Join(releases, "v1"), regexp.MustCompile("client")))

	checkVerdict(t, releases, readPackages(t, strings.ReplaceAll(text, "Round", "Step")), "")
	checkVerdict(t, releases, readPackages(t, strings.ReplaceAll(text, "Height", "Head")), "Status.Height: removed")
}

func TestMovedPackage(t *testing.T) {
	const text = hiddenPackages + "func Find(deep.Entry) *pool.State {}"
	releases := record(t, readPackagesAt(t, text, "node/deep")) // not internal, but not promised either

	for name, c := range map[string]change{
		"only moved": {},
		"new field":  {"Amount int", "Due int; Amount int", ""},
		"field":      {"Amount", "Tokens", "Entry.Amount: removed"},
		"signature":  {"height int", "height, round int", "(*Entry).Check: changed"},
		"JSON name":  {"amount", "tokens", "Entry.Amount: JSON name changed"},
	} {
		t.Run(name, func(t *testing.T) {
			moved := readPackagesAt(t, strings.ReplaceAll(text, c.old, c.new), "internal/protocol/deep")
			checkVerdict(t, releases, moved, c.message)
		})
	}
}

// An exception for the move of a type must not hide changes of its members.
func TestMovedType(t *testing.T) {
	releases := record(t, readPackages(t, "package ledger; type Rule struct { Text string }"))
	moved := readPackages(t, `package pool; type Rule struct{}; package ledger; import "pool"; type Rule = pool.Rule`)

	checkVerdict(t, releases, moved, "package ledger: Rule.Text: removed")
}
