package supervisor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/localnet/readiness"
	"github.com/posnet/posnet/node/health/catchup"
)

// ReadyTimeout limits the wait for nodes that start. Four need less than a second, but 100 on two cores can
// need a minute. It begins again while a node catches up.
const ReadyTimeout = 3 * time.Minute

// PollInterval is the time between two polls of nodes that start. It keeps the rate of requests constant.
func PollInterval(nodes int) time.Duration {
	return time.Duration(max(nodes, 1)) * 5 * time.Millisecond
}

// Await polls the nodes until a wait ends. After each other poll, it reports why the wait continues. It fails at once
// if an awaited node exits.
func (s *Supervisor) Await(ctx context.Context, w *readiness.Wait, timeout time.Duration, report func(reason error)) error {
	poller := newStatePoller()
	defer poller.Close()

	err := pollUntilReady(ctx, w, timeout, report, s.State, func(targets State) *nodemonitor.Snapshot {
		return poller.Poll(ctx, pollTargets(targets.Network))
	})
	if overdue, isOverdue := errors.AsType[overdueError](err); isOverdue {
		return fmt.Errorf("%s is not ready after %v: %w%s: see %s",
			cmp.Or(w.Name(), s.Name), timeout, overdue.error, s.ProgramNote(), s.Journal.InDir("logs", s.Name))
	}
	return err
}

// overdueError is the reason why a wait was still pending at the end of its time.
type overdueError struct{ error }

func pollUntilReady(
	ctx context.Context, w *readiness.Wait, timeout time.Duration, report func(reason error),
	current func() State, poll func(State) *nodemonitor.Snapshot,
) error {
	deadline := catchup.NewDeadline(timeout, time.Now())

	for {
		targets := current()

		var processes []readiness.Process
		for _, p := range targets.Processes {
			processes = append(processes, readiness.Process{Node: p.Node, ExitErr: p.ExitErr})
		}
		if err := w.CheckProcesses(processes); err != nil {
			return err
		}

		polled := poll(targets)
		state, reason := w.Check(targets.Nodes, polled, time.Now())
		if state != readiness.Pending {
			return reason
		}
		report(reason)

		deadline.Observe(polled.Heights(), time.Now())
		if !pause.For(ctx, PollInterval(len(targets.Nodes))) {
			return ErrClosed
		}
		if deadline.IsOver(time.Now()) {
			return overdueError{reason}
		}
	}
}
