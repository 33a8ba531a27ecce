package main

import (
	"os"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
)

// fullPipe returns a pipe in which each write blocks until the end of the test.
func fullPipe(t *testing.T) *os.File {
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = reader.Close(), writer.Close() })

	size, err := unix.FcntlInt(writer.Fd(), unix.F_GETPIPE_SZ, 0)
	if err == nil {
		_, err = writer.Write(make([]byte, size))
	}
	if err != nil {
		t.Fatal(err)
	}
	return writer
}

func TestCommandsEndAlthoughNoOutputIsRead(t *testing.T) {
	t.Parallel()

	const (
		up        = "posnet up" + freePorts
		hasBlocks = "posnet block 2"
		command   = " -- sh -c 'echo line; touch started; exec sleep 600'"
	)
	for name, c := range map[string]struct {
		line, ready, end string // the last two are optional; $PID is that of the first
		code             int
	}{
		"down":      {up, hasBlocks, "posnet down", 0},
		"signal":    {up, hasBlocks, "kill $PID", 0},
		"deletion":  {up, hasBlocks, "mv .posnet elsewhere", 1},
		"until":     {up + " --until height=2", "", "", 0},
		"timeout":   {up + " --until height=1000000 --timeout 2s", "", "", 1},
		"test":      {"posnet test" + command, "test -e started", "kill $PID", 3},
		"lab check": {"posnet lab check ws://$ADDRESS" + command, "test -e started", "kill $PID", 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			ports, err := freeport.Allocate(1)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(ports.Release)

			s := newProject(t).with("ADDRESS="+ports.Address(0), "TMPDIR="+t.TempDir())
			s.writeNetwork("posnet.yaml", "net", steadily)

			command := s.program.Command(t.Context(), "-c", "exec "+c.line)
			command.Stdout, command.Stderr = fullPipe(t), fullPipe(t)
			if err := command.Start(); err != nil {
				t.Fatal(err)
			}
			exitCode := make(chan int, 1)
			go func() {
				_ = command.Wait() // ProcessState has the result
				exitCode <- command.ProcessState.ExitCode()
			}()

			await.NoError(t, "the command runs", func() error { return s.program.Command(t.Context(), "-c", c.ready).Run() })
			s.with("PID=" + strconv.Itoa(command.Process.Pid)).run(c.end)

			select {
			case code := <-exitCode:
				if code != c.code {
					t.Errorf("got the exit code %d, want %d", code, c.code)
				}
			case <-time.After(await.Timeout):
				t.Error("the command still runs")
			}
		})
	}
}
