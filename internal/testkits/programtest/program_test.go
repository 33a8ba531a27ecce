//go:build unix

package programtest_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const failingScript = "echo out; echo err >&2; echo more; exit 3"

// newShell returns sh in an empty directory.
func newShell(t *testing.T) programtest.Program {
	suitetest.DependOnSources(t, "internal/testkits/programtest")
	return programtest.Program{Path: "/bin/sh", Dir: t.TempDir()}
}

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func TestProgramHasItsDirectoryAndEnvironment(t *testing.T) {
	t.Setenv("INHERITED", "kept")
	t.Setenv("HOME", "/user")
	sh := newShell(t)
	sh.Env = programtest.Home("/other")

	got := sh.MustRun(t, "-c", `echo "$PWD $INHERITED $HOME $XDG_CONFIG_HOME"; echo warning >&2`)
	if want := sh.Dir + " kept /other /other\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDefaultProgramIsPosnetInThePath(t *testing.T) {
	sh := newShell(t)
	check(t, os.Symlink(sh.Path, filepath.Join(sh.Dir, "posnet")))
	t.Setenv("PATH", sh.Dir)

	if got := (programtest.Program{}).Command(t.Context()).Path; got != filepath.Join(sh.Dir, "posnet") {
		t.Errorf("the program is %s", got)
	}
}

func TestRunSeparatesTheOutputs(t *testing.T) {
	r := newShell(t).Run(t.Context(), "-c", failingScript)
	if r.Stdout != "out\nmore\n" || r.Stderr != "err\n" || r.ExitCode != 3 || r.Err == nil {
		t.Errorf("got %#v", r)
	}
}

func TestMissingProgramHasNoExitCode(t *testing.T) {
	missing := programtest.Program{Path: filepath.Join(t.TempDir(), "missing")}
	if r := missing.Run(t.Context()); r.ExitCode != -1 || !errors.Is(r.Err, os.ErrNotExist) {
		t.Errorf("got %#v", r)
	}
}

func TestCombinedOutputKeepsTheOrder(t *testing.T) {
	sh := newShell(t)

	out, err := sh.CombinedOutput(t.Context(), "-c", failingScript)
	if out != "out\nerr\nmore\n" || fmt.Sprint(err) != "sh -c "+failingScript+": exit status 3\n"+out {
		t.Errorf("got %q and %v", out, err)
	}
	if out, err := sh.CombinedOutput(t.Context(), "-c", "echo warning >&2"); out != "warning\n" || err != nil {
		t.Errorf("a success gives %q and %v", out, err)
	}
}

// fatalRecorder keeps the message of a fatal error.
type fatalRecorder struct {
	testing.TB
	message string
}

func (r *fatalRecorder) Fatal(args ...any) { r.message = fmt.Sprint(args...) }

func TestMustRunReportsTheCommandAndItsOutputs(t *testing.T) {
	recorder := &fatalRecorder{TB: t}
	newShell(t).MustRun(recorder, "-c", failingScript)

	if want := "sh -c " + failingScript + ": exit status 3\nout\nmore\nerr\n"; recorder.message != want {
		t.Errorf("got %q, want %q", recorder.message, want)
	}
}

func TestStartedProgramEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	wait, err := newShell(t).Start(ctx, "-c", "exec sleep 200")
	check(t, err)
	cancel()

	if r := wait(); r.ExitCode != -1 {
		t.Errorf("got %#v", r)
	}
}

func TestTimeoutKillsTheProgram(t *testing.T) {
	sh := newShell(t)
	sh.Timeout = time.Millisecond

	if r := sh.Run(t.Context(), "-c", "exec sleep 200"); r.ExitCode != -1 {
		t.Errorf("got %#v", r)
	}
	if _, err := sh.CombinedOutput(t.Context(), "-c", "exec sleep 200"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want an error that names the timeout", err)
	}
}

func TestWaitDelayAbandonsTheOutputOfAChild(t *testing.T) {
	const script = "sleep 200 &" // suitetest ends it
	sh := newShell(t)
	sh.WaitDelay = time.Millisecond

	if r := sh.Run(t.Context(), "-c", script); r.ExitCode != 0 || !errors.Is(r.Err, exec.ErrWaitDelay) {
		t.Errorf("got %#v", r)
	}
	if _, err := sh.CombinedOutput(t.Context(), "-c", script); !errors.Is(err, exec.ErrWaitDelay) {
		t.Errorf("got %v", err)
	}
}

func TestDownRunsAtTheEndAndMayFail(t *testing.T) {
	sh := newShell(t)
	check(t, os.WriteFile(filepath.Join(sh.Dir, "down"), []byte("echo down >>log; exit 1"), 0o600))

	t.Run("network", func(t *testing.T) {
		t.Cleanup(func() { sh.MustRun(t, "-c", "echo cleanup >>log") })
		sh.DownAtCleanup(t)
		sh.MustRun(t, "-c", "echo test >>log")
	})

	if got := strings.Fields(sh.MustRun(t, "-c", "cat log")); strings.Join(got, " ") != "test down cleanup" {
		t.Errorf("the order is %v", got)
	}
}
