package suitetest_test

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// newProject writes a module with the test kits, a posnet program and some tests. It returns the directory, and a
// function that runs the tests with the real go command and checks its output. The directory is a symbolic link, as that
// of a clone can be.
func newProject(t *testing.T, tests string) (dir string, expect func(pattern string)) {
	t.Helper()
	suitetest.DependOnSources(t, "internal/testkits/suitetest")

	const header = `package a

import ("os/exec"; "testing")
import "github.com/posnet/posnet/internal/testkits/programtest"
import "github.com/posnet/posnet/internal/testkits/suitetest"

var _, _, _ = exec.Command, programtest.Main, suitetest.Root

func check(t *testing.T, err error) { if err != nil { t.Fatal("the program is broken: ", err) } }
`
	files := fstest.MapFS{
		"go.mod":                  {Data: []byte("module github.com/posnet/posnet\n\ngo 1.27\n")},
		"a/a_test.go":             {Data: []byte(header + tests)},
		"docs/page.md":            {},
		"cmd/posnet/main.go":      {Data: []byte("package main\nimport _ \"github.com/posnet/posnet/cmd/posnet/lib\"\nfunc main() {}\n")},
		"cmd/posnet/lib/lib.go":   {Data: []byte("package lib\nimport _ \"embed\"\n//go:embed web/page\nvar page string\n")},
		"cmd/posnet/lib/web/page": {},
	}
	for _, name := range []string{"suitetest/sources.go", "suitetest/tier.go", "programtest/build.go"} {
		data, err := os.ReadFile("../" + name)
		if err != nil {
			t.Fatal(err)
		}
		files["internal/testkits/"+name] = &fstest.MapFile{Data: data}
	}

	target := t.TempDir()
	dir = filepath.Join(t.TempDir(), "link")
	if err := errors.Join(os.CopyFS(target, files), os.Symlink(target, dir)); err != nil {
		t.Fatal(err)
	}

	return dir, func(pattern string) {
		t.Helper()

		cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "./a")
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "CI=", "GOFLAGS="+countFlag.ReplaceAllString(os.Getenv("GOFLAGS"), ""))
		if out, _ := cmd.CombinedOutput(); !regexp.MustCompile(pattern).Match(out) {
			t.Fatalf("want %s in:\n%s", pattern, out)
		}
	}
}

// countFlag turns the test cache off. The other flags of the caller stay, so that nothing is compiled again.
var countFlag = regexp.MustCompile(`-count=\d+`)

const passedWithoutCache = `ok\s+\S+\s+[0-9.]+s`

func TestChangedSourceEndsTheCachedResult(t *testing.T) {
	const cached = `\(cached\)`
	const goRun = `func Test(t *testing.T) { %s; check(t, exec.Command("go", "run", "../cmd/posnet").Run()) }`

	for name, c := range map[string]struct{ tests, afterOtherEdit string }{
		"repository": {fmt.Sprintf(goRun, `suitetest.DependOnSources(t)`), passedWithoutCache},
		"directory":  {fmt.Sprintf(goRun, `suitetest.DependOnSources(t, "cmd")`), cached},
		"program":    {fmt.Sprintf(goRun, `check(t, suitetest.DependOnProgram("../cmd/posnet"))`), cached},

		// A test that gets the program from programtest needs no call of its own.
		"Main": {`func TestMain(m *testing.M) { programtest.Main(m) }
			func Test(t *testing.T) { check(t, exec.Command("posnet").Run()) }`, cached},
		"Install": {`func Test(t *testing.T) {
			check(t, programtest.Install(t.TempDir())); check(t, exec.Command("posnet").Run()) }`, cached},
		"Build": {`func Test(t *testing.T) {
			path, err := programtest.Build(t.TempDir()); check(t, err); check(t, exec.Command(path).Run()) }`, cached},
	} {
		t.Run(name, func(t *testing.T) {
			dir, expect := newProject(t, c.tests)
			write := func(name, text string) {
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			expect(passedWithoutCache)
			expect(cached)

			write("docs/page.md", "text")
			expect(c.afterOtherEdit)

			write("cmd/posnet/lib/web/page", "text")
			expect(passedWithoutCache)

			write("cmd/posnet/lib/new.go", "package lib\n")
			expect(passedWithoutCache)

			write("cmd/posnet/lib/new.go", "package lib\nfunc init() { panic(1) }\n")
			expect("the program is broken")
		})
	}
}

func TestDependencyOnAMissingDirectoryFails(t *testing.T) {
	_, expect := newProject(t, `func Test(t *testing.T) { suitetest.DependOnSources(t, "renamed") }`)
	expect(`(?s)FAIL: Test.*renamed`)
}

func TestSkipForAMissingProgramIsNotCached(t *testing.T) {
	_, expect := newProject(t, `func Test(t *testing.T) { suitetest.SkipMissing(t, "install it") }`)
	expect(passedWithoutCache)
	expect(passedWithoutCache)
}

// Any program that a test starts may read sources, unless it is the test binary itself.
func TestPackagesThatStartProgramsDependOnSources(t *testing.T) {
	root, err := suitetest.Root()
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(root)

	starts := map[string]string{} // by directory: a file that starts a program
	depends := map[string]bool{}
	for _, path := range testedFiles(t) {
		dir := filepath.Dir(path)
		file := parseFile(t, path)
		if slices.ContainsFunc(file.Imports, func(i *ast.ImportSpec) bool { return strings.HasSuffix(i.Path.Value, `/programtest"`) }) {
			starts[dir] = path
		}

		forEachCall(file, func(caller, callee string, args []ast.Expr) {
			switch callee {
			case "exec.Command", "exec.CommandContext":
				if !slices.ContainsFunc(args, func(e ast.Expr) bool { return types.ExprString(e) == "os.Args[0]" }) {
					starts[dir] = path
				}
			case "suitetest.DependOnSources", "suitetest.DependOnProgram", "processes.Build", "programtest.Build", "programtest.Install":
				depends[dir] = depends[dir] || caller != "TestMain"
			case "programtest.Main":
				depends[dir] = true
			}
		})
	}

	for _, dir := range []string{"test/install", "examples/notary"} { // with os/exec, and with programtest
		if starts[filepath.FromSlash(dir)] == "" {
			t.Errorf("the scan missed the tests of %s, which start programs", dir)
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(starts)) {
		if !depends[dir] {
			t.Errorf("%s starts a program: call suitetest.DependOnSources in its tests, outside of TestMain", starts[dir])
		}
	}
}

func TestPosnetIsBuiltAndRunWithProgramtest(t *testing.T) {
	root, err := suitetest.Root()
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(root)

	// The position of the program's name among the arguments.
	positions := map[string]int{"exec.Command": 0, "exec.CommandContext": 1, "processes.Build": 1}
	isSource := func(e ast.Expr) bool { return strings.HasSuffix(types.ExprString(e), `cmd/posnet"`) }

	for _, path := range testedFiles(t) {
		if !strings.HasSuffix(path, "_test.go") { // a tool in hack
			continue
		}

		forEachCall(parseFile(t, path), func(_, callee string, args []ast.Expr) {
			i, runsProgram := positions[callee]
			if runsProgram && (types.ExprString(args[i]) == `"posnet"` || slices.ContainsFunc(args, isSource)) {
				t.Errorf("%s builds or runs posnet with %s: use internal/testkits/programtest", path, callee)
			}
		})
	}
}

// testedFiles returns the test files of the module whose results can be cached. In hack, where the tested code
// starts the tools, it also returns the other files of their packages.
func testedFiles(t *testing.T) []string {
	t.Helper()

	var files []string
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() || path == "." {
			return err
		}

		_, notModule := os.Stat(filepath.Join(path, "go.mod"))
		isUncached := notModule == nil || filepath.ToSlash(path) == "test/e2e" // both run with -count=1
		if isUncached || slices.Contains([]string{".git", "node_modules", "testdata"}, entry.Name()) {
			return filepath.SkipDir
		}

		found, err := filepath.Glob(filepath.Join(path, "*_test.go"))
		if len(found) > 0 && strings.HasPrefix(filepath.ToSlash(path), "hack/") {
			found, err = filepath.Glob(filepath.Join(path, "*.go"))
		}
		files = append(files, found...)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func parseFile(t *testing.T, path string) *ast.File {
	t.Helper()

	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// forEachCall calls visit for each call in a file. The caller is empty outside of a function declaration.
func forEachCall(file *ast.File, visit func(caller, callee string, args []ast.Expr)) {
	for _, declaration := range file.Decls {
		caller := ""
		if function, ok := declaration.(*ast.FuncDecl); ok {
			caller = function.Name.Name
		}

		for node := range ast.Preorder(declaration) {
			if call, ok := node.(*ast.CallExpr); ok {
				visit(caller, types.ExprString(call.Fun), call.Args)
			}
		}
	}
}
