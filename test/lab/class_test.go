package lab_test

import (
	"encoding/csv"
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const mainCall = "    main()"

// handIn writes a changed solution as the submission of a student.
func handIn(t *testing.T, dir, student string, p patch) {
	t.Helper()

	dir = filepath.Join(dir, "handins", student)
	must(t, os.MkdirAll(dir, 0o700))
	must(t, os.WriteFile(filepath.Join(dir, "server.py"), []byte(p.apply(t, read(t, solution))), 0o600))
}

func classArgs(t *testing.T, port, timeout string) []string {
	return []string{
		"lab", "check", "ws://127.0.0.1:" + port + "/ws", timeout, "--each", "handins/*", "--csv", "marks.csv",
		"--", python(t), "server.py", "--port=" + port,
	}
}

// readMarks returns the cells by student and column.
func readMarks(t *testing.T, dir string) map[string]map[string]string {
	t.Helper()

	rows, err := csv.NewReader(strings.NewReader(read(t, filepath.Join(dir, "marks.csv")))).ReadAll()
	must(t, err)

	marks := map[string]map[string]string{}
	for _, row := range rows[1:] {
		marks[row[0]] = map[string]string{}
		for i, column := range rows[0] {
			marks[row[0]][column] = row[i]
		}
	}
	return marks
}

// The last student gets all points only if no other one has left anything behind.
func TestUnrulyClass(t *testing.T) {
	suitetest.FullOnly(t, slowReason)
	t.Parallel()

	detach := ""
	if runtime.GOOS == "linux" {
		detach = "; os.setsid()"
	}

	dir := t.TempDir()
	handIn(t, dir, "=1+1", patch{mainCall, `    print("<script>\x1b[2J"); raise SystemExit(4)`})
	handIn(t, dir, "floods", patch{send, `print("x" * 20_000); ` + send})
	handIn(t, dir, "forks", patch{mainCall, "    import os; os.fork() and os._exit(0)" + detach + "; main()"})
	handIn(t, dir, "hangs", patch{send, "import signal; signal.signal(signal.SIGTERM, signal.SIG_IGN); time.sleep(3600)"})
	handIn(t, dir, "张伟", nil)
	must(t, os.WriteFile(filepath.Join(dir, "marks.csv"), []byte("edited"), 0o600))

	out, errs, code := posnetIn(t, dir, classArgs(t, freePort(t), "--timeout=40s")...)
	if code != 1 || !strings.Contains(out, "5 of 5 submissions marked: 3 passed, 2 failed") {
		t.Fatalf("exit code %d with\n%s%s", code, out, errs)
	}

	marks := readMarks(t, dir)
	for student, want := range map[string]string{"'=1+1": "0", "floods": "65", "forks": "65", "hangs": "2.9", "张伟": "65"} {
		report := read(t, filepath.Join(dir, marks[student]["report"]))
		if marks[student]["total"] != want || len(report) > 300<<10 || strings.Contains(report, "<script>") {
			t.Errorf("%s has %v and a report of %d bytes, want %s points", student, marks[student], len(report), want)
		}
	}

	crashed := marks["'=1+1"]
	report := read(t, filepath.Join(dir, crashed["report"]))
	if !strings.Contains(crashed["remark"], "exit status 4") || !strings.Contains(report, "&lt;script") {
		t.Errorf("the exit code or the output is missing: %v", crashed)
	}
	if read(t, filepath.Join(dir, "marks.old1.csv")) != "edited" {
		t.Error("the earlier marks are lost")
	}
}

func TestInterruptedClass(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	handIn(t, dir, "a", patch{mainCall, "    raise SystemExit(1)"})
	handIn(t, dir, "b", patch{mainCall, `    open("started", "w").close(); time.sleep(3600)`})

	cmd := programtest.Program{Dir: dir}.Command(t.Context(), classArgs(t, freePort(t), "--timeout=10m")...)
	must(t, cmd.Start())
	await.NoError(t, "the second server starts", func() error {
		_, err := os.Stat(filepath.Join(dir, "handins/b/started"))
		return err
	})

	must(t, cmd.Process.Signal(os.Interrupt))
	if exit, ok := errors.AsType[*exec.ExitError](cmd.Wait()); !ok || exit.ExitCode() != 3 {
		t.Errorf("got %v, want exit code 3", exit)
	}
	if marks := readMarks(t, dir); len(marks) != 1 || marks["a"]["total"] != "0" {
		t.Errorf("got %v, want only the row of a", marks)
	}
}

func TestTakenPortMarksNobody(t *testing.T) {
	t.Parallel()

	url := serve(t, func(http.ResponseWriter, *http.Request) { t.Error("the check has sent a request") })
	port := strings.TrimSuffix(url[strings.LastIndex(url, ":")+1:], "/ws")

	dir := t.TempDir()
	handIn(t, dir, "a", nil)

	for _, args := range [][]string{classArgs(t, port, patient), {"lab", "check", url, "--", python(t), "handins/a/server.py"}} {
		if out, errs, code := posnetIn(t, dir, args...); code != 3 || strings.Count(out+errs, "another program listens") != 1 {
			t.Errorf("exit code %d with\n%s%s", code, out, errs)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "marks.csv")); err == nil {
		t.Error("there are marks")
	}
}

func TestAbsentServerIsNoMistake(t *testing.T) {
	t.Parallel()

	r := checkWithReports(t, "ws://127.0.0.1:"+freePort(t)+"/ws", "--timeout=1s")
	isAbsent := r.code == 3 && r.Failures == 0 && r.Errors == 20 && strings.Contains(r.texts[2], "no server is at")

	if !isAbsent && !strings.Contains(r.texts[0], "handshake in time") { // as on a very busy host
		t.Errorf("exit code %d with\n%s", r.code, r.texts[1])
	}
}
