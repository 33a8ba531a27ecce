//go:build linux

package orphans_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// launcher returns a command of the package posnet-universal. Its standard error is a terminal, as on a developer's host.
func (r *run) launcher(args string) *exec.Cmd {
	suitetest.NeedProgram(r.t, "node")
	node, err := exec.LookPath("node")
	check(r.t, err)
	platform, err := exec.Command(node, "-p", "`${process.platform}-${process.arch}`").Output()
	check(r.t, err)
	source, err := os.ReadFile("../../hack/page/launcher.mjs")
	check(r.t, err)

	cmd := r.command(args)
	programs := filepath.Join(r.dir, strings.TrimSpace(string(platform)))
	check(r.t, os.Mkdir(programs, 0o700))
	check(r.t, os.Symlink(cmd.Path, filepath.Join(programs, "posnet")))
	check(r.t, os.WriteFile(filepath.Join(r.dir, "launcher.mjs"), source, 0o600))

	terminal, err := os.OpenFile("/dev/ptmx", os.O_RDWR|syscall.O_NOCTTY, 0)
	check(r.t, err)
	r.t.Cleanup(func() { terminal.Close() })

	cmd.Path = node
	cmd.Args = append([]string{node, "launcher.mjs"}, cmd.Args[1:]...)
	cmd.Stderr = terminal
	return cmd
}

// A terminal signals the whole group, so that posnet gets the signal twice. A program signals only the launcher.
func TestSignalToLauncherStopsCleanly(t *testing.T) {
	for _, signal := range []syscall.Signal{syscall.SIGINT, syscall.SIGHUP, syscall.SIGTERM} {
		for receiver, sign := range map[string]int{"launcher": 1, "group": -1} {
			t.Run(signal.String()+"/"+receiver, func(t *testing.T) {
				t.Parallel()

				r := newRun(t)
				launcher := r.launcher(up)
				check(t, launcher.Start())
				await.NoError(t, "posnet is ready", func() error { return r.command("status --dir .posnet").Run() })

				check(t, syscall.Kill(sign*launcher.Process.Pid, signal))
				defer time.AfterFunc(await.Timeout, func() { launcher.Process.Kill() }).Stop()
				check(t, launcher.Wait())
				r.awaitNoProcess()
			})
		}
	}
}
