package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// terminal is the side of a pseudoterminal at which the user types and reads.
type terminal struct {
	t      *testing.T
	file   *os.File
	unread string
}

// inTerminal starts a line in a shell with job control. The end of the test hangs up.
func (s shell) inTerminal(line string) *terminal {
	check := func(err error) {
		if err != nil {
			s.t.Fatal(err)
		}
	}

	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NOCTTY|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	check(err)
	file := os.NewFile(uintptr(fd), "terminal")
	check(file.SetDeadline(time.Now().Add(2 * time.Minute)))
	check(unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))

	number, err := unix.IoctlGetUint32(fd, unix.TIOCGPTN)
	check(err)
	device, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	check(err)
	defer device.Close()

	command := exec.Command("sh", "-mc", line)
	command.Dir = s.program.Dir
	command.Env = append(os.Environ(), s.with("TERM=xterm").program.Env...)
	command.Stdin, command.Stdout, command.Stderr = device, device, device
	command.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	check(command.Start())

	s.t.Cleanup(func() {
		_ = file.Close()
		_ = command.Wait() // the output has shown the result
	})
	return &terminal{t: s.t, file: file}
}

// answer waits for a text, and then types keys.
func (term *terminal) answer(text, keys string) {
	term.t.Helper()

	term.await(text)
	if _, err := term.file.WriteString(keys); err != nil {
		term.t.Fatal(err)
	}
}

func (term *terminal) await(text string) {
	term.t.Helper()

	for buffer := make([]byte, 4096); !strings.Contains(term.unread, text); {
		n, err := term.file.Read(buffer)
		if err != nil {
			term.t.Fatalf("want %q, got %q: %v", text, term.unread, err)
		}
		term.unread += string(buffer[:n])
	}
	_, term.unread, _ = strings.Cut(term.unread, text)
}

func TestUserCommandHasInput(t *testing.T) {
	suitetest.FullOnly(t, "a network for each kind of input")
	t.Parallel()

	const ctrlC, ctrlD, ctrlZ = "\x03", "\x04", "\x1a"

	for name, flags := range map[string]string{"up": freePorts, "test": " --dir logs"} {
		line := "posnet " + name + flags + " -- sh debugger.sh"
		run := func(input string, test func(shell)) {
			t.Run(name+"/"+input, func(t *testing.T) {
				s := newProject(t)
				s.writeNetwork("posnet.yaml", "net", "true")
				s.write("debugger.sh", `echo $$ >pid; while printf '(debug) '; read sum; do echo "is $(($sum))"; done; echo end of input; exit 1`)
				test(s)
			})
		}

		run("pipe", func(s shell) { s.fails("echo 40+2 | "+line, `is 42\n.*end of input`) })

		run("Ctrl-C", func(s shell) {
			term := s.inTerminal(line + "; echo has ended")
			term.answer("(debug) ", "40+2\n")
			term.answer("is 42", ctrlC)
			term.await("has ended")
		})

		run("Ctrl-Z and Ctrl-D", func(s shell) {
			// Under up, the command reads the terminal itself. If bg came before it has stopped, that read would continue.
			suspended := line
			if name == "up" {
				suspended += `; until grep -q stopped /proc/$(cat pid)/status; do sleep 0.1; done`
			}

			term := s.inTerminal(suspended + `; bg; echo shell reads; read word; echo "shell got $word"; fg; echo has ended`)
			term.answer("(debug) ", ctrlZ)
			term.answer("shell reads", "this\n")
			term.answer("shell got this", "40+2\n")
			term.answer("is 42", ctrlD)
			term.await("end of input")
			term.await("has ended")
		})

		if name == "test" { // under up, the terminal stops the command like any other job
			run("background", func(s shell) {
				term := s.inTerminal(line + " & wait; echo has ended")
				term.await("end of input")
				term.await("has ended")
			})
		}
	}
}
