package faults_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/programtest"
)

// shell runs command lines in a directory, and keeps them as a script.
type shell struct {
	t      *testing.T
	dir    string
	script []string
	idle   time.Time // since the end of the script's last command
}

// output is the result of a command line.
type output struct {
	line           string
	exitCode       int // -1 after an interrupt
	stdout, stderr string
}

func (o output) String() string {
	return fmt.Sprintf("%s: exit code %d: %.700s%.700s", o.line, o.exitCode, o.stdout, o.stderr)
}

// err returns nil if the command has succeeded.
func (o output) err() error {
	if o.exitCode != 0 {
		return errors.New(o.String())
	}
	return nil
}

// peek runs a line that changes nothing, and is therefore not in the script.
func (s *shell) peek(format string, args ...any) output {
	return s.execute(stepTimeout, fmt.Sprintf(format, args...))
}

// try runs a line that may fail.
func (s *shell) try(format string, args ...any) output {
	return s.tryFor(stepTimeout, format, args...)
}

// run runs a line that must succeed.
func (s *shell) run(format string, args ...any) output {
	s.t.Helper()

	out := s.try(format, args...)
	if out.exitCode != 0 {
		s.t.Fatal(out)
	}
	return out
}

// tryFor interrupts a command that takes too long.
func (s *shell) tryFor(timeout time.Duration, format string, args ...any) output {
	if pause := time.Since(s.idle); len(s.script) > 0 && pause > 100*time.Millisecond {
		s.script = append(s.script, fmt.Sprintf("sleep %.1f", pause.Seconds()))
	}

	out := s.execute(timeout, fmt.Sprintf(format, args...))
	s.idle = time.Now()

	switch reason, _, _ := strings.Cut(out.stderr, "\n"); {
	case out.exitCode < 0:
		s.script = append(s.script, fmt.Sprintf("timeout %.0f %s", timeout.Seconds(), out.line))
	case out.exitCode > 0:
		s.script = append(s.script, fmt.Sprintf("%s # exit code %d: %.200s", out.line, out.exitCode, reason))
	default:
		s.script = append(s.script, out.line)
	}

	return out
}

// comment adds a line to the script, with the time of day for a search in the logs.
func (s *shell) comment(text string) {
	s.script = append(s.script, fmt.Sprintf("# %s %s", time.Now().Format("15:04:05.0"), text))
}

func (s *shell) execute(timeout time.Duration, line string) output {
	env := []string{"HOME=" + s.dir, "XDG_CONFIG_HOME="}
	sh := programtest.Program{Path: "sh", Dir: s.dir, Env: env, Timeout: timeout, WaitDelay: stepTimeout}
	wait, err := sh.Start(context.Background(), "-c", "exec "+line)
	if err != nil {
		s.t.Fatalf("%s: %v", line, err)
	}

	r := wait()
	return output{line, r.ExitCode, r.Stdout, r.Stderr}
}

// decode returns the JSON that a command has printed.
func decode[T any](t *testing.T, out output) (value T) {
	t.Helper()

	if err := json.Unmarshal([]byte(out.stdout), &value); err != nil {
		t.Fatalf("%v: %v", out, err)
	}
	return value
}

// processOf returns the arguments of pgrep and pkill for a node of the network in the working directory.
func processOf(node string) string {
	return fmt.Sprintf(`-f "$PWD/.posnet/%s/%s(/|$)"`, networkName, node)
}
