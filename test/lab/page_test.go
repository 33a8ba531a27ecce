package lab_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var arrivalTime = regexp.MustCompile(`"t": [0-9.]+`)

// TestPage runs the commands of docs/lab.md, and compares their output. Only the port and the span differ.
func TestPage(t *testing.T) {
	t.Parallel()

	text := strings.ReplaceAll(read(t, "../../docs/lab.md"), " 10s ", " "+spanSeconds+"s ")
	page := manualtest.Parse(t, "lab.md", text)
	examples, request := page.Examples("posnet "), page.First("json", "")
	if len(examples) != 4 {
		t.Fatalf("the page has %d examples, and this test runs 4", len(examples))
	}

	t.Run("dialogue", func(t *testing.T) {
		t.Parallel()

		file := filepath.Join(t.TempDir(), "mint.json")
		if err := os.WriteFile(file, []byte(request.Code), 0o600); err != nil {
			t.Fatal(err)
		}
		examples[0].Script = strings.Replace(examples[0].Script, "mint.json", file, 1)

		runExample(t, examples[0], startPython(t, "solution.py", nil), 0)
	})
	t.Run("skeleton", func(t *testing.T) {
		t.Parallel()
		runExample(t, examples[1], startPython(t, "skeleton.py", nil), 1)
	})
	t.Run("homework", func(t *testing.T) {
		suitetest.FullOnly(t, slowReason)
		t.Parallel()
		runExample(t, examples[2], startPython(t, "solution.py", nil, "--span="+spanSeconds), 0)
	})
	t.Run("class", func(t *testing.T) {
		suitetest.FullOnly(t, slowReason)
		t.Parallel()

		dir := t.TempDir()
		handIn(t, dir, "ada", nil)
		handIn(t, dir, "bob", patch{"202", "200"})
		handIn(t, dir, "张伟", patch{"received - sent", "received"})

		port := freePort(t)
		args := argumentsOf(t, examples[3])
		args = slices.Concat(args[:2], []string{"ws://127.0.0.1:" + port + "/ws", patient}, args[2:], []string{"--port=" + port})

		out, errs, _ := posnetIn(t, dir, args...)
		compareOutput(t, errs+out, examples[3].Shown)
	})
}

// argumentsOf returns the arguments of an example with one command.
func argumentsOf(t *testing.T, example manualtest.Example) []string {
	return manualtest.Words(t, strings.ReplaceAll(example.Script, "python3", python(t)))[1:]
}

// runExample runs each command of an example. In its output, "…" stands for any lines.
func runExample(t *testing.T, example manualtest.Example, url string, wantCode int) {
	commands := strings.ReplaceAll(example.Script, "ws://localhost:9000/ws", url)

	var got string
	for line := range strings.Lines(commands) {
		out, errs, code := posnet(t, append(manualtest.Words(t, line)[1:], patient)...)
		if code != wantCode {
			t.Errorf("exit code %d of %s%s", code, line, errs)
		}
		got += out
	}

	compareOutput(t, got, example.Shown)
}

func compareOutput(t *testing.T, got, shown string) {
	want := strings.ReplaceAll(regexp.QuoteMeta(arrivalTime.ReplaceAllString(shown, "t")), "…\n", "(.*\n)+")
	if !regexp.MustCompile("^" + want + "$").MatchString(arrivalTime.ReplaceAllString(got, "t")) {
		t.Errorf("the output is\n%s\nthe page shows\n%s", got, shown)
	}
}
