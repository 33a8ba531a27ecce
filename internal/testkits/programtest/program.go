package programtest

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// Program says how to run posnet, or a program that uses it.
type Program struct {
	Path string   // default: posnet in the PATH; see Main
	Dir  string   // default: the working directory of the test
	Env  []string // overrides the environment of the test

	// These limits apply to all methods except Command. Zero means no limit.
	Timeout   time.Duration // until the program is killed
	WaitDelay time.Duration // for its children to close the output after its end
}

// Home returns the variables that make dir the home of the user, with the key store.
func Home(dir string) []string {
	return []string{"HOME=" + dir, "XDG_CONFIG_HOME=" + dir}
}

// Result is the end of a program.
type Result struct {
	Command        string // for messages
	Stdout, Stderr string
	ExitCode       int   // -1 if the program was killed or has not started
	Err            error // as from exec.Cmd.Run
}

func (r Result) String() string {
	return fmt.Sprintf("%s: %v\n%s%s", r.Command, r.Err, r.Stdout, r.Stderr)
}

// Command returns a command for a test that needs its input, its pipes or signals.
func (p Program) Command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, cmp.Or(p.Path, "posnet"), args...)
	cmd.Dir = p.Dir
	cmd.Env = append(cmd.Environ(), p.Env...)

	return cmd
}

// Start runs the program in the background.
func (p Program) Start(ctx context.Context, args ...string) (wait func() Result, err error) {
	ctx, cancel := p.withTimeout(ctx)

	var stdout, stderr strings.Builder
	cmd := p.Command(ctx, args...)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	cmd.WaitDelay = p.WaitDelay
	if err := cmd.Start(); err != nil {
		cancel()
		return nil, err
	}

	return func() Result {
		defer cancel()

		err := cmd.Wait()
		return Result{p.describe(args), stdout.String(), stderr.String(), cmd.ProcessState.ExitCode(), err}
	}, nil
}

// Run runs a command that may fail.
func (p Program) Run(ctx context.Context, args ...string) Result {
	wait, err := p.Start(ctx, args...)
	if err != nil {
		return Result{Command: p.describe(args), ExitCode: -1, Err: err}
	}

	return wait()
}

// MustRun returns the standard output of a command that must succeed. It also works in a cleanup function.
func (p Program) MustRun(t testing.TB, args ...string) string {
	t.Helper()

	r := p.Run(context.Background(), args...)
	if r.Err != nil {
		t.Fatal(r)
	}

	return r.Stdout
}

// CombinedOutput returns what a terminal would show. The error contains that, and the command.
func (p Program) CombinedOutput(ctx context.Context, args ...string) (string, error) {
	ctx, cancel := p.withTimeout(ctx)
	defer cancel()

	cmd := p.Command(ctx, args...)
	cmd.WaitDelay = p.WaitDelay

	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s", p.describe(args), cmp.Or(ctx.Err(), err), out)
	}

	return string(out), err
}

// DownAtCleanup stops the network of the directory at the end of the test, if one runs.
func (p Program) DownAtCleanup(t testing.TB) {
	t.Cleanup(func() { p.Run(context.Background(), "down") }) // the context of the test has ended by then
}

func (p Program) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if p.Timeout == 0 {
		return ctx, func() {}
	}

	return context.WithTimeout(ctx, p.Timeout)
}

func (p Program) describe(args []string) string {
	return filepath.Base(cmp.Or(p.Path, "posnet")) + " " + strings.Join(args, " ")
}
