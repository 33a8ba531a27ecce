package admission

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/types"
)

func TestNextLimit(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name           string
		limit, records int
		latency        time.Duration
		want           int
	}{
		{"records that waited a little too long", 100_000, 20_000, 150 * ms, 33_333},
		{"records that waited far too long", 100_000, 20_000, 500 * ms, 20_000},
		{"more records than the limit", 8_000, 20_000, 200 * ms, 5_000},
		{"never below the minimum", 3_000, 10_000, 10_000 * ms, minPendingRecords},
		{"a slow small block changes nothing", 50_000, loadThreshold - 1, 10_000 * ms, 50_000},
		{"a fast block raises the limit", 8_000, 10, 5 * ms, 9_000},
		{"up to the size of the pool", pool.MaxRecords, 1, ms, pool.MaxRecords},
	} {
		if got := nextLimit(c.limit, c.records, c.latency, 125*ms); got != c.want {
			t.Errorf("%s: %d, want %d", c.name, got, c.want)
		}
	}
}

// Under a constant overload the latency converges to the maximum, whatever the throughput of the
// network, although its nodes together accept twice as many records as each of them. A slow network stops at the
// lowest limit.
func TestLimitConverges(t *testing.T) {
	for _, perSecond := range []float64{40_000, 100_000, 400_000} {
		limit := pool.MaxRecords
		var sum, blocks time.Duration
		for i := range 400 {
			waiting := 2 * limit
			latency := time.Duration(float64(waiting) / perSecond * 1e9)
			if i >= 200 {
				sum, blocks = sum+latency, blocks+1
			}
			limit = nextLimit(limit, waiting, latency, maxExtraLatency)
		}

		want := max(maxExtraLatency, time.Duration(2*minPendingRecords/perSecond*1e9))
		if mean := sum / blocks; mean < want*6/10 || mean > want*12/10 {
			t.Errorf("at %.0f records per second the latency is %v, want about %v", perSecond, mean, want)
		}
	}
}

// simulateHeight simulates a height at which nothing happens while idle, and then a block is decided.
// The records of the block arrive latency before its end.
func (l *LoadLimiter) simulateHeight(idle, deciding, latency time.Duration, records int, round uint32) int {
	l.StartHeight()
	l.SetDeciding(false)
	time.Sleep(idle)
	l.SetDeciding(true)
	time.Sleep(deciding)
	l.SetDeciding(true)
	l.FinishHeight(BlockLoad{Records: records, Round: round, Arrival: types.TimeOf(time.Now().Add(-latency))})
	return l.Limit()
}

// The time that records wait for a builder rule does not count as load, nor do failed rounds and the
// latency without load. Between two blocks no client is rejected.
func TestLimitIgnoresIdleTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &LoadLimiter{clock: clock.System{}, limit: pool.MaxRecords}
		const all, calm = pool.MaxRecords, 400 * time.Millisecond
		if got := l.simulateHeight(time.Hour, calm, time.Hour, 3, 0); got != all {
			t.Errorf("%d after a block that waited for a rule", got)
		}
		if got := l.simulateHeight(time.Hour, calm+maxExtraLatency, time.Hour, 20_000, 0); got != all {
			t.Errorf("%d after a large block that waited for a rule", got)
		}
		if got := l.simulateHeight(0, 2*time.Second, time.Second, 20_000, 1); got != all {
			t.Errorf("%d after a failed round", got)
		}
		if l.checkLoad(all+1) == nil {
			t.Error("the load is not limited while validators decide")
		}
		if got := l.simulateHeight(0, calm, 2*(calm+maxExtraLatency), 20_000, 0); got != 20_000 {
			t.Errorf("%d after a block whose records waited twice as long as allowed", got)
		}
		for range 100 { // as when several old blocks are decided at once
			l.simulateHeight(time.Second, 0, 0, 3, 0)
		}
		for range 100 {
			l.simulateHeight(time.Second, calm, calm, 3, 0)
		}
		if got := l.simulateHeight(0, calm, calm+maxExtraLatency/2, 20_000, 0); got != all {
			t.Errorf("%d although the latency is little higher than without load", got)
		}
		if l.StartHeight(); l.checkLoad(all+1) != nil {
			t.Error("a client is rejected between two blocks")
		}
	})
}

// Records that wait for a lower nonce do not count as load.
func TestBusy(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		queued := make([]*types.Record, minPendingRecords+1)
		for i := range queued {
			queued[i] = f.transfer("alice", 1, uint64(i+1))
		}
		if err := f.submit(queued...); err != nil {
			t.Fatal(err)
		}
		f.limit = minPendingRecords
		f.SetDeciding(true)
		if err := f.Busy(); err != nil || f.recentlyRejected() {
			t.Errorf("with %d queued records: %v", f.Pool.Stats().Queued, err)
		}
		if err := f.submit(f.transfer("alice", 1, 0)); err != nil {
			t.Fatal(err)
		}
		if err := f.Busy(); err != errOverloaded || !f.recentlyRejected() {
			t.Errorf("with %d ready records: %v", f.Pool.Stats().Size, err)
		}
		time.Sleep(StallTimeout + 1)
		if err := f.Busy(); err != errStalled {
			t.Errorf("after %v without a block: %v", StallTimeout, err)
		}
	})
}
