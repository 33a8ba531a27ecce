package heapfloor

import (
	"context"
	"errors"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/test/await"
)

func TestOnlyASmallHeapGrowsAndOnlyUnderLoad(t *testing.T) {
	for live := uint64(0); live < 4*floorBytes; live += 1 << 20 {
		if percent := percentFor(false, live); percent != defaultPercent {
			t.Fatalf("%d bytes without load: GOGC is %d", live, percent)
		}

		goal := live + live*uint64(percentFor(true, live))/100
		isNearFloor := goal >= floorBytes*7/8 || goal == 5*live
		if goal < 2*live || goal > max(2*live, floorBytes) || !isNearFloor {
			t.Fatalf("%d bytes under load grow to %d", live, goal)
		}
	}
}

func TestLoadOutlastsAGapButNotARest(t *testing.T) {
	now := time.Unix(0, 0)
	m := loadMeter{at: now, records: 1_000_000}

	for _, step := range []struct {
		name    string
		after   time.Duration
		records uint64
		want    bool
	}{
		{"a long chain is no load", time.Second, 1_000_000, false},
		{"a light load", time.Minute, 1_030_000, false},
		{"a heavy one", time.Second, 1_032_000, true},
		{"a gap between blocks", coolDown / 2, 1_032_000, true},
		{"a rest", coolDown, 1_032_000, false},
		{"a failed reading", time.Second, 0, false},
	} {
		now = now.Add(step.after)
		if got := m.sample(now, step.records); got != step.want {
			t.Errorf("%s: loaded is %v", step.name, got)
		}
	}
}

func gcPercent() uint64 {
	sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

func TestRunChangesTheCollectorUntilItEnds(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(defaultPercent))
	var records atomic.Uint64
	load := func() uint64 { return records.Add(1 << 40) }

	t.Setenv("GOGC", "100")
	Run(t.Context(), load) // it returns at once, because the user has chosen

	t.Setenv("GOGC", "")
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		Run(ctx, load)
		close(done)
	}()

	await.NoError(t, "a larger heap", func() error {
		runtime.GC()
		if gcPercent() == defaultPercent {
			return errors.New("GOGC has its default")
		}
		return nil
	})

	cancel()
	<-done
	if got := gcPercent(); got != defaultPercent {
		t.Errorf("GOGC is %d afterwards", got)
	}
}
