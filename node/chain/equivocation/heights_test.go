package equivocation

import (
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestRingAgreesWithAMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var ring heightRing
		var newest, oldest uint64
		var now time.Time
		plain := map[uint64]*heightLog{}

		steps := rapid.OneOf(rapid.IntRange(-2*keptHeights, 2*keptHeights), rapid.IntRange(-2*maxKeptHeights, 2*maxKeptHeights))
		for _, step := range rapid.SliceOf(steps).Draw(t, "steps") {
			now = now.Add(time.Second)
			height := uint64(max(0, int(newest)+step))
			if plain[height] != nil {
				continue
			}
			log := &heightLog{height: height, keepUntil: now.Add(time.Duration(rapid.IntRange(0, 10).Draw(t, "seconds")) * time.Second)}
			ring.add(log, now)

			newest = max(newest, height)
			first := newest - min(newest, keptHeights-1)
			for old, log := range plain {
				if now.Before(log.keepUntil) && newest-old < maxKeptHeights {
					first = min(first, old)
				}
			}
			oldest = max(oldest, first) // a forgotten height never returns
			plain[height] = log
			maps.DeleteFunc(plain, func(old uint64, _ *heightLog) bool { return old < oldest })

			for asked := newest - min(newest, 2*maxKeptHeights); asked <= newest+maxKeptHeights; asked++ {
				if got, ok := ring.get(asked); got != plain[asked] || ok != (got != nil) {
					t.Fatalf("height %d has %v (%v), want %v", asked, got, ok, plain[asked])
				}
			}
			if got, want := ring.list(), slices.Sorted(maps.Keys(plain)); !slices.Equal(got, want) {
				t.Fatalf("got the heights %v, want %v", got, want)
			}
		}
	})
}

func TestOnlyFastChainsKeepMoreHeights(t *testing.T) {
	const first, lateness = 1 << 50, 500 * time.Millisecond

	for interval, want := range map[time.Duration]int{
		time.Second: keptHeights, 50 * time.Millisecond: keptHeights, 10 * time.Millisecond: 50, time.Millisecond: maxKeptHeights,
	} {
		var ring heightRing
		var now time.Time
		for i := range uint64(3 * maxKeptHeights) {
			now = now.Add(interval)
			ring.add(&heightLog{height: first + i, keepUntil: now.Add(lateness)}, now)
		}

		if got := len(slices.DeleteFunc(ring.logs[:], func(log *heightLog) bool { return log == nil })); got != want {
			t.Errorf("with a block every %v, the ring holds %d logs, want %d", interval, got, want)
		}
	}
}
