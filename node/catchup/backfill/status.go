package backfill

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
)

// logInterval is the time between two log events about the progress.
const logInterval = 10 * time.Second

// progress is the state of the blocks, or of their seeds.
type progress struct {
	remaining uint64 // that a peer offers
	obstacle  string // why they do not arrive; empty if they do
}

func (p progress) isActive() bool { return p.remaining > 0 && p.obstacle == "" }

// reaches reports whether a height will be there, if that of another one is the lowest so far.
func (p progress) reaches(height, lowest uint64) bool {
	return height >= lowest || (p.isActive() && height >= lowest-p.remaining)
}

// blockProgress returns the progress of the blocks below a height.
func (f *Fetcher) blockProgress(earliest uint64) progress {
	missing := gap{floor: f.Retention.Floor(), earliest: earliest}
	if missing.isEmpty() {
		return progress{}
	}

	connected, unproven := f.Peers.Connected(), f.changes.wanted()
	remaining, deliversBlocks := f.blocks.offer(missing, connected)
	_, deliversChanges := f.changes.offer(unproven, connected)

	p := progress{remaining: remaining}
	switch {
	case remaining == 0:
	case f.lacksSpace.Load():
		p.obstacle = "the volume has too little free space, on its disk or within storage.size"
	case !unproven.isEmpty() && !deliversChanges:
		p.obstacle = fmt.Sprintf("the peers do not deliver the validator set of block %d", unproven.floor)
	case !deliversBlocks:
		p.obstacle = "the peers do not deliver the blocks that they announce"
	}
	return p
}

// seedProgress returns the progress of the seeds of stored blocks. A peer does not announce its seeds, so one that has
// none offers nothing.
func (f *Fetcher) seedProgress(seedless gap) progress {
	if seedless.isEmpty() || f.lacksSpace.Load() {
		return progress{}
	}

	if remaining, isCredible := f.seeds.offer(seedless, f.Peers.Connected()); isCredible {
		return progress{remaining: remaining}
	}
	return progress{}
}

// Status returns the progress, and the earliest height that goes with it.
func (f *Fetcher) Status() (status message.Backfill, earliest uint64) {
	earliest = f.FirstProvenHeight()
	seedless, _ := f.seeds.missing() // an error of the store stops the node

	p := f.blockProgress(earliest)
	if p.remaining == 0 {
		p = f.seedProgress(seedless)
	}

	return message.Backfill{
		Active: p.isActive(), Remaining: p.remaining, Obstacle: p.obstacle,
		ExecutedFrom: max(earliest, f.Store.FirstExecutedHeight()), DrawsFrom: max(earliest, seedless.earliest),
	}, earliest
}

// WillHave reports whether the node is fetching what a request has missed, or has got it since.
func (f *Fetcher) WillHave(m errdefs.Missing) bool {
	if isKept := m.Height >= f.Retention.Floor(); isKept && f.IsConnecting() {
		return true // a client that has lost its connection in a restart returns sooner than the peers
	}

	proven := f.FirstProvenHeight()
	if !m.IsDraw || m.Height < proven {
		return m.Height > 0 && f.blockProgress(proven).reaches(m.Height, proven)
	}

	seedless, err := f.seeds.missing()
	return err == nil && f.seedProgress(seedless).reaches(m.Height, seedless.earliest)
}

// progressLog logs the start of a backfill, its progress and its end.
type progressLog struct {
	log       *slog.Logger
	isRunning bool
	loggedAt  time.Time
}

func (p *progressLog) advance(earliest, remaining uint64, now time.Time) {
	switch {
	case !p.isRunning:
		p.log.Info("backfill started", "oldest", earliest, "remaining", remaining)
	case now.Sub(p.loggedAt) >= logInterval:
		p.log.Info("backfill continues", "oldest", earliest, "remaining", remaining)
	default:
		return
	}

	p.isRunning = true
	p.loggedAt = now
}

func (p *progressLog) finish(earliest uint64) {
	if p.isRunning {
		p.isRunning = false
		p.log.Info("backfill ended", "oldest", earliest)
	}
}
