package clients_test

import (
	"bufio"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// The names of the clients.
const (
	goClient   = "Go"
	javaScript = "JavaScript"
	python     = "Python"
	command    = "command"
)

// adapters start a program that uses each client.
var adapters = map[string]func(*testing.T) adapter{
	goClient: startGo, javaScript: startJavaScript, python: startPython, command: startCommand,
}

// adapter makes the calls of a request, and returns a result for each.
type adapter func(*testing.T, request) []result

// request describes a call of a client.
type request struct {
	// Op is open, transfer, mint, resolve, follow, next, first, print, block, history or record.
	// block reads block 1. history returns the oldest record in the whole history of Receiver.
	// record looks up ID. The text of its failure begins with the class and the reason of the error.
	// open replaces the client by one for Addresses, and reads from it.
	// next returns one more record of Receiver, from a loop that begins at height 1 and lasts as long as the client.
	// follow begins that loop earlier, at the default position of the client.
	// first returns the first item of a new loop over Topic. print shows a key, and the errors of its misuse.
	Op        string   `json:"op"`
	Addresses []string `json:"addresses,omitempty"`
	// Env, for open without Addresses, has the variables that select the default.
	Env map[string]string `json:"env,omitempty"`
	// TimeoutMillis, for open, limits each call of the new client.
	TimeoutMillis int64 `json:"timeoutMillis,omitempty"`

	Key      string          `json:"key,omitempty"` // the name of a dev account
	Receiver string          `json:"receiver,omitempty"`
	Amount   uint64          `json:"amount,omitempty"`
	NoWait   bool            `json:"noWait,omitempty"`
	Pending  json.RawMessage `json:"pending,omitempty"` // of an earlier result
	Data     string          `json:"data,omitempty"`
	ID       string          `json:"id,omitempty"`

	// From is the first height for first and history, if that is not 1.
	From uint64 `json:"from,omitempty"`

	// These are for first. Its loop begins at the bookmark, or else at From.
	Topic     string `json:"topic,omitempty"`
	Bookmark  string `json:"bookmark,omitempty"`
	Validator string `json:"validator,omitempty"`
	// EmptyBookmark makes it pass an empty string as the bookmark.
	EmptyBookmark bool `json:"emptyBookmark,omitempty"`
	// EndsAtHeight makes it return the first report of a height instead of an item.
	EndsAtHeight bool `json:"endsAtHeight,omitempty"`
	// AtNextBlock makes it begin after the newest block.
	AtNextBlock bool `json:"atNextBlock,omitempty"`

	// Secret is the private key for print, in hex.
	Secret string `json:"secret,omitempty"`
	// Nulls makes open, transfer and first pass null or None for each optional argument that they would omit.
	Nulls bool `json:"nulls,omitempty"`

	// Copies is the number of further equal calls, which run concurrently.
	Copies int `json:"copies"`
	// Calls are transfers that run concurrently, in place of the request itself. The results have their order.
	Calls []request `json:"calls,omitempty"`
	// CancelAfter, in one of Calls, cancels it in the callback for a pending record: 1 is its own, 2 the next of any call.
	CancelAfter int `json:"cancelAfter,omitempty"`
	// FrozenAt, in seconds since 1970, is the time of a fake clock during the call.
	FrozenAt *int64 `json:"frozenAt,omitempty"`
}

func (r request) timeout() time.Duration { return time.Duration(r.TimeoutMillis) * time.Millisecond }

// The states of a result.
const (
	opened    = "opened"
	pooled    = "pooled"
	committed = "committed"
	unknown   = "unknown"
	failed    = "failed" // without an effect: the outcome dropped, or an error
)

type result struct {
	State    string          `json:"state"`
	ID       string          `json:"id"`
	Height   uint64          `json:"height"`
	Index    uint32          `json:"index"`
	Bookmark string          `json:"bookmark"`
	Pending  json.RawMessage `json:"pending"`
	Text     string          `json:"text"` // all that a user can see of a failure, such as its causes and its stack
}

func startJavaScript(t *testing.T) adapter {
	suitetest.NeedProgram(t, "npm")
	if _, err := os.Stat("../../hack/page/node_modules/esbuild"); err != nil {
		suitetest.SkipMissing(t, `the npm packages of hack/page are missing: run "npm ci --prefix hack/page"`)
	}

	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("testdata")))
	check(t, os.WriteFile(filepath.Join(dir, "package.json"), []byte(`{"type":"module"}`), 0o600))

	run(t, exec.Command("node", "../../hack/page/pack.mjs", "1.2.3", dir))
	install := exec.Command("npm", "install", "--offline", "--no-audit", "./posnet-client-1.2.3.tgz")
	install.Dir = dir
	run(t, install)

	return startProgram(t, exec.Command("node", "--disable-warning=ExperimentalWarning", filepath.Join(dir, "adapter.js")))
}

func startPython(t *testing.T) adapter {
	if out, err := exec.Command("bash", "../../hack/python.sh", "true").CombinedOutput(); err != nil {
		suitetest.SkipMissing(t, strings.TrimSpace(string(out)))
	}

	// A client that takes a port for a host must not reach that host.
	trap := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(trap.Close)

	cmd := exec.Command("bash", "../../hack/python.sh", "python3", "-B", "testdata/adapter.py")
	cmd.Env = append(cmd.Environ(), "PYTHONPATH=../../client/python/src", "no_proxy=127.0.0.1,localhost,::1",
		"http_proxy="+trap.URL, "https_proxy="+trap.URL)
	return startProgram(t, cmd)
}

// startProgram returns the adapter of a program that reads requests and writes results, one JSON text per line.
func startProgram(t *testing.T, cmd *exec.Cmd) adapter {
	stdin, err := cmd.StdinPipe()
	check(t, err)
	stdout, err := cmd.StdoutPipe()
	check(t, err)
	cmd.Stderr = t.Output()

	check(t, cmd.Start())
	t.Cleanup(func() {
		stdin.Close()
		if err := cmd.Wait(); err != nil {
			t.Errorf("%s: %v", cmd, err)
		}
	})

	lines := bufio.NewReader(stdout)
	return func(t *testing.T, r request) (results []result) {
		check(t, json.NewEncoder(stdin).Encode(r))

		line, err := lines.ReadBytes('\n')
		check(t, err)
		check(t, json.Unmarshal(line, &results))

		return results
	}
}

func run(t *testing.T, cmd *exec.Cmd) {
	t.Helper()

	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}
