//go:build linux

// Package orphans_test ends each way to run a network in each way, and checks that no process is left.
package orphans_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/posnettest"
)

func TestMain(m *testing.M) { programtest.Main(m) }

const manifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: solo}
spec: {validators: [{name: alice, stake: 1}], builder: {when: "true"}}
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: long}
spec: {network: solo, steps: [{name: wait, for: 1h}]}
`

const (
	up = "up --api-port=0 --p2p-port=0 --metrics-port=0 "
	// script has a grandchild that ignores SIGTERM.
	script = `sh -c 'trap "" TERM; touch ready; exec sleep 3600' & wait`
)

// run is a posnet without a terminal, as in CI. Its descendants are found by a variable in their environment.
type run struct {
	t    *testing.T
	dir  string
	main *exec.Cmd
}

func newRun(t *testing.T) *run {
	suitetest.DependOnSources(t)

	r := &run{t: t, dir: t.TempDir()}
	check(t, os.WriteFile(filepath.Join(r.dir, "posnet.yaml"), []byte(manifest), 0o600))
	check(t, os.WriteFile(filepath.Join(r.dir, "script"), []byte(script), 0o600))
	check(t, os.Symlink(r.command("").Path, filepath.Join(r.dir, "build")))

	t.Cleanup(func() {
		for pid := range r.processes() {
			syscall.Kill(pid, syscall.SIGKILL)
		}
		r.awaitNoProcess()
	})
	return r
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (r *run) command(args string) *exec.Cmd {
	posnet := programtest.Program{Dir: r.dir, Env: []string{"ORPHANS=" + r.dir, "TMPDIR=" + r.dir}}
	cmd := posnet.Command(context.Background(), strings.Fields(args)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}

	return cmd
}

// processes returns the command lines by process ID. A zombie has no environment.
func (r *run) processes() map[int]string {
	found := map[int]string{}
	paths, _ := filepath.Glob("/proc/[0-9]*")
	for _, path := range paths {
		if env, _ := os.ReadFile(path + "/environ"); bytes.Contains(env, []byte("ORPHANS="+r.dir+"\x00")) {
			pid, _ := strconv.Atoi(filepath.Base(path))
			line, _ := os.ReadFile(path + "/cmdline")
			found[pid] = strings.ReplaceAll(string(line), "\x00", " ")
		}
	}
	return found
}

func (r *run) awaitNoProcess() {
	await.NoError(r.t, "all processes have ended", func() error {
		if left := r.processes(); len(left) > 0 {
			return fmt.Errorf("%v", left)
		}
		return nil
	})
}

func (r *run) start(args string) {
	r.main = r.command(args)
	_, err := r.main.StdinPipe()
	check(r.t, err)
	check(r.t, r.main.Start())
	go r.main.Process.Wait() // unlike Wait of the command, it leaves the input open
	r.t.Cleanup(func() { runtime.KeepAlive(r.main) })

	await.NoError(r.t, "posnet is ready", func() error {
		if strings.Contains(args, "program") {
			if !strings.Contains(fmt.Sprint(r.processes()), " validator ") {
				return errors.New("no node runs")
			}
			return nil
		}
		if strings.Contains(args, "script") {
			_, err := os.Stat(filepath.Join(r.dir, "ready"))
			return err
		}
		return r.command("status --dir .posnet").Run()
	})
}

// stopNode sends SIGSTOP to the node, and returns the ID of its parent.
func (r *run) stopNode() (parent int) {
	for pid, line := range r.processes() {
		if !strings.Contains(line, " validator ") {
			continue
		}
		check(r.t, syscall.Kill(pid, syscall.SIGSTOP))

		await.NoError(r.t, "the node is stopped", func() error {
			stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
			_, afterName, _ := strings.Cut(string(stat), ") ")
			_, err := fmt.Sscanf(afterName, "T %d", &parent)
			return err
		})
		return parent
	}

	r.t.Fatal("no node runs")
	return 0
}

func TestNoProcessIsLeft(t *testing.T) {
	endings := map[string]func(*run){
		"SIGTERM":   func(r *run) { r.main.Process.Signal(syscall.SIGTERM) },
		"SIGKILL":   func(r *run) { r.main.Process.Kill() },
		"down":      func(r *run) { check(r.t, r.command("down").Run()) },
		"git clean": func(r *run) { check(r.t, os.Rename(filepath.Join(r.dir, ".posnet"), filepath.Join(r.dir, "trash"))) },

		"SIGKILL with a stopped node": func(r *run) { check(r.t, syscall.Kill(r.stopNode(), syscall.SIGKILL)) },
	}

	for _, way := range []struct{ name, args, endings string }{
		{"up", up, "SIGTERM, SIGKILL, SIGKILL with a stopped node, down, git clean"},
		{"tethered", up + "--tethered", "SIGTERM, SIGKILL, down, git clean"},
		{"detached", up + "--detach", "SIGKILL with a stopped node, down, git clean"},
		{"command", up + "-- sh script", "SIGTERM, SIGKILL, down, git clean"},
		{"test", "test -f posnet.yaml -- sh script", "SIGTERM, SIGKILL"},
		{"program", "test -f posnet.yaml --vary program=build", "SIGTERM, SIGKILL"},
	} {
		for ending := range strings.SplitSeq(way.endings, ", ") {
			t.Run(way.name+"/"+ending, func(t *testing.T) {
				t.Parallel()

				r := newRun(t)
				r.start(way.args)
				if running := r.processes(); len(running) < 2 {
					t.Fatalf("only these processes are found: %v", running)
				}
				endings[ending](r)
				r.awaitNoProcess()

				if copies, _ := filepath.Glob(filepath.Join(r.dir, "posnet-programs-*")); len(copies) > 0 {
					t.Errorf("these copies stay: %v", copies)
				}
			})
		}
	}
}

func TestKilledGoTest(t *testing.T) {
	if dir := os.Getenv("ORPHANS"); dir != "" {
		t.Setenv("TMPDIR", filepath.Join(dir, "tmp"))
		posnettest.Start(t, posnettest.Manifest(manifest))

		fmt.Println("ready")
		check(t, syscall.Kill(os.Getpid(), syscall.SIGKILL))
	}

	t.Parallel()
	r := newRun(t)
	check(t, os.Mkdir(filepath.Join(r.dir, "tmp"), 0o700))

	test := exec.Command(os.Args[0], "-test.run=^TestKilledGoTest$")
	test.Env = r.command("").Env
	if out, _ := test.CombinedOutput(); string(out) != "ready\n" {
		t.Fatalf("the test printed %q", out)
	}

	r.awaitNoProcess()
	if left, err := os.ReadDir(filepath.Join(r.dir, "tmp")); err != nil || len(left) > 0 {
		t.Errorf("these files stay: %v, %v", left, err)
	}
}

func TestTetheredKeepsOtherDirectories(t *testing.T) {
	t.Parallel()
	r := newRun(t)
	other := t.TempDir()

	cmd := r.command(up + "--tethered")
	cmd.Env = append(cmd.Env, "POSNET_DISPOSABLE_DIR="+other)
	cmd.Run() // its input has ended

	for _, path := range []string{other, filepath.Join(r.dir, "posnet.yaml")} {
		_, err := os.Stat(path)
		check(t, err)
	}
}

func TestDetachKeepsNoPipe(t *testing.T) {
	t.Parallel()
	r := newRun(t)

	reader, writer, err := os.Pipe()
	check(t, err)
	defer reader.Close()

	cmd := r.command(up + "--detach")
	cmd.Stdout, cmd.Stderr = writer, writer
	cmd.ExtraFiles = []*os.File{writer, nil, writer}
	check(t, cmd.Run())
	writer.Close()

	check(t, reader.SetReadDeadline(time.Now().Add(await.Timeout)))
	if out, err := io.ReadAll(reader); err != nil || r.command("status --dir .posnet").Run() != nil {
		t.Fatalf("the pipe must end while the network runs: %v\n%s", err, out)
	}
}

func TestSuspendedNetwork(t *testing.T) {
	t.Parallel()

	r := newRun(t)
	r.start(up)
	check(t, r.main.Process.Signal(syscall.SIGSTOP))

	wantSuspended := func(commands ...string) {
		var wg sync.WaitGroup
		for _, args := range commands {
			wg.Go(func() {
				if out, err := r.command(args).CombinedOutput(); err == nil || !bytes.Contains(out, []byte("solo has a process")) {
					t.Errorf("%s: got %v: %s", args, err, out)
				}
			})
		}
		wg.Wait()
	}
	wantSuspended("stop alice", "reset", "fault list", "status", "status --dir .posnet", "verify --dir .posnet", "watch --dir .posnet")

	// Another network does not take its place, and still works under its name.
	check(t, os.WriteFile(filepath.Join(r.dir, "other.yaml"), []byte(strings.ReplaceAll(manifest, "solo", "other")), 0o600))
	check(t, r.command(up+"--detach -f other.yaml").Run())
	wantSuspended("stop alice", "mint dev0 1 --dir .posnet")
	check(t, r.command("stop other/alice").Run())
}
