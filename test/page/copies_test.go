package page_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// apiPrefix is the path under which the tests of this file serve the node. A shell would split it.
const apiPrefix = "/r&d/"

var websocketOnly = []string{"subscribe", "unsubscribe", "join", "leave"}

// apiView is the API view of a node behind a proxy, which records the requests of forms and copies.
type apiView struct {
	*tab
	op       string // of the open form
	received chan string
}

func openAPIView(t *testing.T) *apiView {
	t.Helper()

	for _, program := range []string{"sh", "curl", "node", "go"} {
		suitetest.NeedProgram(t, program)
	}
	v := &apiView{tab: newTab(t), received: make(chan string, 100)}

	design, err := topologytest.Sample("dev")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Validators = design.Spec.Validators[:1]
	x := newProxy(t, inprocess.Start(t, design, 0).Nodes[0].Addresses().API)

	x.setFailures(func(request string) bool {
		op, _, _ := strings.Cut(request, " ")
		isOfLiveView := request == `subscribe {"topics":["winners","pool"]}`
		if slices.Contains(websocketOnly, op) && !isOfLiveView {
			v.received <- request
		}
		return false
	})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.URL.Path, apiPrefix) {
			http.NotFound(w, r)
			return
		}

		// While its files or its websocket are late, the page itself posts to /status.
		if r.Method == http.MethodPost && r.URL.Path == apiPrefix {
			body, _ := io.ReadAll(r.Body) // the test compares it
			r.Body = io.NopCloser(bytes.NewReader(body))
			v.received <- string(body)
		}
		x.serve(w, r)
	}))
	t.Cleanup(server.Close)

	v.open(server.URL + apiPrefix + "#/api")
	v.awaitText("unsubscribe")

	// All windows of the browser share the real clipboard.
	v.must(`navigator.clipboard.writeText = async (text) => { window.copied = text; };`, nil)

	return v
}

// openForm closes the open form, and opens that of an operation with its example.
func (v *apiView) openForm(op string) {
	v.t.Helper()

	v.op = op
	v.must(findElement+fmt.Sprintf(`
		const all = [...document.querySelectorAll(".operation")];
		for (const operation of all) operation.open = false;
		await find(document, ".operation form", false);

		const operation = all.find((e) => e.querySelector("code").textContent === %q);
		await find(Object.assign(operation, { open: true }), "form");`, op), nil)
}

// send clicks Send, and returns the request that the node received and the response that the view shows.
func (v *apiView) send() (request, response string) {
	v.t.Helper()

	v.singleClick(v.locate("Send"))
	v.must(findElement+`return (await find(document, ".operation pre")).textContent;`, &response)

	return v.takeRequest("Send"), response
}

func (v *apiView) takeRequest(sender string) string {
	v.t.Helper()

	if n := len(v.received); n != 1 {
		v.t.Errorf("%s, %s: the node received %d requests, want 1", v.op, sender, n)
		return ""
	}
	return <-v.received
}

// copy clicks a button, and returns the text that it copied, if any.
func (v *apiView) copy(label string) (text string) {
	v.t.Helper()

	v.must(`window.copied = "";`, nil)
	v.singleClick(v.locate(label))
	v.must(`return window.copied;`, &text)

	return text
}

// place is where a copy runs. run returns what the copy printed, and whether it reported a failure.
type place struct {
	name, language string
	run            func(v *apiView, program string) (output string, failed bool)
}

var (
	inShell = place{"sh", "curl", func(v *apiView, program string) (string, bool) {
		return v.runFile("copy.sh", program, "sh")
	}}
	inGo = place{"go run", "Go", func(v *apiView, program string) (string, bool) {
		return v.runFile("main.go", program, "go", "run")
	}}
	inNode = place{"Node", "JavaScript", func(v *apiView, program string) (string, bool) {
		if v.needsWebsocket() {
			return v.runFile("copy.js", program, "node")
		}
		return v.runFile("copy.js", program, "node")
	}}
	inConsole = place{"the console", "JavaScript", (*apiView).runInConsole}
)

func (v *apiView) needsWebsocket() bool { return slices.Contains(websocketOnly, v.op) }

// runFile saves a program in an empty directory, and runs it. It stops one with a websocket after its first line.
func (v *apiView) runFile(name, program string, command ...string) (output string, failed bool) {
	v.t.Helper()

	dir := v.t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(program), 0o644); err != nil {
		v.t.Fatal(err)
	}

	var stderr strings.Builder
	process := exec.CommandContext(v.t.Context(), command[0], append(command[1:], name)...)
	process.Dir, process.Stderr = dir, &stderr
	stdout, err := process.StdoutPipe()
	if err == nil {
		err = process.Start()
	}
	if err != nil {
		v.t.Fatal(err)
	}

	lines := bufio.NewReader(stdout)
	line, _ := lines.ReadString('\n') // a program that fails may print nothing
	if v.needsWebsocket() && line != "" {
		_ = process.Process.Kill()
		_ = process.Wait()
		return line, false
	}

	_, _ = io.Copy(io.Discard, lines)
	err = process.Wait()
	return line + stderr.String(), err != nil
}

func (v *apiView) runInConsole(program string) (output string, failed bool) {
	v.t.Helper()

	v.must(`window.printed = ""; console.log = (text) => { window.printed ||= text; };`, nil)
	v.problems = nil

	var result struct{ ExceptionDetails json.RawMessage }
	v.call("Runtime.evaluate", map[string]any{"expression": program, "replMode": true}, &result)
	if result.ExceptionDetails != nil {
		return string(result.ExceptionDetails), true
	}

	await.NoError(v.t, "the copy prints or throws", func() error {
		v.must(`return window.printed;`, &output)
		for _, problem := range v.problems {
			var thrown struct {
				ExceptionDetails struct{ Exception struct{ Description string } }
			}
			if json.Unmarshal([]byte(problem), &thrown) == nil && thrown.ExceptionDetails.Exception.Description != "" {
				output, failed = thrown.ExceptionDetails.Exception.Description, true
			}
		}
		if output == "" {
			return errors.New("it has done neither")
		}
		return nil
	})
	return output, failed
}

// checkCopies sends the open form, and runs its copies. Each must send the same request, and report the same status.
func (v *apiView) checkCopies(places ...place) (request string, status int) {
	v.t.Helper()

	request, response := v.send()
	if _, err := fmt.Sscanf(response, "{\n \"status\": %d", &status); err != nil {
		v.t.Errorf("%s: the view shows no status: %.200s", v.op, response)
	}

	for _, p := range places {
		if v.needsWebsocket() && p.language != "JavaScript" {
			continue
		}

		program := v.copy("Copy as " + p.language)
		output, failed := p.run(v, program)
		if failed != (status >= 300) || !strings.Contains(output, fmt.Sprintf(`"status":%d`, status)) {
			v.t.Errorf("%s in %s: failed is %v, want status %d; it printed %.400s\n%s", v.op, p.name, failed, status, output, program)
		}
		if got := v.takeRequest(p.name); got != request {
			v.t.Errorf("%s in %s: the node received %s, but from Send %s", v.op, p.name, got, request)
		}
	}

	return request, status
}

func (v *apiView) checkNothingIsCopied(languages ...string) {
	v.t.Helper()

	for _, language := range languages {
		if text := v.copy("Copy as " + language); text != "" {
			v.t.Errorf("%s: an invalid form was copied as %s", v.op, text)
		}
	}
}

func TestCopiesOfExamplesRun(t *testing.T) {
	t.Parallel()
	v := openAPIView(t)

	var operations []string
	v.must(`return [...document.querySelectorAll(".operation summary code")].map((e) => e.textContent);`, &operations)

	for _, op := range operations {
		v.openForm(op)

		var isComplete bool
		v.must(`return document.querySelector(".operation form").checkValidity();`, &isComplete)
		if isComplete {
			v.checkCopies(inShell, inNode, inConsole) // linking Go takes longer than all of these
		} else {
			v.checkNothingIsCopied("JavaScript")
		}
	}
}

func TestCopiesFollowEdits(t *testing.T) {
	t.Parallel()
	v := openAPIView(t)

	const hostile = "'\"`id` $(id) ${HOME} \\ \\n !x %s 你好 😀 \u2028\ufeff </script>"
	quoted := strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(hostile)

	for _, edit := range []struct {
		op, field, text string
		sent            string // a part of the request
		status          int
	}{
		{"balance", "account", "dev1", `"account":"`, 200}, // a node knows no names
		{"history", "cursor", hostile, quoted, 400},
		{"merge", "pool", "[\n {\"t\": 1.0000000000000000001, \"data\": \"" + quoted + "\"}\n]", "1.0000000000000000001", 400},
		{"subscribe", "topics", `["` + quoted + `"]`, quoted, 400},
	} {
		v.openForm(edit.op)
		v.fill(edit.field, edit.text)

		request, status := v.checkCopies(inShell, inNode, inConsole, inGo)
		if status != edit.status || !strings.Contains(request, edit.sent) {
			t.Errorf("%s got status %d, want %d and a request with %s", request, status, edit.status, edit.sent)
		}
	}

	v.openForm("merge")
	v.fill("pool", `[{"amount": 500,}]`)
	v.checkNothingIsCopied("curl", "Go", "JavaScript")
	v.awaitText(`pool: .*JSON`)
}

// A signature covers all digits of t, so a node rejects a record that has lost one.
func TestNanosecondsSurviveCopies(t *testing.T) {
	t.Parallel()
	v := openAPIView(t)

	const time = "1799149406.645026418"
	var id string
	v.must(fmt.Sprintf(`
		const { connect, devKey } = await import("./client.js");
		const node = await connect();
		const id = await node.send({ sender: devKey("dev0").account, receiver: devKey("dev1").account, amount: 1, t: %q }, "dev0");
		await node.committed(id);
		location.hash = "#/record/" + id;
		return id;`, time), &id)
	record := v.copy("Copy")

	v.must(`location.hash = "#/api";`, nil)
	v.awaitText("unsubscribe")
	v.openForm("merge")
	v.fill("pool", "["+record+"]")
	if request, status := v.checkCopies(inShell, inNode, inConsole); status != 202 || !strings.Contains(request, time) {
		t.Errorf("%s got status %d, want 202 and the time %s", request, status, time)
	}

	v.openForm("record")
	v.fill("id", id)
	if _, response := v.send(); !strings.Contains(response, time) {
		t.Errorf("the view shows %s, want the time %s", response, time)
	}
}
