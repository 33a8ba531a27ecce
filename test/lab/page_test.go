package lab_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

var (
	example     = regexp.MustCompile("```sh\n(posnet [^`]+)```\n\n```text\n([^`]+)```")
	arrivalTime = regexp.MustCompile(`"t": [0-9.]+`)
)

// TestPage runs the commands of docs/lab.md, and compares their output. Only the port and the span differ.
func TestPage(t *testing.T) {
	t.Parallel()

	page := strings.ReplaceAll(read(t, "../../docs/lab.md"), " 5s ", " "+spanSeconds+"s ")
	examples := example.FindAllStringSubmatch(page, -1)
	if len(examples) != 3 {
		t.Fatalf("the page has %d examples, and this test runs 3", len(examples))
	}

	t.Run("dialogue", func(t *testing.T) {
		t.Parallel()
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
}

// runExample runs a match of example. In its output, "…" stands for any lines.
func runExample(t *testing.T, match []string, url string, wantCode int) {
	commands := strings.NewReplacer("ws://localhost:9000/ws", url, "'", "").Replace(match[1])

	var got string
	for line := range strings.Lines(commands) {
		out, errs, code := posnet(t, append(strings.Fields(line)[1:], patient)...)
		if code != wantCode {
			t.Errorf("exit code %d of %s%s", code, line, errs)
		}
		got += out
	}

	want := strings.ReplaceAll(regexp.QuoteMeta(arrivalTime.ReplaceAllString(match[2], "t")), "…\n", "(.*\n)+")
	if !regexp.MustCompile("^" + want + "$").MatchString(arrivalTime.ReplaceAllString(got, "t")) {
		t.Errorf("the output is\n%s\nthe page shows\n%s", got, match[2])
	}
}
