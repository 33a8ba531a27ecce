package nettest

import (
	"encoding/binary"
	"math"
	"time"
)

const (
	// bucketGrowth is the ratio between the limits of two buckets: latencies are rounded up by at most 2%.
	bucketGrowth = 1.02
	// maxBuckets reach from a millisecond to more than four days. Longer latencies count in the last one.
	maxBuckets = 1000
)

// LatencyResolution is the fraction by which a latency in the status of a test can be rounded up.
const LatencyResolution = bucketGrowth - 1

var logGrowth = math.Log(bucketGrowth)

// Histogram counts latencies in buckets of exponential size. The zero value is empty.
type Histogram []int64

// Add counts a latency n times.
func (h *Histogram) Add(latency time.Duration, n int64) {
	milliseconds := max(1, float64(latency)/float64(time.Millisecond))
	bucket := min(int(math.Ceil(math.Log(milliseconds)/logGrowth)), maxBuckets-1)

	if missing := bucket + 1 - len(*h); missing > 0 {
		*h = append(*h, make(Histogram, missing)...)
	}
	(*h)[bucket] += n
}

// plus returns the sum of h and a multiple of other.
func (h Histogram) plus(factor int64, other Histogram) Histogram {
	sum := make(Histogram, min(max(len(h), len(other)), maxBuckets))
	copy(sum, h)
	for i := range min(len(other), len(sum)) {
		sum[i] += factor * other[i]
	}
	return sum
}

// percentile returns the latency that so many percent do not exceed. It is zero for an empty histogram.
func (h Histogram) percentile(percent int64) time.Duration {
	bucket, ok := h.bucketAt(percent)
	if !ok {
		return 0
	}
	return time.Duration(math.Pow(bucketGrowth, float64(bucket)) * float64(time.Millisecond)).Round(time.Microsecond)
}

func (h Histogram) count() (total int64) {
	for _, n := range h {
		total += n
	}
	return total
}

func (h Histogram) bucketAt(percent int64) (bucket int, ok bool) {
	total := h.count()

	var below int64
	for i, n := range h {
		below += n
		if n > 0 && 100*below >= percent*total {
			return i, true
		}
	}
	return 0, false
}

// percentileWith also counts the ages of waiting transfers. An age is a lower bound of a latency, so it can raise
// the percentile, but not lower it. If the raised percentile is itself such an age, it is a lower bound, too.
func (h Histogram) percentileWith(ages Histogram, percent int64) (latency time.Duration, isLowerBound bool) {
	all := h.plus(1, ages)
	if own := h.percentile(percent); own >= all.percentile(percent) {
		return own, false
	}

	bucket, _ := all.bucketAt(percent)
	isMostlyAges := bucket < len(ages) && 2*ages[bucket] >= all[bucket]
	return all.percentile(percent), isMostlyAges
}

// encode returns the form for the status, where a list would take a line for each bucket.
func (h Histogram) encode() []byte {
	var data []byte
	for _, n := range h[:min(len(h), maxBuckets)] {
		data = binary.AppendVarint(data, n)
	}
	return data
}

func decodeHistogram(data []byte) Histogram {
	h := make(Histogram, 0, len(data))
	for {
		n, size := binary.Varint(data)
		if size <= 0 {
			return h
		}
		h = append(h, n)
		data = data[size:]
	}
}
