package engine

import (
	"time"

	"github.com/posnet/posnet/node/internal/pruning"
)

// maxMaintenance is how long maintenance works before it pauses for as long. It then does not
// delay other work, for example after a restart with many blocks to audit.
const maxMaintenance = 10 * time.Millisecond

func newPruner(o Options) *pruning.Pruner {
	return pruning.New(pruning.Config{
		Genesis: o.Genesis, Store: o.Data.Store, Storage: o.Config.Storage, Peers: len(o.Config.Peers), Logger: o.Logger,
	})
}

// runMaintenance does work that no block waits for, with at most half a core. Between blocks, backfill can take two.
func (e *Engine) runMaintenance() {
	if e.pruner.Space.IsLimited() {
		e.every(spaceCheckInterval, e.checkSpace)
	}

	for !e.stopping() {
		start, busy := e.clock.Now(), true
		for busy && e.clock.Now().Sub(start) < maxMaintenance {
			busy = e.maintain()
		}
		if busy {
			e.pauseMaintenance(e.clock.Now().Sub(start))
			continue
		}

		select {
		case <-e.wake:
		case <-e.ctx.Done():
		}
	}
}

// pauseMaintenance waits for a time. During backfill, it waits at most until the validators have decided on their block.
func (e *Engine) pauseMaintenance(d time.Duration) {
	over := make(chan struct{})
	e.clock.AfterFunc(d, func() { close(over) })

	for !e.backfill.mayContinueWithoutPause() {
		select {
		case <-e.wake: // as after each commit; no work is missed, because maintain runs after the pause
		case <-over:
			return
		case <-e.ctx.Done():
			return
		}
	}
}

// wakeMaintenance announces work for maintain.
func (e *Engine) wakeMaintenance() {
	select {
	case e.wake <- struct{}{}:
	default:
	}
}

// maintain serves a request for a snapshot, audits draws, derives old events, prunes a block, and backfills. It reports
// whether there was anything to do. Each call does all of them, so that peers cannot stop the others by requests.
func (e *Engine) maintain() bool {
	served, audited := e.snapshotServer.Work(), e.auditBatch()
	derived, err := e.events.Step()
	if err != nil {
		e.fail(err)
		return false
	}

	wanted := min(e.snapshotServer.Oldest(), e.events.FirstNeededHeight())
	pruned, err := e.pruner.Step(e.auditor.FirstNeededHeight(), wanted)
	if err != nil {
		e.fail(err)
		return false
	}
	if newest := e.snapshotServer.Newest(); pruned && newest > 0 && newest+1 < e.chain.EarliestHeight() {
		select {
		case e.calls <- e.replaceSnapshot:
		default: // the main loop may be waiting for the pruner
		}
	}

	backfilled, err := e.backfill.step()
	if err != nil {
		e.fail(err)
	}
	return served || audited || derived || pruned || backfilled
}

// auditBatchSize is the number of draws per round of maintenance. The pruner's look at the volume costs as much as one.
const auditBatchSize = 32

// auditBatch reports whether there was a draw to audit.
func (e *Engine) auditBatch() bool {
	audited := 0
	for audited < auditBatchSize && e.auditor.AuditNext() {
		audited++
	}
	return audited > 0
}

// replaceSnapshot takes a snapshot after the limit in bytes or a lack of space has cost the last one its blocks. The next commit would do
// that too, but it may wait for a validator that needs the snapshot.
func (e *Engine) replaceSnapshot() {
	if err := e.snapshotServer.TakeSnapshot(e.chain.PersistedStateHeight()); err != nil {
		e.fail(err)
	}
}
