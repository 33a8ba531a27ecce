// Package workcount counts the most expensive operations of this process. Counts show small gains that times
// hide, because they do not depend on the speed of the host.
//
// It does not import Prometheus: clients verify signatures too, and should not have to compile it.
package workcount

import (
	"slices"
	"sync/atomic"
)

// batchLimits are the largest sizes of the buckets. A signature gets noticeably cheaper from each to the next.
var batchLimits = [...]int{1, 4, 16, 64, 256, 1024}

var (
	batches    [len(batchLimits) + 1]atomic.Uint64
	signatures atomic.Uint64
	syncs      atomic.Uint64
)

// AddBatch counts signatures that were verified together.
func AddBatch(size int) {
	bucket, _ := slices.BinarySearch(batchLimits[:], size)
	batches[bucket].Add(1)
	signatures.Add(uint64(size))
}

// Batches returns the number of batches and of their signatures, and the number of batches up to each size.
func Batches() (count, sum uint64, upTo map[float64]uint64) {
	upTo = map[float64]uint64{}
	for i, limit := range batchLimits {
		count += batches[i].Load()
		upTo[float64(limit)] = count
	}

	return count + batches[len(batchLimits)].Load(), signatures.Load(), upTo
}

// AddSync counts a sync of a file or directory.
func AddSync() { syncs.Add(1) }

// Syncs returns the number of syncs.
func Syncs() uint64 { return syncs.Load() }
