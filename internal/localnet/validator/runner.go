package validator

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/posnet/posnet/internal/localnet/logs"
)

// ErrPark is the cause of a canceled context that lets a Runner close the node, but keep its process for the next run in the
// same directory. That halves the time of a revert. Wherever the process cannot be kept, the cause has the effect of ErrKill.
var ErrPark = errors.Join(errors.New("the process is parked"), ErrKill)

// Runner runs the validators of one network. It is safe for concurrent use.
type Runner struct {
	IsDisposable bool // see node.Options.IsDisposable

	parked sync.Map // of *child, by directory
}

// Run runs a validator in a child process. dir has its keys, config and data. Run calls onStart when the
// process has started, and returns the reason when it has exited. If ctx ended before, the error is that
// of a shutdown that failed. ErrKill and ErrPark, as the cause of that end, choose how the process stops.
func (r *Runner) Run(ctx context.Context, dir string, stderr *logs.StderrWriter, onStart func(pid int)) error {
	c, err := r.resumeOrStart(dir, stderr)
	if err != nil {
		return StartError{err}
	}
	onStart(c.cmd.Process.Pid)

	select {
	case <-c.exited:
	case <-ctx.Done():
	}

	if errors.Is(context.Cause(ctx), ErrPark) && c.park() {
		r.parked.Store(dir, c)
		return nil
	}
	return c.wait(ctx)
}

func (r *Runner) resumeOrStart(dir string, stderr *logs.StderrWriter) (*child, error) {
	if c, isParked := r.take(dir); isParked && c.resume(stderr) {
		return c, nil
	}

	if r.IsDisposable {
		return startChild(dir, stderr, disposableFlag)
	}
	return startChild(dir, stderr)
}

func (r *Runner) take(dir string) (c *child, isParked bool) {
	value, _ := r.parked.LoadAndDelete(dir)
	c, isParked = value.(*child)

	return c, isParked
}

// KillParked ends the parked processes, except for those of some directories.
func (r *Runner) KillParked(except ...string) {
	for key := range r.parked.Range {
		dir, _ := key.(string)
		if slices.Contains(except, dir) {
			continue
		}

		if c, isParked := r.take(dir); isParked {
			c.kill()
		}
	}
}
