package usercommand

import (
	"context"
	"io"
	"os"
	"os/exec"

	"golang.org/x/term"

	"github.com/posnet/posnet/internal/cli/output"
)

// connectInput gives the standard input to a command that will run in a group of its own, until ctx ends.
//
// Only the foreground group can read a terminal, and only it receives Ctrl-C. So this process keeps the terminal, and
// passes the typed lines through a pipe. That also keeps test runners out of their watch mode.
func connectInput(ctx context.Context, command *exec.Cmd) error {
	if !term.IsTerminal(int(os.Stdin.Fd())) {
		command.Stdin = os.Stdin
		return nil
	}
	if !output.IsInForeground() { // the command would wait for input that belongs to the shell
		return nil
	}

	pipe, err := command.StdinPipe()
	if err != nil {
		return err
	}
	go forwardInput(ctx, pipe)

	return nil
}

func forwardInput(ctx context.Context, pipe io.WriteCloser) {
	defer pipe.Close()

	line := make([]byte, maxLineBytes)
	for awaitInput(ctx) {
		n, err := os.Stdin.Read(line)
		if err != nil { // such as Ctrl-D
			return
		}
		if _, err := pipe.Write(line[:n]); err != nil {
			return
		}
	}
}
