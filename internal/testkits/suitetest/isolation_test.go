//go:build unix

package suitetest_test

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

const roleVariable = "SUITETEST_ROLE"

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// testBinary returns a command that runs the current test again, as if a user had started it.
func testBinary(t *testing.T, role string) *exec.Cmd {
	name, _, _ := strings.Cut(t.Name(), "/")
	cmd := exec.Command(os.Args[0], "-test.run=^"+name+"$")
	cmd.Env = append(cmd.Environ(), suitetest.OwnerVariable+"=", roleVariable+"="+role)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	return cmd
}

func TestUserSettingsAreHidden(t *testing.T) {
	if os.Getenv(roleVariable) != "" {
		fmt.Println(os.ExpandEnv("$POSNET_DIR,$POSNET_FUTURE,$NO_COLOR,$POSNET_TEST_SEED,$OTHER"))
		return
	}

	for owner, want := range map[string]string{"": ",,,4,5\n", "another test": "1,2,3,4,5\n"} {
		cmd := testBinary(t, "print")
		cmd.Env = append(cmd.Env, suitetest.OwnerVariable+"="+owner,
			"POSNET_DIR=1", "POSNET_FUTURE=2", "NO_COLOR=3", "POSNET_TEST_SEED=4", "OTHER=5")

		if out, err := cmd.Output(); err != nil || !strings.HasPrefix(string(out), want) {
			t.Errorf("with the owner %q, got %v and %q, want %q", owner, err, out, want)
		}
	}
}

func TestNoProcessOutlivesItsTest(t *testing.T) {
	endings := map[string]func(){
		"pass":    func() {},
		"failure": t.FailNow,
		"panic":   func() { panic("planted defect") },
		"Ctrl-C":  func() { syscall.Kill(0, syscall.SIGINT) },
		"SIGKILL": func() { syscall.Kill(0, syscall.SIGKILL) },
	}

	if ending := os.Getenv(roleVariable); ending != "" {
		runtime.GC() // must not end the watchdog

		// Like a daemon, this process has its own session, loses its parent, and ignores polite signals.
		daemon := exec.Command("sh", "-c", `trap '' HUP INT TERM; sleep 200 & echo started`)
		daemon.Stdout = os.Stdout
		daemon.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
		check(t, daemon.Run())

		endings[ending]()
		return
	}

	bystander := exec.Command("cat")
	input, err := bystander.StdinPipe()
	check(t, err)
	check(t, bystander.Start())

	for ending := range endings {
		reader, writer, err := os.Pipe()
		check(t, err)
		defer reader.Close()

		cmd := testBinary(t, ending)
		cmd.Stdout = writer
		cmd.Run()
		writer.Close()

		// The pipe ends with the last process that has it.
		check(t, reader.SetReadDeadline(time.Now().Add(await.Timeout)))
		if out, err := io.ReadAll(reader); err != nil || !strings.HasPrefix(string(out), "started\n") {
			t.Fatalf("%s: the process must start and then end; got %v and %q", ending, err, out)
		}
	}

	input.Close()
	if err := bystander.Wait(); err != nil {
		t.Errorf("a process of another test binary: %v", err)
	}
}

// hostContact matches code that starts a process or reads one of the user's settings.
var hostContact = regexp.MustCompile(`exec\.Command|Getenv\("(POSNET_(DIR|URL|IMAGE)|NO_COLOR)`)

func TestEveryTestThatCanReachTheHostIsIsolated(t *testing.T) {
	suitetest.DependOnSources(t)

	const module = "github.com/posnet/posnet/"
	const format = `{{if and .Module .Module.Main}}{{.ImportPath}}|{{.Dir}}|{{join .GoFiles ","}}|{{join .Deps ","}}{{end}}`
	out, err := exec.Command("go", "list", "-test", "-deps", "-tags=e2e", "-f", format, module+"...").Output()
	check(t, err)

	contacts := map[string]string{}                // by package: a file that matches hostContact
	for line := range strings.Lines(string(out)) { // dependencies come first
		fields := strings.Split(strings.TrimSpace(line), "|")
		name, dir, files, deps := fields[0], fields[1], strings.Split(fields[2], ","), strings.Split(fields[3], ",")

		if !strings.HasSuffix(name, ".test") {
			for _, file := range files {
				if source, _ := os.ReadFile(dir + "/" + file); hostContact.Match(source) {
					contacts[name] = dir + "/" + file
				}
			}
			continue
		}

		contact := slices.IndexFunc(deps, func(dep string) bool { return contacts[dep] != "" })
		if contact >= 0 && !strings.Contains(fields[3], "internal/testkits/suitetest") {
			t.Errorf("%s links %s: import suitetest in one of its tests", name, contacts[deps[contact]])
		}
	}

	if contacts[module+"posnettest"] == "" {
		t.Error("the scan missed posnettest, which starts programs")
	}
}
