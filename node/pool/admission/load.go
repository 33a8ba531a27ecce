package admission

import (
	"sync"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

const (
	// maxExtraLatency is how much longer than without load a record may wait for its block, on
	// average. Most records wait less than three times as long.
	maxExtraLatency = 75 * time.Millisecond
	// minPendingRecords is the lowest limit: one full batch of signatures, and as many records in the block
	// that is being decided. With fewer, small batches and blocks would lower the throughput when it is needed most.
	minPendingRecords = 2 * maxVerifyBatch
	// loadThreshold is the number of records, in a block or left for the next, that count as
	// load.
	loadThreshold = 750
	// baselineBlocks is the number of blocks without load over which the latency is averaged.
	baselineBlocks = 8
	// busyGap is the longest pause between two heights that does not interrupt a busy period.
	busyGap = 20 * time.Millisecond
	// rejectCooldown is how long after a rejection records may arrive that a client sent
	// before it noticed.
	rejectCooldown = time.Second
	// StallTimeout is how long a height may take before the network counts as stalled: many
	// times longer than the largest block.
	StallTimeout = 10 * time.Second
)

var (
	errOverloaded = errdefs.ResourceExhausted.Errorf(
		"the network has more records to commit than it can right now: wait a moment and send this again, and then more slowly")
	errStalled = errdefs.Unavailable.Errorf(
		"the network has not committed a block for more than %v, and too many records are waiting: retry when it continues (posnet status shows which validators are offline)", StallTimeout)
)

// LoadLimiter limits how long accepted records wait for their block when clients send more than
// the network can commit. It rejects records at once instead. The limit of the pool only
// protects the memory: a slow network would need minutes for a full pool.
//
// The limit depends on how long the records of the last block waited. Only the time since the
// chain became busy counts, and only what exceeds the latency without load: a builder rule, a
// pause between blocks or an unavailable validator are not load. Between two heights nothing is
// rejected, because a rule may wait for a pool of any size.
//
// It is safe for concurrent use.
type LoadLimiter struct {
	clock clock.Clock

	mu              sync.Mutex
	limit           int // records that may wait while validators decide
	deciding        bool
	decidingSince   time.Time     // zero before the validators begin to decide
	lastDecided     time.Time     // when the previous height ended
	busySince       time.Time     // when the chain became busy
	baselineLatency time.Duration // of records without load; 0: unknown
	lastRejection   time.Time     // of a client
}

// Limit returns the number of records that may wait while the validators decide on a block.
func (l *LoadLimiter) Limit() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.limit
}

// StartHeight starts the next height.
func (l *LoadLimiter) StartHeight() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.decidingSince, l.lastDecided, l.deciding = time.Time{}, l.clock.Now(), false
}

// SetDeciding records whether the validators decide on a block: there is a candidate.
func (l *LoadLimiter) SetDeciding(deciding bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.deciding = deciding
	if !deciding || !l.decidingSince.IsZero() {
		return
	}
	l.decidingSince = l.clock.Now()
	if l.decidingSince.Sub(l.lastDecided) > busyGap {
		l.busySince = l.decidingSince
	}
}

// DecidingSince returns when the validators began to decide at this height, or the zero time.
func (l *LoadLimiter) DecidingSince() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.decidingSince
}

// BlockLoad describes a block that this node has decided with the others.
type BlockLoad struct {
	Records  int           // in the block
	Left     int           // ready records that are left for the next block
	Round    uint32        // in which the block was decided
	Arrival  types.Time    // average arrival of the records; 0 if none was in the pool
	Interval time.Duration // minimum between two blocks: records wait so long in any case
}

// FinishHeight adjusts the limit to the latency of the records in a block.
func (l *LoadLimiter) FinishHeight(b BlockLoad) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if b.Round > 0 || l.decidingSince.IsZero() || b.Arrival == 0 {
		return
	}
	now := l.clock.Now()
	latency := min(now.Sub(b.Arrival.Std()), now.Sub(l.busySince))
	switch {
	case b.Records+b.Left >= loadThreshold:
	case l.baselineLatency == 0:
		l.baselineLatency = latency
	default:
		l.baselineLatency += (latency - l.baselineLatency) / baselineBlocks
	}
	l.limit = nextLimit(l.limit, b.Records+b.Left, latency, max(l.baselineLatency+maxExtraLatency, b.Interval))
}

// nextLimit returns the limit after a block. If its records waited too long, the limit falls in
// proportion, but at most to a half. Otherwise one slow validator in ten would reject clients for long.
// After records that waited less, the limit grows by an eighth.
//
// It follows the previous limit, not the number of records: each node accepts that many before it
// receives the records of the others. If there are few records, their latency shows that the
// computer is busy, which a lower limit would not change.
func nextLimit(limit, records int, latency, allowed time.Duration) int {
	switch {
	case latency <= allowed:
		limit += limit / 8
	case records >= loadThreshold:
		limit = min(limit, 2*records)
		limit = max(limit/2, int(float64(limit)*float64(allowed)/float64(latency)))
	}
	return min(max(limit, minPendingRecords), pool.MaxRecords)
}

// checkLoad returns an error if too many records wait for more from clients.
func (l *LoadLimiter) checkLoad(waiting int) error {
	l.mu.Lock()
	hasRoom := !l.deciding || waiting <= l.limit
	l.mu.Unlock()

	if hasRoom {
		return nil
	}
	return l.refuse(errOverloaded)
}

// refuse records that a client is rejected, and returns the error for it. A stalled network takes precedence over the reason.
func (l *LoadLimiter) refuse(reason error) error {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.lastRejection = l.clock.Now()
	if l.deciding && l.lastRejection.Sub(l.decidingSince) > StallTimeout {
		return errStalled
	}
	return reason
}

func (l *LoadLimiter) recentlyRejected() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.clock.Now().Sub(l.lastRejection) < rejectCooldown
}
