// Package heapfloor makes the program of a node collect garbage less often while it commits many records.
//
// Go collects when the heap has doubled. A node with a small state then collects a dozen times per second under load,
// which takes a tenth of its processor time. A fixed GOGC would also multiply a large state, and a fixed minimum would
// multiply the memory of a hundred idle nodes. So the minimum applies only under load, and only to a small heap.
//
// GOMEMLIMIT still caps the heap, and a GOGC in the environment turns this package off. It changes the whole process,
// so only programs may use it, and no library.
package heapfloor

import (
	"context"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// floorBytes is the heap at which a loaded node collects at the earliest.
	floorBytes = 64 << 20
	// heavyRate is the number of records per second from which a node is loaded.
	heavyRate = 1000
	// sampleInterval is the least time between two readings of the load.
	sampleInterval = time.Second
	// coolDown is how long the floor outlasts the load. It bridges the gaps between blocks.
	coolDown = 10 * time.Second

	defaultPercent = 100
	// maxPercent limits the overshoot if the live heap jumps within one interval.
	maxPercent = 400
	// percentStep avoids small changes, because each one stops all goroutines for a moment.
	percentStep = 25
)

// Run adapts the collector until ctx ends. records returns how many the node has committed. An idle program is never
// woken: without load, Run looks only after a collection.
func Run(ctx context.Context, records func() uint64) {
	if os.Getenv("GOGC") != "" {
		return
	}

	meter := loadMeter{at: time.Now(), records: records()}
	current := defaultPercent
	defer debug.SetGCPercent(defaultPercent)

	for {
		if current == defaultPercent && !receive(ctx, nextCollection()) {
			return
		}
		if !receive(ctx, time.After(sampleInterval)) {
			return
		}

		isLoaded := meter.sample(time.Now(), records())
		if wanted := percentFor(isLoaded, liveBytes()); wanted != current {
			debug.SetGCPercent(wanted)
			current = wanted
		}
	}
}

// percentFor returns the GOGC with which the heap grows to about floorBytes, or doubles if that is more.
func percentFor(isLoaded bool, live uint64) int {
	if !isLoaded {
		return defaultPercent
	}

	growth := int(100*floorBytes/max(live, 1)) - 100
	return min(max(growth-growth%percentStep, defaultPercent), maxPercent)
}

// loadMeter follows the rate of records.
type loadMeter struct {
	at          time.Time // of the last sample
	records     uint64
	loadedUntil time.Time
}

// sample reports whether the node is loaded, or was until recently.
func (m *loadMeter) sample(now time.Time, records uint64) bool {
	added := records - min(records, m.records)
	if float64(added) >= heavyRate*now.Sub(m.at).Seconds() {
		m.loadedUntil = now.Add(coolDown)
	}

	m.at = now
	m.records = records
	return now.Before(m.loadedUntil)
}

func receive[T any](ctx context.Context, event <-chan T) bool {
	select {
	case <-event:
		return true
	case <-ctx.Done():
		return false
	}
}

// nextCollection returns a channel that is closed after the next garbage collection.
func nextCollection() <-chan struct{} {
	done := make(chan struct{})
	runtime.AddCleanup(new(*byte), func(done chan struct{}) { close(done) }, done) // Go batches small objects without pointers

	return done
}

func liveBytes() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)

	return sample[0].Value.Uint64()
}
