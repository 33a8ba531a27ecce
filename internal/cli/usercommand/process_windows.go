package usercommand

import (
	"context"
	"os"
)

// awaitInput leaves the wait to the read, so the first line after the end of a command is lost.
func awaitInput(ctx context.Context) bool { return ctx.Err() == nil }

// Signal kills the process, because Windows has no signal for a single one.
func Signal(p *os.Process, _ os.Signal) {
	_ = p.Kill() // it may have exited meanwhile
}
