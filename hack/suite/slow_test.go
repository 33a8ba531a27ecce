package main

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const slowTests = `package slow

import (
	"flag"
	"testing"

	_ "` + secondTierImport + `"
)

var _ = flag.Bool("update", false, "")

func TestPass(t *testing.T) {
	t.Run("sample", func(*testing.T) {})
	t.Run("samples", func(t *testing.T) { t.Error("planted defect") })
}
`

// enterSlowProject changes to a module with a quick package that passes, and a slow one that fails.
func enterSlowProject(t *testing.T) tiers {
	dir := t.TempDir()
	for _, kit := range []string{"internal/testkits/suitetest", "internal/testkits/secondtier"} {
		check(t, os.CopyFS(filepath.Join(dir, kit), os.DirFS(filepath.Join(root, kit))))
	}

	t.Chdir(dir)
	t.Setenv(fullVariable, "")
	writeFile(t, "go.mod", "module "+strings.TrimSuffix(module, "/")+"\n\ngo 1.27\n")
	writeFile(t, "quick/a_test.go", "package quick\n\nimport \"testing\"\n\n"+passing)
	writeFile(t, "slow/a_test.go", slowTests)

	packages, err := listTested(t.Context(), []string{"./quick", "./slow"})
	check(t, err)
	return sortIntoTiers(packages)
}

func TestSlowPackageRunsOnlyOnRequest(t *testing.T) {
	enterSlowProject(t)

	_, advice, _ := strings.Cut(goOutput(t, ".", "test", "-v", "-timeout", "45m", "./slow"), "run it with: ")
	advice, _, _ = strings.Cut(advice, "\n")

	// The first command differs from the one above only by its environment, so it would reuse a cached skip.
	for _, command := range []string{advice + " -v", "go test ./slow -run Pass", "go test ./slow -update"} {
		out, err := job{}.command(t.Context(), "sh", "-c", command).CombinedOutput()
		if err == nil || !strings.Contains(string(out), "planted defect") {
			t.Errorf("%s does not run the test: %v\n%s", command, err, out)
		}
	}

	if out := goOutput(t, ".", "test", "./slow"); !strings.Contains(out, "[no tests to run]") {
		t.Errorf("a skipped package looks as if it had passed: %s", out)
	}
}

func TestNoCheckPassesBySkippingAPackage(t *testing.T) {
	both := enterSlowProject(t)

	_, err := runSuite(t.Context(), t.Output(), both.firstSuite())
	check(t, err)

	if _, err := runSuite(t.Context(), t.Output(), both.secondSuite(nil)); !errors.Is(err, errTestsFailed) {
		t.Errorf("the second tier gives %v, want the failure of its test", err)
	}

	all := mainModule(slices.Concat(both.first, both.second)...)
	if _, err := runSuite(t.Context(), t.Output(), suite{stages: [][]job{{all}}}); !errors.Is(err, errPackageSkipped) {
		t.Errorf("a job without %s gives %v", fullVariable, err)
	}

	writeFile(t, "Makefile", "part:\n\tgo test -v ./slow\n")
	if err := runLong(t.Context(), &strings.Builder{}, []longPart{{name: "slow", args: "part"}}, "7"); err == nil {
		t.Error("a long part has passed without a test")
	}
}

func TestSampleRunsExactlyItsTests(t *testing.T) {
	both := enterSlowProject(t)

	for name, passes := range map[string]bool{"TestPass/sample": true, "TestPass/samples": false, "TestPass/renamed": false} {
		both.samples = map[string][]string{"slow": {"TestPass/sample", name}}

		if _, err := runSuite(t.Context(), t.Output(), both.secondSuite(nil)); (err == nil) != passes {
			t.Errorf("with %s, the suite gives %v", name, err)
		}
	}
}
