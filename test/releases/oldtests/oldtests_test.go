// Package oldtests_test runs a release's own tests of the clients and test helpers against this tree. They stand for the
// suites of users, which cannot be edited together with a client.
//
// It is a package of its own because it needs a time limit of its own.
package oldtests_test

import (
	"encoding/json"
	"flag"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var (
	version  = flag.String("release", releasetest.Latest().Version, "version of the release whose tests run")
	selected = flag.String("tests", ".", "selects tests of the release, as -run does")
)

// suites are the packages whose tests run. The last three drive the tests in JavaScript and Python.
var suites = []string{"client", "client/light", "posnettest", "test/clients", "test/javascript", "test/python"}

const (
	// pytestDriver is the test in test/python that runs pytestDir, and logs the report.
	pytestDriver = "TestPackage/suite"
	pytestDir    = "client/python/tests"

	// reportMargin ends the release's tests before this one times out, so that their stacks are reported.
	reportMargin = 30 * time.Second

	// probeTimeout ends an excluded test that hangs. Its result does not matter.
	probeTimeout = 2 * time.Minute
)

var pytestPassed = regexp.MustCompile(`\b\d+ passed\b.*`)

func TestRelease(t *testing.T) {
	suitetest.DependOnSources(t)
	root, err := suitetest.Root()
	check(t, err)
	needTools(t, root)

	source := releasetest.Source(t, commitOf(t, *version))
	tree := copyWithoutTests(t, root)
	copyTests(t, source, tree)

	excluded := readExclusions(t, *version)
	for _, e := range excluded {
		if err := e.validate(tree); err != nil {
			t.Fatalf("%s: %s: %v", exclusionsFile, e.Path, err)
		}
	}
	excluded.dropFiles(t, tree)

	for _, dir := range suites {
		t.Run(path.Base(dir), func(t *testing.T) {
			runSuite(t, filepath.Join(tree, dir), excluded.goTests(dir), excluded.pytestOptions())
		})
	}
}

func commitOf(t *testing.T, version string) string {
	for _, r := range slices.Backward(releasetest.All()) {
		if r.Version == version {
			return r.Commit
		}
	}

	t.Fatalf("no release has the version %q", version)
	return ""
}

func needTools(t *testing.T, root string) {
	if _, err := os.Stat(filepath.Join(root, nodeModules)); err != nil {
		suitetest.SkipMissing(t, `the npm packages of hack/page are missing: run "npm ci --prefix hack/page"`)
	}
	if out, err := exec.Command("bash", filepath.Join(root, "hack/python.sh"), "true").CombinedOutput(); err != nil {
		suitetest.SkipMissing(t, strings.TrimSpace(string(out)))
	}
}

// runSuite runs the tests of a package, except the excluded ones.
func runSuite(t *testing.T, dir string, excluded []string, pytestOptions string) {
	var timeout time.Duration
	if deadline, ok := t.Deadline(); ok {
		timeout = max(time.Until(deadline)-reportMargin, time.Second)
	}

	r := goTest(t, dir, pytestOptions, "-timeout="+timeout.String(), "-run="+*selected, "-skip="+exactPattern(excluded...))
	if r.err != nil {
		t.Fatalf("the tests of %s failed (%v). Fix the code, or see %s:\n%s", *version, r.err, exclusionsFile, r.failures())
	}
	r.checkNotEmpty(t)

	// The go command does not report what -skip has matched, and the names of subtests exist only while they run.
	for _, name := range excluded {
		probe := goTest(t, dir, pytestOptions, "-timeout="+probeTimeout.String(), "-run="+exactPattern(name))
		if _, hasBegun := probe.output[name]; !hasBegun {
			t.Errorf("%s: the package has no test %s", exclusionsFile, name)
		}
	}
}

// exactPattern returns a value for -run or -skip. These flags match each level of a name separately.
func exactPattern(names ...string) string {
	var patterns []string
	for _, name := range names {
		patterns = append(patterns, "^"+strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^")+"$")
	}
	return strings.Join(patterns, "|")
}

// report is the result of one "go test". The name "" stands for the package and its build.
type report struct {
	err             error
	output          map[string]string // of each test that has begun
	passed, skipped []string
}

func goTest(t *testing.T, dir, pytestOptions string, flags ...string) report {
	env := []string{
		suitetest.FullVariable + "=1",
		"CI=true", // a missing program fails the tests of a language instead of skipping them
		"PYTEST_ADDOPTS=" + pytestOptions + " " + os.Getenv("PYTEST_ADDOPTS"),
	}
	args := append([]string{"test", "-json", "-vet=off", "-count=1"}, flags...)
	result := programtest.Program{Path: "go", Dir: dir, Env: env}.Run(t.Context(), args...)

	r := report{err: result.Err, output: map[string]string{"": result.Stderr}}
	for line := range strings.Lines(result.Stdout) {
		var event struct{ Action, Test, Output string }
		check(t, json.Unmarshal([]byte(line), &event))

		r.output[event.Test] += event.Output
		switch {
		case event.Test == "":
		case event.Action == "pass":
			r.passed = append(r.passed, event.Test)
		case event.Action == "skip":
			r.skipped = append(r.skipped, event.Test)
		}
	}
	return r
}

// failures returns the output of the package, and that of each test which has failed or has not ended.
func (r report) failures() string {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(r.output)) {
		if !slices.Contains(r.passed, name) && !slices.Contains(r.skipped, name) {
			text.WriteString(r.output[name])
		}
	}
	return text.String()
}

// checkNotEmpty fails a run that has tested nothing. Both go test and pytest succeed if all tests are skipped.
func (r report) checkNotEmpty(t *testing.T) {
	// A test passes even if all its subtests are skipped, so only those without subtests count.
	passed := slices.DeleteFunc(slices.Clone(r.passed), r.hasSubtests)
	t.Logf("%d tests passed, skipped: %q", len(passed), r.skipped)
	if len(passed) == 0 {
		t.Errorf("no test of %s has run and passed", *version)
	}

	if output, hasRun := r.output[pytestDriver]; hasRun {
		summary := pytestPassed.FindString(output)
		t.Log("pytest:", summary)
		if summary == "" {
			t.Errorf("no test in %s has run and passed:\n%s", pytestDir, output)
		}
	}
}

func (r report) hasSubtests(name string) bool {
	for other := range r.output {
		if strings.HasPrefix(other, name+"/") {
			return true
		}
	}
	return false
}

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}
