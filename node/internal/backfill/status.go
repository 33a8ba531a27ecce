package backfill

import (
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// reportDelay is the time after which the status includes backfilled blocks.
	//
	// A client of release 0.5.0 looks for its record, and then checks in the status that the node has all blocks since the
	// record was signed. If the block arrived between the two requests, the client would take the record as dropped, and pay
	// again. The delay is far longer than the time between those requests.
	reportDelay = 2 * time.Second
	// logInterval is the time between two log events about the progress.
	logInterval = 10 * time.Second
)

// Status returns the progress, and the earliest height that goes with it.
func (f *Fetcher) Status() (status message.Backfill, earliest uint64) {
	stored := f.Store.EarliestHeight() // first, so that its write is among the recent ones
	earliest = f.recent.earliestBefore(stored, f.Clock.Now())

	remaining, isCredible := f.sources.offer(gap{floor: f.Retention.Floor(), earliest: earliest}, f.Peers.Connected())
	status = message.Backfill{Remaining: remaining, ExecutedFrom: max(earliest, f.Store.FirstExecutedHeight())}

	switch unproven := f.unproven.Load(); {
	case earliest > stored:
		status.Active = true
		status.Remaining = max(remaining, earliest-stored)
	case remaining == 0:
	case unproven+1 >= earliest:
		status.Obstacle = fmt.Sprintf("the validator set of block %d is pruned, so the node cannot verify its certificate", unproven)
	case f.lacksSpace.Load():
		status.Obstacle = "the volume has too little free space"
	case !isCredible:
		status.Obstacle = "the peers do not deliver the blocks that they announce"
	default:
		status.Active = true
	}
	return status, earliest
}

// recentWrites has the writes that are in progress or younger than reportDelay, the oldest first.
type recentWrites struct {
	mu     sync.Mutex
	writes []recentWrite
}

type recentWrite struct {
	earliest uint64 // before the write
	hasEnded bool
	endedAt  time.Time
}

func (w recentWrite) isReported(now time.Time) bool {
	return w.hasEnded && now.Sub(w.endedAt) >= reportDelay
}

func (r *recentWrites) begin(earliest uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.writes = append(r.writes, recentWrite{earliest: earliest})
}

func (r *recentWrites) end(now time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()

	last := &r.writes[len(r.writes)-1]
	last.hasEnded = true
	last.endedAt = now
	r.writes = slices.DeleteFunc(r.writes, func(w recentWrite) bool { return w.isReported(now) })
}

// earliestBefore returns the earliest height without the recent writes.
func (r *recentWrites) earliestBefore(earliest uint64, now time.Time) uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()

	for _, w := range r.writes {
		if !w.isReported(now) {
			earliest = max(earliest, w.earliest)
		}
	}
	return earliest
}

// progressLog logs the start of a backfill, its progress and its end.
type progressLog struct {
	log       *slog.Logger
	isRunning bool
	loggedAt  time.Time
}

func (p *progressLog) advance(g gap, remaining uint64, now time.Time) {
	switch {
	case !p.isRunning:
		p.log.Info("backfill started", "oldest", g.earliest, "remaining", remaining)
	case now.Sub(p.loggedAt) >= logInterval:
		p.log.Info("backfill continues", "oldest", g.earliest, "remaining", remaining)
	default:
		return
	}

	p.isRunning = true
	p.loggedAt = now
}

func (p *progressLog) finish(g gap) {
	if p.isRunning {
		p.isRunning = false
		p.log.Info("backfill ended", "oldest", g.earliest)
	}
}
