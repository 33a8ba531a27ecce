package equivocation

import (
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestRingAgreesWithAMap(t *testing.T) {
	const highest = 4 * keptHeights

	rapid.Check(t, func(t *rapid.T) {
		var ring heightRing
		var newest uint64
		plain := map[uint64]*heightLog{}

		for _, height := range rapid.SliceOf(rapid.Uint64Range(0, highest)).Draw(t, "heights") {
			log := &heightLog{height: height}
			ring.add(log)

			plain[height] = log
			newest = max(newest, height)
			maps.DeleteFunc(plain, func(old uint64, _ *heightLog) bool { return newest-old >= keptHeights })

			for asked := range uint64(highest + keptHeights) {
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
