//go:build unix

package validator

import (
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// failingShutdown is a program that fails after SIGTERM. On Windows, each signal ends a program with an exit code, too.
const failingShutdown = `#!/bin/sh
trap 'echo "the flush has failed" >&2; exit 1' TERM
: >"$0.started"
while :; do sleep 1; done
`

// A kill is no failure of the program, so its exit must not be judged like that of a graceful shutdown.
func TestProgramIsKilledWhereItCannotBeTerminated(t *testing.T) {
	suitetest.DependOnSources(t, "internal/localnet/validator")
	defer func(can bool) { canTerminate = can }(canTerminate)

	for _, canTerminate = range []bool{true, false} {
		// A parallel test that forks could inherit the open file, which then cannot be run. So another process writes it.
		p := Program{Path: filepath.Join(t.TempDir(), "node"), HasResponded: func() bool { return true }}
		if err := exec.Command("sh", "-c", `printf %s "$1" >"$2" && chmod +x "$2"`, "sh", failingShutdown, p.Path).Run(); err != nil {
			t.Fatal(err)
		}

		ctx, stop := context.WithCancel(t.Context())
		var pid int
		err := p.Run(ctx, t.TempDir(), logs.NewStderrWriter(io.Discard, "a", func(logs.Warning) {}), func(started int) {
			defer stop()

			pid = started
			await.NoError(t, "the handler of the signal", func() error {
				_, err := os.Stat(p.Path + ".started")
				return err
			})
		})
		stop()

		if isRunning := syscall.Kill(pid, 0) == nil; isRunning || (err != nil) != canTerminate {
			t.Errorf("with SIGTERM %v: got the error %v, and the process runs: %v", canTerminate, err, isRunning)
		}
	}
}
