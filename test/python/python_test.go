// Package python_test tests the wheel of client/python, installed outside the checkout, against the real program.
package python_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/posnettest"
)

// printedLine matches a call of print with its output in a comment.
var printedLine = regexp.MustCompile(`print\(.*\)  # (.*\n)`)

func TestPackage(t *testing.T) {
	suitetest.DependOnSources(t)
	in := install(t)

	t.Run("files", func(t *testing.T) {
		for _, file := range []string{"posnet/py.typed", "posnet_client-" + release.Version + ".dist-info/licenses/LICENSE"} {
			_, err := os.Stat(filepath.Join(in.packages, file))
			check(t, err)
		}
	})

	t.Run("suite", func(t *testing.T) {
		t.Parallel()

		t.Log(in.pytest(t, nil, "--ignore", in.testFile(environmentTests), in.testFile(".")))
	})

	t.Run("libraries", in.testLibraries)
	t.Run("limits", in.testStatedLimits)
	t.Run("pruning", in.testPruning)
	t.Run("situations", in.testSituations)

	t.Run("examples", func(t *testing.T) {
		t.Parallel()

		pages := in.read(t, "docs/python-client.md") + in.read(t, "docs/test-in-python.md")
		blocks := manualtest.Parse(t, "the guide", pages).Blocks("python", "")

		network := posnettest.Start(t, posnettest.Program(in.program))
		for _, block := range blocks {
			in.runExample(t, block.Code, network.URLs[0])
		}
	})
}

// installation has the paths of the checkout, of the installed wheel, and of the posnet program.
type installation struct{ root, packages, program string }

func install(t *testing.T) installation {
	root, err := suitetest.Root()
	check(t, err)

	if out, err := exec.Command("bash", filepath.Join(root, "hack/python.sh"), "true").CombinedOutput(); err != nil {
		suitetest.SkipMissing(t, strings.TrimSpace(string(out)))
	}
	if _, err := exec.LookPath("pgrep"); err != nil {
		suitetest.SkipMissing(t, "pgrep is missing: on Debian, install procps")
	}

	dir := t.TempDir()
	in := installation{root: root, packages: t.TempDir()}
	in.program, err = programtest.Build(dir)
	check(t, err)

	programtest.Program{Path: "make"}.MustRun(t, "-C", root, "wheel", "WHEEL_DIR="+dir, "VERSION="+release.Version)
	wheel := filepath.Join(dir, "posnet_client-"+release.Version+"-py3-none-any.whl")
	in.python(t, nil, "-m", "pip", "install", "--no-index", "--no-deps", "--target", in.packages, wheel)

	return in
}

// runExample runs a test with pytest, or compares the output of a program with its comments.
func (in installation) runExample(t *testing.T, source, url string) {
	file := filepath.Join(t.TempDir(), "example.py")
	check(t, os.WriteFile(file, []byte(source), 0o600))

	if strings.Contains(source, "def test_") {
		in.python(t, nil, "-m", "pytest", file)
		return
	}

	var want strings.Builder
	for _, match := range printedLine.FindAllStringSubmatch(source, -1) {
		want.WriteString(match[1])
	}
	if got := in.python(t, []string{"POSNET_URL=" + url}, file); got != want.String() {
		t.Errorf("this program printed %q:\n%s", got, source)
	}
}

func (in installation) testFile(name string) string {
	return filepath.Join(in.root, "client/python/tests", name)
}

// pytest runs tests of the client with warnings as errors, and returns the report.
func (in installation) pytest(t *testing.T, env []string, args ...string) string {
	t.Helper()

	seed := fmt.Sprintf("%s=%d", suitetest.SeedVariable, suitetest.Seed(t))
	options := []string{"-m", "pytest", "-W", "error", "-p", "no:cacheprovider", "-p", "no:randomly", "--basetemp", t.TempDir()}

	return in.python(t, append(env, seed), append(options, args...)...)
}

// python runs the interpreter in an empty directory, and returns its output.
func (in installation) python(t *testing.T, env []string, args ...string) string {
	t.Helper()

	env = append(in.environment(), env...)
	args = append([]string{filepath.Join(in.root, "hack/python.sh"), "python3"}, args...)

	out, err := programtest.Program{Path: "bash", Dir: t.TempDir(), Env: env}.CombinedOutput(t.Context(), args...)
	check(t, err)
	return out
}

// environment selects the installed wheel and program.
func (in installation) environment() []string {
	path := filepath.Dir(in.program) + string(os.PathListSeparator) + os.Getenv("PATH")

	return []string{"PYTHONPATH=" + in.packages, "PYTHONDONTWRITEBYTECODE=1", "PATH=" + path}
}

func (in installation) read(t *testing.T, path string) string {
	text, err := os.ReadFile(filepath.Join(in.root, path))
	check(t, err)

	return string(text)
}

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}
