package commands

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// resource is a part of a network that only one command at a time may use. Values can be combined with |.
type resource uint8

const (
	// theSpec includes the files that it comes from, and the checkpoints, each of which has a spec.
	theSpec resource = 1 << iota
	// theFaults includes which validators are stopped, because a fault can stop one.
	theFaults
	// theConfirmation is the wait until the nodes have a fault, or no longer have it. It can take half a minute.
	theConfirmation
	// theMiner gives each call its own blocks: an order to mine replaces the previous one.
	theMiner
)

// claim is what a command needs in order to act.
type claim struct {
	resources resource
	// needsSameChain lets the command fail if a reset or a revert comes first. The user meant the chain that is gone.
	needsSameChain bool
}

// Two commands exclude each other if their claims share a resource. All others overlap: an edit may wait for blocks, and
// mining for a validator that the user is about to start. A reset does not wait for mining, which notices it and fails.
//
// An advance of the time needs theSpec until it is stored, so that no checkpoint has the old time with a new block.
//
// A reset, a revert and a checkpoint mean whichever chain the network has in their turn.
var (
	toSet            = claim{resources: theSpec, needsSameChain: true}
	toApplyManifest  = claim{resources: theSpec}
	toUseCheckpoints = claim{resources: theSpec}
	toSaveCheckpoint = claim{resources: theSpec | theFaults | theConfirmation}
	toReplaceChain   = claim{resources: theSpec | theFaults | theConfirmation}
	toStopOrStart    = claim{resources: theFaults, needsSameChain: true}
	toAddFault       = claim{resources: theFaults | theConfirmation, needsSameChain: true}
	toClearFaults    = claim{resources: theFaults | theConfirmation}
	toUpdateFaults   = claim{resources: theFaults}
	toMine           = claim{resources: theMiner, needsSameChain: true}
	toAdvance        = claim{resources: theMiner | theSpec, needsSameChain: true}
)

// turns lets commands act as soon as all resources of their claim are free. Those that need theSpec keep the order of their
// arrival, so that no edit slips in before a revert that waits. Others may overtake, because they may be what it waits for.
// An advance keeps no command waiting while it waits for mining, which can take hours.
//
// A command has at most one turn at a time, and gets all of its resources at once. So no two can wait for each other.
// Only yieldFaults waits within a turn, and only for commands that need nothing else.
type turns struct {
	lifetime context.Context
	network  Supervisor

	mu      sync.Mutex
	busy    resource
	waiting []*turn
}

// turn is the right of one command to its resources.
type turn struct {
	queue     *turns
	resources resource
	granted   chan struct{}
	origin    watch.Network // when the command arrived
}

// take waits for a turn, which the caller must end.
func (q *turns) take(ctx context.Context, c claim) (*turn, error) {
	t := q.enqueue(c.resources)
	select {
	case <-t.granted:
	case <-ctx.Done():
	case <-q.lifetime.Done():
	}

	var err error
	switch {
	case q.lifetime.Err() != nil:
		err = supervisor.ErrClosed
	case ctx.Err() != nil:
		err = context.Cause(ctx)
	case c.needsSameChain:
		err = t.checkChain()
	}
	if err != nil {
		t.end()
		return nil, err
	}
	return t, nil
}

// during calls f in a turn.
func (q *turns) during(ctx context.Context, c claim, f func() error) error {
	t, err := q.take(ctx, c)
	if err != nil {
		return err
	}
	defer t.end()

	return f()
}

func (q *turns) enqueue(r resource) *turn {
	t := &turn{queue: q, resources: r, granted: make(chan struct{}), origin: q.network.State().Network}

	q.mu.Lock()
	defer q.mu.Unlock()

	q.waiting = append(q.waiting, t)
	q.grant()

	return t
}

// grant begins the turns that can begin. The caller holds mu.
func (q *turns) grant() {
	var waiting []*turn
	var reserved resource
	for _, t := range q.waiting {
		if t.resources&(q.busy|reserved) != 0 {
			if awaitsMining := t.resources&q.busy&theMiner != 0; !awaitsMining {
				reserved |= t.resources & theSpec
			}
			waiting = append(waiting, t)
			continue
		}

		q.busy |= t.resources
		close(t.granted)
	}
	q.waiting = waiting
}

// checkChain returns an error if the chain was replaced since the command arrived.
func (t *turn) checkChain() error {
	switch now := t.queue.network.State(); {
	case now.ID != t.origin.ID:
		return errors.New("the network was reset after this command began")
	case now.Reverts != t.origin.Reverts:
		return errors.New("the network was reverted to a checkpoint after this command began")
	}
	return nil
}

// release gives up resources early, before a long wait that another command may have to end.
func (t *turn) release(r resource) {
	q := t.queue
	q.mu.Lock()
	defer q.mu.Unlock()

	if i := slices.Index(q.waiting, t); i >= 0 { // it has none yet
		q.waiting = slices.Delete(q.waiting, i, i+1)
	} else {
		q.busy &^= t.resources & r
	}
	t.resources &^= r
	q.grant()
}

// yieldFaults lets the commands pass that wait only for theFaults, such as the stop of a node that hangs. The turn must
// include theConfirmation. Each command that can pass then ends without another one.
func (t *turn) yieldFaults() {
	t.release(theFaults)
	<-t.queue.enqueue(theFaults).granted
	t.resources |= theFaults
}

// end may be called more than once.
func (t *turn) end() { t.release(t.resources) }
