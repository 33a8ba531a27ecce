package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"gotest.tools/gotestsum/testjson"
)

// newModule returns a job for a module with one test file.
func newModule(t *testing.T, source string) job {
	t.Helper()

	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":    {Data: []byte("module " + module + "example\n\ngo 1.27\n")},
		"a_test.go": {Data: []byte("package a\n\nimport \"testing\"\n\n" + source + "\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	return nestedModule(dir)
}

const passing = `func TestPass(t *testing.T) {}`

func TestEveryFailureFailsTheSuite(t *testing.T) {
	for name, c := range map[string]struct{ source, want string }{
		"failed test":   {`func TestA(t *testing.T) { t.Error("wrong sum") }`, "wrong sum"},
		"panic in init": {passing + "\n" + `func init() { panic("broken node") }`, "broken node"},
		"syntax error":  {`func TestA(t *testing.T) {`, "expected"},
	} {
		t.Run(name, func(t *testing.T) {
			again := newModule(t, passing) // the same package, like that of the race detector
			again.buildFlags = []string{"-tags=again"}

			var out strings.Builder
			stages := [][]job{{newModule(t, c.source)}, {again}}
			_, err := runSuite(t.Context(), &out, suite{stages: stages})

			if err == nil || !strings.Contains(out.String(), c.want) {
				t.Errorf("got %v, want an error and %q in:\n%s", err, c.want, &out)
			}
		})
	}
}

func TestJobThatCannotStartFailsTheSuite(t *testing.T) {
	jobs := []job{newModule(t, passing), nestedModule(filepath.Join(t.TempDir(), "absent"))}

	_, err := runSuite(t.Context(), &strings.Builder{}, suite{stages: [][]job{jobs}})
	if err == nil || !strings.Contains(err.Error(), "absent") {
		t.Errorf("got %v, want an error that names the directory", err)
	}
}

func TestFailedSetupFailsTheSuiteAfterTheOtherTests(t *testing.T) {
	blocked := newModule(t, passing)
	blocked.setup = []string{"false"}

	var out strings.Builder
	_, err := runSuite(t.Context(), &out, suite{stages: [][]job{{newModule(t, passing)}, {blocked}}})
	if err == nil || !strings.Contains(err.Error(), "did not run") || !strings.Contains(out.String(), "DONE 1 tests") {
		t.Errorf("got %v and:\n%s", err, &out)
	}
}

func TestSlowestIncludeParallelSubtests(t *testing.T) {
	elapsed := map[string]int{"TestQuick": 1, "TestSlow": 5, "TestSlow/a": 4, "TestMany": 0, "TestMany/a": 3, "TestMany/b": 4}

	var events strings.Builder
	for name, seconds := range elapsed {
		fmt.Fprintf(&events, `{"Action":"run","Package":"p","Test":%q}`+"\n", name)
		fmt.Fprintf(&events, `{"Action":"pass","Package":"p","Test":%q,"Elapsed":%d}`+"\n", name, seconds)
	}
	execution, err := testjson.ScanTestOutput(testjson.ScanConfig{Stdout: strings.NewReader(events.String())})
	check(t, err)

	var out strings.Builder
	printSlowest(&out, execution, 2)
	if want := "\n=== Slowest\n   7s p TestMany\n   5s p TestSlow\n"; out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}

func TestSuiteWithoutATestFails(t *testing.T) {
	j := newModule(t, `func TestA(t *testing.T) { t.Skip("later") }`)

	if _, err := runSuite(t.Context(), &strings.Builder{}, suite{stages: [][]job{{j}}}); err == nil {
		t.Error("the suite passed")
	}
}

func TestSummary(t *testing.T) {
	j := newModule(t, passing+`
func TestA(t *testing.T) { t.Log("started"); t.Skip("install a browser") }
func TestB(t *testing.T) { t.Skip("install a browser") }
func TestC(t *testing.T) { t.Skip("`+fullPrefix+`lessons") }
func TestD(t *testing.T) { t.Skip("`+fullPrefix+`crashes") }`)

	var out strings.Builder
	if _, err := runSuite(t.Context(), &out, suite{stages: [][]job{{j}}, omittedPackages: 7}); err != nil {
		t.Fatal(err)
	}

	want := `=== Skipped\ninstall a browser \(2 in example\)\n\nmake test-full .* 2 .* 7 .*\n\nDONE 5 tests, 4 skipped in \S+\n$`
	if !regexp.MustCompile(want).MatchString(out.String()) {
		t.Errorf("the output does not match %s:\n%s", want, &out)
	}
}

// A file in another module, or with another build tag, would lose its tests unnoticed.
func TestEveryFileWithTestsIsInACheck(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("both checks run on Linux")
	}

	t.Chdir(root)
	both, err := listTiers(t.Context())
	check(t, err)

	endToEnd := job{dir: ".", buildFlags: []string{"-tags=e2e"}, packages: []string{"./test/e2e"}}
	gitOps := nestedModule("test/gitops")
	jobs := slices.Concat(slices.Concat(both.firstSuite().stages, both.secondSuite(nil).stages, [][]job{{endToEnd, gitOps}})...)

	var compiled []string
	for _, j := range jobs {
		const format = `{{range .TestGoFiles}}{{$.Dir}}/{{.}}|{{end}}{{range .XTestGoFiles}}{{$.Dir}}/{{.}}|{{end}}`

		if !slices.Contains(j.buildFlags, "-race") {
			out := goOutput(t, j.dir, slices.Concat([]string{"list", "-find", "-f", format}, j.buildFlags, j.packages)...)
			compiled = append(compiled, strings.Split(strings.ReplaceAll(out, "\n", ""), "|")...)
		}
	}

	top, err := os.Getwd()
	check(t, err)
	testFunction := regexp.MustCompile(`(?m)^func (Test|Fuzz)\w*\(\w+ \*testing\.[TF]\)`)

	check(t, filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if slices.Contains([]string{".git", "node_modules", "testdata"}, entry.Name()) {
			return filepath.SkipDir
		}
		if !strings.HasSuffix(path, "_test.go") {
			return nil
		}

		source, err := os.ReadFile(path)
		if testFunction.Match(source) && !slices.Contains(compiled, filepath.Join(top, path)) {
			t.Errorf("%s has tests, but no job compiles it", path)
		}
		return err
	}))
}
