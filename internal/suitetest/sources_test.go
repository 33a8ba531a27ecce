package suitetest_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/posnet/posnet/internal/suitetest"
)

// The real go command runs a test that reads a source only through another program.
func TestChangedSourceEndsTheCachedResult(t *testing.T) {
	suitetest.DependOnSources(t)

	kit, err := os.ReadFile("sources.go")
	if err != nil {
		t.Fatal(err)
	}

	const test = `package a

import ("os/exec"; "testing"; "github.com/posnet/posnet/suitetest")

func TestProgram(t *testing.T) {
	suitetest.DependOnSources(t)
	if err := exec.Command("go", "build", "../program").Run(); err != nil { t.Error("the program is broken") }
}`
	dir := t.TempDir()
	err = os.CopyFS(dir, fstest.MapFS{
		"go.mod":               {Data: []byte("module github.com/posnet/posnet\n\ngo 1.26\n")},
		"suitetest/sources.go": {Data: kit},
		"a/a_test.go":          {Data: []byte(test)},
		"program/program.go":   {Data: []byte("package program\n")},
	})
	if err != nil {
		t.Fatal(err)
	}

	expect := func(want string) {
		t.Helper()

		cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "./a")
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "GOFLAGS=-trimpath") // without a -count of the caller
		if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), want) {
			t.Fatalf("want %q in:\n%s", want, out)
		}
	}
	expect("ok")
	expect("(cached)")

	if err := os.WriteFile(filepath.Join(dir, "program", "program.go"), []byte("package program\nfunc {"), 0o600); err != nil {
		t.Fatal(err)
	}
	expect("the program is broken")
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
		forEachCall(t, path, func(caller, callee string, args []ast.Expr) {
			switch callee {
			case "exec.Command", "exec.CommandContext":
				if !slices.ContainsFunc(args, func(e ast.Expr) bool { return types.ExprString(e) == "os.Args[0]" }) {
					starts[dir] = path
				}
			case "suitetest.DependOnSources", "suitetest.StatSources", "processes.Build":
				depends[dir] = depends[dir] || caller != "TestMain"
			}
		})
	}

	if starts["docs"] == "" {
		t.Error("the scan missed the tests of docs, which start programs")
	}
	for _, dir := range slices.Sorted(maps.Keys(starts)) {
		if !depends[dir] {
			t.Errorf("%s starts a program: call suitetest.DependOnSources in its tests, outside of TestMain", starts[dir])
		}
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

// forEachCall calls visit for each call in a file. The caller is empty outside of a function declaration.
func forEachCall(t *testing.T, path string, visit func(caller, callee string, args []ast.Expr)) {
	t.Helper()

	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}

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
