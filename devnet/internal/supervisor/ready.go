package supervisor

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/devnet/internal/readiness"
	"github.com/posnet/posnet/internal/protocol/catchup"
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

	deadline := catchup.NewDeadline(timeout, time.Now())

	for {
		targets := s.State()

		var processes []readiness.Process
		for _, p := range targets.Processes {
			processes = append(processes, readiness.Process{Node: p.Node, ExitErr: p.ExitErr})
		}
		if err := w.CheckProcesses(processes); err != nil {
			return err
		}

		polled := poller.Poll(ctx, pollTargets(targets.Network))
		state, reason := w.Check(targets.Nodes, polled, time.Now())
		if state != readiness.Pending {
			return reason
		}
		report(reason)

		deadline.Observe(polled.Heights(), time.Now())
		if ctx.Err() == nil && deadline.IsOver(time.Now()) {
			return fmt.Errorf("%s is not ready after %v: %w%s: see %s",
				cmp.Or(w.Name(), s.Name), timeout, reason, s.ProgramNote(), s.Journal.InDir("logs", s.Name))
		}

		select {
		case <-ctx.Done():
			return ErrClosed
		case <-time.After(PollInterval(len(targets.Nodes))):
		}
	}
}
