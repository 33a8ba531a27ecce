package javascript_test

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/programtest"
)

// installProgram puts posnet into the PATH, for posnet-client/testing.
var installProgram = sync.OnceValue(func() error { return programtest.Install(project) })

var linkVitest = sync.OnceValue(func() error {
	return os.Symlink(filepath.Join(tools, "node_modules/vitest"), filepath.Join(project, "node_modules/vitest"))
})

// runner is a test runner for JavaScript.
type runner struct {
	command           func(args ...string) []string
	imports, requires string // the first line of a test file that uses import, or require
	requireExtension  string
	fakeTimers        string // a statement
	passed            string // a pattern for the summary, with %d for the number of tests
}

var (
	nodeTest = runner{
		command: func(args ...string) []string {
			return append([]string{"node", "--test", "--test-reporter=tap"}, args...)
		},
		imports:          `import { mock, test } from "node:test";`,
		requires:         `const { mock, test } = require("node:test");`,
		requireExtension: "cjs",
		fakeTimers:       "mock.timers.enable();",
		passed:           `# pass %d\n`,
	}
	vitest = runner{
		command: func(args ...string) []string {
			return append([]string{tool("vitest"), "run", "--testTimeout=120000", "--hookTimeout=120000"}, args...)
		},
		imports:          `import { test, vi } from "vitest";`,
		requires:         `import { test, vi } from "vitest";`,
		requireExtension: "js",
		fakeTimers:       `vi.useFakeTimers({ now: new Date("2100-01-01") });`,
		passed:           `Tests .*\b%d passed`,
	}
	jest = runner{
		command: func(args ...string) []string {
			return append([]string{tool("jest"), "--runInBand", "--testTimeout=120000", "--cacheDirectory=.cache"}, args...)
		},
		imports:          `import { jest } from "@jest/globals";`,
		requireExtension: "cjs",
		fakeTimers:       "jest.useFakeTimers();",
		passed:           `Tests: .*\b%d passed`,
	}
)

func (r runner) expectPassed(t *testing.T, output string, count int) {
	t.Helper()

	if !regexp.MustCompile(fmt.Sprintf(r.passed, count)).MatchString(output) {
		t.Fatalf("want %d tests to pass:\n%s", count, output)
	}
}

// newRunnerDirectory is like newDirectory, for tests that need a runner and the posnet program.
func newRunnerDirectory(t *testing.T) string {
	t.Helper()

	dir := newDirectory(t)
	check(t, installProgram())
	check(t, linkVitest())
	write(t, dir, "package.json", `{"type":"module"}`) // otherwise Jest finds the files of other tests

	return dir
}

func TestRunners(t *testing.T) {
	t.Parallel()

	for name, r := range map[string]runner{"node:test": nodeTest, "vitest": vitest} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir, temp := newRunnerDirectory(t), t.TempDir()

			output, _ := run(dir, []string{"RUNNER=" + name, "TMPDIR=" + temp}, r.command("runner.test.js")...)
			r.expectPassed(t, output, 2)
			for _, want := range []string{"set spec.ledger.devAccounts", "lonely: node started"} {
				if !regexp.MustCompile(want).MatchString(output) {
					t.Fatalf("the output lacks %q:\n%s", want, output)
				}
			}

			if strings.Contains(output, "alice: node started") {
				t.Errorf("a test that passes prints its logs:\n%s", output)
			}
			if left, _ := filepath.Glob(filepath.Join(temp, "posnet-*")); len(left) > 0 {
				t.Errorf("left over: %v", left)
			}
			if conn, err := net.Dial("tcp", strings.Split(read(t, dir, "url.txt"), "/")[2]); err == nil {
				conn.Close()
				t.Error("the network of the failed test still runs")
			}
		})
	}
}

// guideExample returns the program that the guide tells the reader to save under a name.
func guideExample(t *testing.T, name string) string {
	t.Helper()

	pages := read(t, "../../docs/test-in-javascript.md") + read(t, "../../docs/test-your-app.md")
	isNamed := func(b manualtest.Block) bool { return b.Language == "js" && b.File() == name }

	return manualtest.Parse(t, "the guide", pages).Select("file "+name, isNamed)[0].Code
}

func TestManualSharedNetwork(t *testing.T) {
	t.Parallel()
	dir := newRunnerDirectory(t)

	for _, name := range []string{"shared.test.mjs", "both.test.mjs"} {
		write(t, dir, name, guideExample(t, name))
		nodeTest.expectPassed(t, mustRun(t, dir, nil, nodeTest.command(name)...), 2)
	}

	for name, r := range map[string]runner{"vitest.test.js": vitest, "jest.test.cjs": jest} {
		write(t, dir, "guide-"+name, guideExample(t, name))
		r.expectPassed(t, mustRun(t, dir, nil, r.command("guide-"+name)...), 2)
	}
}

func TestManualDeadline(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)
	check(t, installProgram())

	write(t, dir, "deadline.test.mjs", guideExample(t, "deadline.test.mjs"))
	nodeTest.expectPassed(t, mustRun(t, dir, nil, nodeTest.command("deadline.test.mjs")...), 1)
}

func TestManualExactReward(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)
	check(t, installProgram())

	write(t, dir, "reward.test.js", guideExample(t, "reward.test.mjs"))
	nodeTest.expectPassed(t, mustRun(t, dir, nil, nodeTest.command("reward.test.js")...), 1)
}

// TestManual runs the JavaScript example of the manual.
func TestManual(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)
	check(t, installProgram())

	write(t, dir, "pay.test.js", guideExample(t, "shop.test.mjs"))

	if output := mustRun(t, dir, nil, "node", "--test", "--test-reporter=tap", "pay.test.js"); !strings.Contains(output, "# pass 1\n") {
		t.Errorf("no test has passed:\n%s", output)
	}
}

// TestManualEvents runs the program of the manual that follows events, and compares its output.
func TestManualEvents(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)
	check(t, installProgram())

	page := manualtest.Read(t, "../../docs/build.md")
	write(t, dir, "events.mjs", page.First("js", "").Code)
	want := page.First("console", "$ node events.mjs\n").Transcript()[0].Shown

	if got := mustRun(t, dir, nil, "node", "events.mjs"); want == "" || got != want {
		t.Errorf("the program prints %q, but the page shows %q", got, want)
	}
}

// TestManualUnderFaults runs the examples with attach as the manual does.
func TestManualUnderFaults(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)
	check(t, installProgram())

	write(t, dir, "pay.test.js", guideExample(t, "payments.test.mjs"))
	write(t, dir, "both.test.js", guideExample(t, "both.test.mjs"))

	// The fault is shorter, so it waits for the first payment: Node can take long to start.
	shorter := strings.NewReplacer("for: 20s", "for: 2s", "height >= 5", "balance.dev1 > 1000000")
	write(t, dir, "test.yaml", shorter.Replace(read(t, "../../config/samples/tests/no-quorum.yaml")))

	output := mustRun(t, dir, nil, "posnet", "test", "-f", "test.yaml", "--", "node", "--test", "pay.test.js", "both.test.js")
	if !strings.Contains(output, `met the faults of "no quorum"`) {
		t.Errorf("the output is\n%s", output)
	}
}

// BenchmarkStartNetwork measures the time until a network of four validators is ready and has responded.
func BenchmarkStartNetwork(b *testing.B) {
	if message := missingTool(); message != "" {
		b.Skip(message)
	}
	if err := cmp.Or(install(), installProgram()); err != nil {
		b.Fatal(err)
	}

	output, err := run(project, nil, "node", "--input-type=module", "--eval", fmt.Sprintf(`
		import { startNetwork } from "posnet-client/testing";
		let total = 0;
		for (let i = 0; i < %d; i++) {
			const start = performance.now();
			const network = await startNetwork();
			await network.client.balance("dev0");
			total += performance.now() - start;
			await network.close();
		}
		console.log(total);`, b.N))
	if err != nil {
		b.Fatal(err)
	}

	milliseconds, err := strconv.ParseFloat(strings.TrimSpace(output), 64)
	if err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(milliseconds*1e6/float64(b.N), "ns/op")
}
