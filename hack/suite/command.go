package main

import (
	"cmp"
	"context"
	"os"
	"os/exec"
	"time"
)

// interruptTimeout is how long an interrupted command may take to end before it is killed.
const interruptTimeout = 10 * time.Second

// goCommand returns a go command with the directory and the environment of the job.
func (j job) goCommand(ctx context.Context, args ...string) *exec.Cmd {
	return j.command(ctx, cmp.Or(os.Getenv("GO"), "go"), args...)
}

func (j job) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = j.dir
	cmd.Env = append(cmd.Environ(), j.env...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = interruptTimeout
	return cmd
}
