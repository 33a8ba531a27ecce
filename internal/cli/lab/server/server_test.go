//go:build unix

package server

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func awaitTrue(t *testing.T, what string, holds func() bool) {
	t.Helper()

	await.NoError(t, what, func() error {
		if !holds() {
			return errors.New("not yet")
		}
		return nil
	})
}

// startScript returns when the script has created the file "ready".
func startScript(t *testing.T, script string) (*Process, string) {
	suitetest.DependOnSources(t, "internal/cli/lab/server")

	dir := t.TempDir()
	p := Start(dir, []string{"sh", "-c", script}, redact.Filter{})

	awaitTrue(t, "the script is ready", func() bool {
		_, err := os.Stat(filepath.Join(dir, "ready"))
		return err == nil
	})
	return p, dir
}

func TestStopEndsAllChildren(t *testing.T) {
	scripts := map[string]string{
		"ignores SIGTERM": `trap '' TERM; echo $$ >pid; touch ready; while :; do sleep 1; done`,
		"exits at once":   `sh -c 'echo $$ >pid; touch ready; exec sleep 600' &`,
	}
	if runtime.GOOS == "linux" {
		// Stop finds a daemon by its environment, which is unreadable during an exec.
		scripts["daemon"] = `setsid sh -c 'echo $$ >pid; touch ready; while :; do sleep 1; done' &`
	}

	for name, script := range scripts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if _, err := exec.LookPath("ps"); err != nil {
				suitetest.SkipMissing(t, "ps is missing: install procps")
			}

			p, dir := startScript(t, script)
			if failure := p.Failure(); !failure.IsEmpty() {
				t.Error(failure)
			}
			p.Stop()

			pid, _ := os.ReadFile(filepath.Join(dir, "pid"))
			awaitTrue(t, "the child has ended", func() bool {
				state, _ := exec.Command("ps", "-o", "stat=", "-p", strings.TrimSpace(string(pid))).Output()
				return len(pid) > 0 && (len(state) == 0 || state[0] == 'Z')
			})
		})
	}
}

func TestFloodIsCut(t *testing.T) {
	t.Parallel()

	p, _ := startScript(t, `printf 'first\033[2J\n'; yes flood | head -n 100000; touch ready; exec yes flood`)
	if output := p.Stop(); !strings.HasPrefix(output, "first\nflood\n") || len(output) > 100<<10 {
		t.Errorf("got %d bytes: %.100q", len(output), output)
	}
}

func TestFailure(t *testing.T) {
	t.Parallel()

	for want, command := range map[string][]string{
		"3) after the line: why": {"sh", "-c", "echo why; echo; exit 3"},
		"cannot run":             {"./missing"},
	} {
		p := Start(t.TempDir(), command, redact.Filter{})
		awaitTrue(t, want, func() bool { return strings.Contains(p.Failure().String(), want) })
		p.Stop()
	}
}

func TestPortOfAnEarlierServer(t *testing.T) {
	t.Parallel()

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	port := Port{Host: "127.0.0.1", Number: listener.Addr().(*net.TCPAddr).Port}

	client, err := net.Dial("tcp", port.String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	if !port.IsTaken(t.Context()) {
		t.Error("a listener is overlooked")
	}

	// The end that closes first keeps the port.
	accepted, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	accepted.Close()
	listener.Close()

	if !port.Lingers() {
		t.Error("a closed connection is overlooked")
	}
}
