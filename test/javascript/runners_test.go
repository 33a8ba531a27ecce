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

	"github.com/posnet/posnet/internal/programtest"
)

// installProgram puts posnet into the PATH, for posnet-client/testing.
var installProgram = sync.OnceValue(func() error { return programtest.Install(project) })

var linkVitest = sync.OnceValue(func() error {
	return os.Symlink(filepath.Join(tools, "node_modules/vitest"), filepath.Join(project, "node_modules/vitest"))
})

func TestRunners(t *testing.T) {
	t.Parallel()

	vitest := filepath.Join(tools, "node_modules/.bin/vitest")
	for runner, test := range map[string]struct {
		command []string
		summary string
	}{
		"node:test": {[]string{"node", "--test", "--test-reporter=tap"}, `# pass 2\n# fail 1\n`},
		"vitest":    {[]string{vitest, "run", "--testTimeout=120000", "--hookTimeout=120000"}, `Tests +1 failed \| 2 passed`},
	} {
		t.Run(runner, func(t *testing.T) {
			t.Parallel()
			dir := newDirectory(t)
			check(t, installProgram())
			check(t, linkVitest())

			temp := t.TempDir()
			env := []string{"RUNNER=" + runner, "NO_COLOR=1", "TMPDIR=" + temp}
			output, _ := run(dir, env, append(test.command, "runner.test.js")...)
			for _, want := range []string{test.summary, "set spec.ledger.devAccounts", "lonely: node started"} {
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

// TestManual runs the JavaScript example of the manual.
func TestManual(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)
	check(t, installProgram())

	_, program, _ := strings.Cut(read(t, "../../docs/test-your-app.md"), "```js\n")
	program, _, _ = strings.Cut(program, "```")
	write(t, dir, "pay.test.js", program)

	if output := mustRun(t, dir, nil, "node", "--test", "--test-reporter=tap", "pay.test.js"); !strings.Contains(output, "# pass 1\n") {
		t.Errorf("no test has passed:\n%s", output)
	}
}

// TestManualUnderFaults runs the second example as the manual does.
func TestManualUnderFaults(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)
	check(t, installProgram())

	program, _, _ := strings.Cut(strings.Split(read(t, "../../docs/test-your-app.md"), "```js\n")[2], "```")
	write(t, dir, "pay.test.js", program)

	// The fault is shorter, so it waits for the first payment: Node can take long to start.
	shorter := strings.NewReplacer("for: 20s", "for: 2s", "height >= 5", "balance.dev1 > 1000000")
	write(t, dir, "test.yaml", shorter.Replace(read(t, "../../config/samples/tests/no-quorum.yaml")))

	output := mustRun(t, dir, nil, "posnet", "test", "-f", "test.yaml", "--", "node", "--test", "pay.test.js")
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
