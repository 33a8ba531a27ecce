package validator

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/testkits/await"
)

// watchArgument lets the test program only watch its parent.
const watchArgument = "watch-parent"

func TestMain(m *testing.M) {
	Main("test")
	if len(os.Args) == 2 && os.Args[1] == watchArgument {
		watchParent(os.Stdin, func(byte) { fmt.Print("stop") })
		return
	}
	m.Run()
}

// An orphan would keep its key and its ports, next to the process of the next posnet up.
func TestChildExitsWithoutParent(t *testing.T) {
	for name, tt := range map[string]struct{ input, want string }{
		"the parent is killed":       {"", ""},
		"it requests a stop earlier": {"\n", "stop"},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), await.Timeout)
		defer cancel()

		cmd := exec.CommandContext(ctx, os.Args[0], watchArgument)
		cmd.Stdin = strings.NewReader(tt.input)
		if out, err := cmd.Output(); string(out) != tt.want || cmd.ProcessState.ExitCode() != exitOrphaned {
			t.Errorf("%s: got %q, %v", name, out, err)
		}
	}
}

func TestNodeWithoutFilesFailsItsStart(t *testing.T) {
	stderr := logs.NewStderrWriter(io.Discard, "a", func(logs.Warning) {})

	if err := new(Runner).Run(t.Context(), t.TempDir(), stderr, func(int) {}); kindOf(err) != "start error" {
		t.Errorf("got the %s %v", kindOf(err), err)
	}
}
