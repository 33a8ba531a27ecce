package devnet

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/devnet/internal/readiness"
	"github.com/posnet/posnet/devnet/watch"
)

// readyTimeout limits the wait for nodes that start. Four need less than a second, but 100 on two cores can
// need a minute.
const readyTimeout = 3 * time.Minute

// startPollInterval is the time between two polls of nodes that start. It keeps the rate of requests constant.
func startPollInterval(nodes int) time.Duration {
	return time.Duration(max(nodes, 1)) * 5 * time.Millisecond
}

// WaitReady waits until all nodes that are not stopped have caught up, and a quorum votes. It fails if such a node
// exits, when ctx ends, and after three minutes. It does not wait for an archive whose next block all nodes have pruned.
func (n *Network) WaitReady(ctx context.Context) error {
	n.change.Lock()
	isClosed := n.closed
	n.change.Unlock()
	if isClosed {
		return errClosed
	}

	err := n.awaitReady(ctx, "", readyTimeout)
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("network %s is not ready: %w", n.Name(), context.Cause(ctx))
	}
	return err
}

// awaitReady waits until clients can use the node with a name. Without a name, it waits for all nodes that are
// not stopped, and for a quorum. It fails at once if such a node exits. It does not wait for changes of stake,
// because their blocks can take until the user mines them.
func (n *Network) awaitReady(ctx context.Context, name string, timeout time.Duration) error {
	return n.await(ctx, readiness.NewWait(name), timeout, func(error) {})
}

// await polls the nodes until a wait ends. After each other poll, it reports why the wait continues.
func (n *Network) await(ctx context.Context, w *readiness.Wait, timeout time.Duration, report func(reason error)) error {
	poller := newStatePoller()
	defer poller.Close()

	deadline := time.After(timeout)

	for {
		if err := w.CheckProcesses(n.processStates()); err != nil {
			return err
		}

		targets := n.Targets()
		s := poller.Poll(ctx, pollTargets(targets))

		state, reason := w.Check(targets.Nodes, s, time.Now())
		if state != readiness.Pending {
			return reason
		}
		report(reason)

		select {
		case <-ctx.Done():
			return errClosed
		case <-deadline:
			return fmt.Errorf("%s is not ready after %v: %w%s: see %s",
				cmp.Or(w.Name(), n.Name()), timeout, reason, n.programNote(), n.commands.posnet("logs", n.Name()))
		case <-time.After(startPollInterval(len(targets.Nodes))):
		}
	}
}

// newStatePoller returns a poller for a caller that shows no blocks. Another one would first fetch a thousand from each node.
func newStatePoller() *nodemonitor.Poller {
	return nodemonitor.NewPoller(nodemonitor.Options{Trusted: true, IsBrief: true})
}

func pollTargets(n watch.Network) nodemonitor.Network {
	polled := nodemonitor.Network{ID: n.ID}
	for _, node := range n.Nodes {
		polled.Targets = append(polled.Targets, node.Target)
	}

	return polled
}

func (n *Network) processStates() (processes []readiness.Process) {
	n.mu.Lock()
	defer n.mu.Unlock()

	for _, v := range n.validators {
		processes = append(processes, readiness.Process{Node: v.node, ExitErr: v.exitErr})
	}
	return processes
}
