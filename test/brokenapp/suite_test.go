// Package brokenapp_test measures whether posnet test finds the defects of the application in testdata/app.
package brokenapp_test

import (
	"bufio"
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const networkFile = "testdata/network.yaml"

var program = flag.String("program", "posnet", "the program whose verdicts are measured, such as that of a release")

func TestMain(m *testing.M) { programtest.Main(m) }

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// buildApp returns the path of the application.
func buildApp(t *testing.T) string {
	t.Helper()
	suitetest.DependOnSources(t)
	suitetest.DependOnSources(t, "test/brokenapp/testdata/app")

	app := filepath.Join(t.TempDir(), "app.exe")
	programtest.Program{Path: "go"}.MustRun(t, "test", "-c", "-vet=off", "-o", app, "./testdata/app")
	return app
}

// runAll runs all rows at once. They mostly wait, so the limit of t.Parallel would be too low.
func runAll[Row any](t *testing.T, rows map[string]Row, run func(*testing.T, Row)) {
	var wg sync.WaitGroup
	for name, row := range rows {
		wg.Go(func() { t.Run(name, func(t *testing.T) { run(t, row) }) })
	}
	wg.Wait()
}

// closeShop lets the application in a directory come to its end.
func closeShop(t *testing.T, dir string) {
	t.Helper()
	check(t, os.WriteFile(filepath.Join(dir, "closed"), nil, 0o600))
}

// testRun is one run of posnet test.
type testRun struct {
	spec      string // of the PosTest, without its network; empty: there are no files
	network   string // default: networkFile
	args, env []string
}

// expect requires an exit code, and a regular expression in the output.
func (r testRun) expect(t *testing.T, code int, want string) {
	t.Helper()

	network, err := filepath.Abs(cmp.Or(r.network, networkFile))
	check(t, err)

	args := []string{"test", "--dir", ".", "--command-timeout", "2m"}
	if r.spec != "" {
		args = append(args, "-f", network, "-f", "-")
	}
	cmd := programtest.Program{Path: *program, Dir: t.TempDir(), Env: r.env}.Command(t.Context(), append(args, r.args...)...)
	cmd.Stdin = strings.NewReader(
		"apiVersion: posnet.dev/v1alpha1\nkind: PosTest\nmetadata: {name: app}\nspec: {network: net, " + r.spec + "}")

	pipe, err := cmd.StdoutPipe()
	check(t, err)
	cmd.Stderr = cmd.Stdout
	check(t, cmd.Start())

	var output strings.Builder
	for lines := bufio.NewScanner(pipe); lines.Scan(); {
		output.WriteString(lines.Text() + "\n")
		if endOfSteps.MatchString(lines.Text()) {
			closeShop(t, cmd.Dir)
		}
	}
	_ = cmd.Wait() // the exit code is compared

	got := output.String()
	t.Log(strings.Join(resultLines.FindAllString(got, -1), "\n"))
	if cmd.ProcessState.ExitCode() != code || !regexp.MustCompile("(?m)"+want).MatchString(got) {
		t.Errorf("want exit code %d and %s, got %v:\n%s", code, want, cmd.ProcessState, got)
	}
}

var (
	endOfSteps  = regexp.MustCompile(`^  (waiting for the command|run 2)`)
	resultLines = regexp.MustCompile(`(?m)^(Passed|Failed|Error|cause):.*`)
)
