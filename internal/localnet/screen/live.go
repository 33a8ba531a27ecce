package screen

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/watch"
)

const framesPerSecond = 20 // at most

// Live is a running screen. Its other methods are safe for concurrent use while Run runs.
type Live struct{ program *tea.Program }

// NewLive returns the screen of a network on a terminal. Keys of the user call control.
func NewLive(ctx context.Context, network, dir string, control Control, out io.Writer) *Live {
	options := []tea.ProgramOption{
		tea.WithContext(ctx), tea.WithOutput(out), tea.WithFPS(framesPerSecond), tea.WithoutSignalHandler(),
	}
	if os.Getenv("NO_COLOR") != "" { // any value counts, but Bubble Tea only accepts a boolean
		options = append(options, tea.WithEnvironment(append(os.Environ(), "NO_COLOR=1")))
	}

	model := New(network, dir, control, time.Now())
	_, err := exec.LookPath(programName)
	model.program = advisedProgram(os.Args[0], err == nil)

	return &Live{tea.NewProgram(model, options...)}
}

// Run shows the screen until the user quits or the context ends.
func (l *Live) Run() error {
	_, err := l.program.Run()
	if errors.Is(err, tea.ErrProgramKilled) && errors.Is(err, context.Canceled) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("live screen: %w: use --plain", err)
	}
	return nil
}

// Show updates the screen. It returns no error.
func (l *Live) Show(s *watch.Snapshot) error {
	l.program.Send(s)
	return nil
}

// Warn shows a warning for some seconds.
func (l *Live) Warn(w logs.Warning) { l.program.Send(w) }
