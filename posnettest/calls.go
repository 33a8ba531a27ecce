package posnettest

import (
	"context"
	"maps"
	"sync"
)

// callTable has the running methods of a Network.
type callTable struct {
	mu       sync.Mutex
	running  map[chan struct{}]context.CancelCauseFunc // each channel is closed when its call has finished
	isClosed bool
}

func newCallTable() *callTable {
	return &callTable{running: map[chan struct{}]context.CancelCauseFunc{}}
}

func (t *callTable) begin() (_ context.Context, finish func(), isOpen bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.isClosed {
		return nil, nil, false
	}

	ctx, cancel := context.WithCancelCause(context.Background())
	finished := make(chan struct{})
	t.running[finished] = cancel

	return ctx, func() {
		t.mu.Lock()
		defer t.mu.Unlock()

		delete(t.running, finished)
		cancel(nil)
		close(finished)
	}, true
}

// end cancels the running calls, and waits for them.
func (t *callTable) end(cause error) {
	t.mu.Lock()
	running := maps.Clone(t.running)
	t.mu.Unlock()

	for _, cancel := range running {
		cancel(cause)
	}
	for finished := range running {
		<-finished
	}
}

// close refuses later calls.
func (t *callTable) close() {
	t.mu.Lock()
	defer t.mu.Unlock()

	t.isClosed = true
}
