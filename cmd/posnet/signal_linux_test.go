package main

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// A program such as timeout sends only one signal.
func TestOneSignalEndsTheWaitForInput(t *testing.T) {
	t.Parallel()

	for _, line := range []string{
		"posnet up -f - <input",
		"posnet up -f input",
		"posnet up --detach -f - <input",
		"posnet test -f input",
		"posnet call -f - <input",
		"posnet send --from dev0 --to dev1 --data-file - 1 <input",
		"posnet send --from dev0 --to dev1 --data-file input 1",
		"posnet key import mine <input",
		"posnet proof --check input",
		"posnet node --genesis input --config input --keys input",
		"kubectl-posnet test -f - <input",
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()

			// No command may reach a node. The port is for one that tries.
			s := newProject(t).with("POSNET_URL=127.0.0.1:1")
			input := s.openPipe("input")

			command := s.program.Command(t.Context(), "-c", "exec "+line)
			if err := command.Start(); err != nil {
				t.Fatal(err)
			}
			exitCode := make(chan int, 1)
			go func() {
				_ = command.Wait() // ProcessState has the result
				exitCode <- command.ProcessState.ExitCode()
			}()

			await.NoError(t, "the command reads", func() error {
				if unread, err := unix.IoctlGetInt(int(input.Fd()), unix.TIOCINQ); err != nil || unread > 0 {
					return cmp.Or(err, errors.New("the input is unread"))
				}
				return nil
			})
			if err := command.Process.Signal(syscall.SIGTERM); err != nil {
				t.Fatal(err)
			}

			select {
			case code := <-exitCode:
				if code <= 0 {
					t.Errorf("got the exit code %d, want that of an error", code)
				}
			case <-time.After(await.Timeout):
				t.Error("the command still waits")
			}
		})
	}
}

// openPipe creates a named pipe with one byte, whose writer stays until the end of the test.
func (s shell) openPipe(name string) *os.File {
	path := filepath.Join(s.program.Dir, name)
	if err := unix.Mkfifo(path, 0o600); err != nil {
		s.t.Fatal(err)
	}

	pipe, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = pipe.Close() })

	if _, err := pipe.WriteString(" "); err != nil {
		s.t.Fatal(err)
	}
	return pipe
}

func TestOneSignalEndsAQuestion(t *testing.T) {
	suitetest.FullOnly(t, "a network and a terminal")
	t.Parallel()

	s := newProject(t)
	s.writeNetwork("posnet.yaml", "net", steadily)
	url := s.prints(upInBackground, `ready at (\S+):`)

	term := s.inTerminal("posnet fork " + url + freePorts + "; echo has ended")
	term.answer("[y/N]", "\x03")
	term.await("has ended")
}
