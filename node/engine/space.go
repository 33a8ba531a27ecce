package engine

import (
	"cmp"
	"time"

	"github.com/posnet/posnet/node/store"
)

const (
	// spaceRetryDelay is about the time that it takes to reclaim the files of pruned blocks.
	spaceRetryDelay = 50 * time.Millisecond
	// spaceCheckInterval is how soon an idle node notices that another program has filled or freed its volume.
	spaceCheckInterval = time.Second
)

// awaitSpace blocks the main loop until a write of a size fits on the volume. It reports false if the engine stops first.
func (e *Engine) awaitSpace(size int) bool {
	for !e.pruner.Space.Request(size) {
		e.health.Beat() // a restart would not help
		e.maintenance.wake()

		retry := make(chan struct{})
		e.clock.AfterFunc(spaceRetryDelay, func() { close(retry) })
		select {
		case <-retry:
		case <-e.options.Data.Failed():
			e.fail(e.options.Data.Err())
			return false
		case <-e.ctx.Done():
			return false
		}
	}

	return true
}

// watchSpace makes the node follow changes of its volume.
func (e *Engine) watchSpace() {
	if !e.pruner.Space.IsLimited() {
		return
	}

	e.every(spaceCheckInterval, func() {
		e.builder.Limits.Bytes = min(e.options.Config.Builder.MaxBytes, e.pruner.Space.MaxBlockBytes())
		e.maintenance.wake()
	})
}

// checkReady returns an error if the node is not ready to serve clients. A full volume explains any lag.
func (e *Engine) checkReady() error {
	return cmp.Or(e.pruner.Space.CheckBlocks(), checkArchive(e.stateSync), e.health.CheckReady())
}

// stagingStore makes state sync wait for space.
type stagingStore struct {
	store.Store
	engine *Engine
}

func (s stagingStore) StageSnapshot(entries ...store.Change) error {
	size := 0
	for _, entry := range entries {
		size += len(entry.Key) + len(entry.Value)
	}

	if !s.engine.awaitSpace(size) {
		return s.engine.ctx.Err()
	}
	return s.Store.StageSnapshot(entries...)
}
