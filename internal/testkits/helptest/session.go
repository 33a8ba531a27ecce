package helptest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/programtest"
)

func (p Place) program() string {
	if p == Laptop {
		return "posnet"
	}
	return "kubectl posnet"
}

// Line returns the command line of a row. A session with several places has the commands that both programs share.
func (s Session) Line(row Row, place Place) string {
	if len(s.Places) == 1 {
		return row.Run
	}
	return strings.Replace(row.Run, "posnet", place.program(), 1)
}

// Run runs the rows with a shell. Each is a subtest, but depends on those before it.
func (s Session) Run(t *testing.T, place Place, shell programtest.Program) {
	shell.Env = append(slices.Clone(shell.Env), "PROGRAM="+place.program())

	for _, row := range s.Rows {
		line := s.Line(row, place)
		t.Run(line, func(t *testing.T) { row.check(t, shell, line) })
	}
}

func (r Row) check(t *testing.T, shell programtest.Program, line string) {
	for placeholder, value := range r.With {
		if !strings.Contains(line, placeholder) {
			t.Fatalf("the line lacks %q", placeholder)
		}
		line = strings.ReplaceAll(line, placeholder, value)
	}
	shell.MustRun(t, "-ec", r.Setup+"\n: >out")

	output := func() []byte {
		text, err := os.ReadFile(filepath.Join(shell.Dir, "out"))
		if err != nil {
			t.Error(err)
		}
		return text
	}
	defer func() { t.Logf("the output is:\n%.2000s", output()) }()

	const redirect = "exec >out 2>&1; "
	if r.Until == "" {
		shell.MustRun(t, "-ec", redirect+line)
	} else {
		r.interruptAfterEffect(t, shell, redirect+"exec "+line)
	}

	if !regexp.MustCompile("(?m)" + r.Prints).Match(output()) {
		t.Errorf("the output does not match %q", r.Prints)
	}
	shell.MustRun(t, "-ec", r.Effect)
}

func (r Row) interruptAfterEffect(t *testing.T, shell programtest.Program, script string) {
	cmd := shell.Command(t.Context(), "-ec", script)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()

	await.NoError(t, "the effect", func() error {
		if len(ended) > 0 {
			t.Fatalf("the command has ended before Ctrl-C: %v", <-ended)
		}
		if result := shell.Run(t.Context(), "-ec", "sleep 0.3; "+r.Until); result.Err != nil {
			return fmt.Errorf("%v", result)
		}
		return nil
	})

	if err := errors.Join(cmd.Process.Signal(os.Interrupt), <-ended); err != nil {
		t.Errorf("after Ctrl-C: %v", err)
	}
}
