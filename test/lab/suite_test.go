// Package lab_test runs "posnet lab check" against nodes, the servers of examples/lab, and broken servers.
package lab_test

import (
	"bufio"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const (
	// patient is for checks in which no timeout should expire, however busy the host is.
	patient = "--timeout=1m"
	// spanSeconds is the span of the homework. A busy host can delay a record by three seconds without any effect.
	spanSeconds = "20"
	solution    = "../../examples/lab/solution.py"
	// slowReason is why a test is in the second tier.
	slowReason = "waits in real time"
)

func TestMain(m *testing.M) {
	flag.Parse()
	if err := flag.Set("test.parallel", "64"); err != nil { // the checks wait for blocks
		panic(err)
	}
	programtest.Main(m)
}

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()

	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}

// posnet returns the standard output, the standard error and the exit code of a command.
func posnet(t *testing.T, args ...string) (string, string, int) {
	t.Helper()
	return posnetIn(t, t.TempDir(), args...)
}

func posnetIn(t *testing.T, dir string, args ...string) (string, string, int) {
	t.Helper()

	r := programtest.Program{Dir: dir, Timeout: 5 * await.Timeout}.Run(t.Context(), args...)
	if r.ExitCode < 0 {
		t.Fatal(r)
	}
	return r.Stdout, r.Stderr, r.ExitCode
}

// expectUnmet runs a check, in which exactly one requirement is not met. With an empty name, all are met.
// It returns the output.
func expectUnmet(t *testing.T, want, url string, flags ...string) string {
	t.Helper()

	out, errs, code := posnet(t, append([]string{"lab", "check", url, "-o", "json"}, flags...)...)
	var result struct {
		Requirements []struct {
			Name, Result, Reason, Hint string
			Exchanges                  []struct{ Request, Response string }
		}
	}
	if err := json.Unmarshal([]byte(out), &result); err != nil {
		t.Fatalf("%v\n%s%s", err, out, errs)
	}

	var unmet []string
	for _, r := range result.Requirements {
		if r.Result == "met" {
			continue
		}
		t.Logf("%+v", r)

		if r.Result == "not met" || want == "" {
			unmet = append(unmet, r.Name)
		}
		if r.Reason == "" || r.Result == "not met" && (r.Hint == "" || len(r.Exchanges) == 0) {
			t.Errorf("%s lacks a reason, a hint or a request", r.Name)
		}
	}

	wantCode := 1
	if want == "" || want == "extra" {
		wantCode = 0
	}
	if strings.Join(unmet, " ") != want || code != wantCode {
		t.Errorf("not met: %q with exit code %d, want %q with %d", unmet, code, want, wantCode)
	}
	return out
}

var findPython = sync.OnceValues(func() ([]byte, error) {
	return exec.Command("bash", "../../hack/python.sh", "python3", "-c", "import sys; print(sys.executable)").Output()
})

func python(t *testing.T) string {
	t.Helper()

	suitetest.DependOnSources(t, "examples/lab", "test/lab") // Python reads them

	path, err := findPython()
	if err != nil {
		suitetest.SkipMissing(t, `the tools for Python are missing: run "bash hack/python.sh true" for details`)
	}
	return strings.TrimSpace(string(path))
}

func freePort(t *testing.T) string {
	ports, err := freeport.Allocate(1)
	must(t, err)
	t.Cleanup(ports.Release)

	_, port, _ := strings.Cut(ports.Address(0), ":")
	return port
}

// patch has pairs of an old text, which must occur once, and its replacement.
type patch []string

func (p patch) apply(t *testing.T, text string) string {
	t.Helper()

	for i := 0; i < len(p); i += 2 {
		if count := strings.Count(text, p[i]); count != 1 {
			t.Fatalf("%q occurs %d times: update the patch", p[i], count)
		}
		text = strings.Replace(text, p[i], p[i+1], 1)
	}
	return text
}

// starting limits the interpreters that start at the same time, which would delay the running checks.
var starting = make(chan struct{}, 2)

// startPython starts a changed file of examples/lab, and returns its URL.
func startPython(t *testing.T, name string, p patch, args ...string) string {
	t.Helper()

	// The server ends with its input, so also if this process is killed.
	const tether = "import os, threading\n" +
		"threading.Thread(target=lambda: (os.read(0, 1), os._exit(0)), daemon=True).start()\n"
	file := filepath.Join(t.TempDir(), name)
	must(t, os.WriteFile(file, []byte(tether+p.apply(t, read(t, "../../examples/lab/"+name))), 0o600))

	cmd := exec.CommandContext(t.Context(), python(t), file, "--port=0")
	cmd.Args = append(cmd.Args, args...)
	cmd.Stderr = t.Output()
	_, err := cmd.StdinPipe()
	must(t, err)
	stdout, err := cmd.StdoutPipe()
	must(t, err)

	starting <- struct{}{}
	defer func() { <-starting }()

	must(t, cmd.Start())
	t.Cleanup(func() { cmd.Wait() })

	line, err := bufio.NewReader(stdout).ReadString('\n')
	must(t, err)
	return strings.TrimSpace(strings.TrimPrefix(line, "listening on "))
}

// addRecords puts mints of another client into the pool.
func addRecords(t *testing.T, url string, count int) {
	t.Helper()

	const request = `{"op":"merge","args":{"pool":[{"sender":"00000000-0000-0000-0000-000000000000",` +
		`"receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":7}]}}`
	for range count {
		if out, errs, code := posnet(t, "call", "--fail", "--url", url, request); code != 0 {
			t.Fatal(out, errs)
		}
	}
}
