package nettest

import (
	"slices"
	"testing"
	"time"
)

func TestHistogramRoundsUpByAtMostTwoPercent(t *testing.T) {
	var h Histogram
	for _, latency := range []time.Duration{time.Millisecond, 1010 * time.Microsecond, 77 * time.Millisecond, time.Minute, 96 * time.Hour} {
		h.Add(latency, 1)

		if got := h.percentile(100); got < latency || got > latency+latency/50 {
			t.Errorf("%v counts as %v", latency, got)
		}
	}
}

func TestHistogramCountsExtremesInItsOuterBuckets(t *testing.T) {
	var h Histogram
	h.Add(-time.Second, 1)
	h.Add(0, 2)
	h.Add(1000*time.Hour, 4)

	if len(h) != maxBuckets || h[0] != 3 || h[maxBuckets-1] != 4 {
		t.Errorf("the %d buckets are %v", len(h), h)
	}
}

func TestHistogramPercentileIsNotExceededByThatShare(t *testing.T) {
	h := Histogram{0, 100, 98, 2}

	for percent, want := range map[int64]int64{0: 1020, 50: 1020, 51: 1040, 99: 1040, 100: 1061} {
		if got := h.percentile(percent); got != time.Duration(want)*time.Microsecond {
			t.Errorf("p%d is %v, want %d µs", percent, got, want)
		}
	}
	if got := (Histogram{0, 0}).percentile(50); got != 0 {
		t.Errorf("the median of no latency is %v", got)
	}
}

func TestHistogramSumHasTheBucketsOfBoth(t *testing.T) {
	short, long := Histogram{1, 2}, Histogram{5, 5, 5}

	if got := short.plus(2, long); !slices.Equal(got, Histogram{11, 12, 10}) {
		t.Errorf("the sum is %v", got)
	}
	if got := long.plus(-1, short); !slices.Equal(got, Histogram{4, 3, 5}) || long[0] != 5 {
		t.Errorf("the difference is %v, and leaves %v", got, long)
	}
}

func TestHistogramSurvivesTheStatus(t *testing.T) {
	h := Histogram{0, 1, 1 << 40, 0}
	data := h.encode()

	if got := decodeHistogram(data); !slices.Equal(got, h) {
		t.Errorf("got %v", got)
	}
	if got := decodeHistogram(data[:4]); !slices.Equal(got, h[:2]) {
		t.Errorf("truncated data has %v", got)
	}
}

// A faulty load generator can report any number of buckets.
func TestHistogramIsLimited(t *testing.T) {
	huge := make(Histogram, maxBuckets+1)

	if sum, stored := (Histogram{}).plus(1, huge), decodeHistogram(huge.encode()); len(sum) != maxBuckets || len(stored) != maxBuckets {
		t.Errorf("a sum has %d buckets, and the status %d", len(sum), len(stored))
	}
}

func TestPercentileWithWaitingTransfers(t *testing.T) {
	histogram := func(milliseconds []int) (h Histogram) {
		for _, n := range milliseconds {
			h.Add(time.Duration(n)*time.Millisecond, 1)
		}
		return h
	}

	for name, tt := range map[string]struct {
		committed, ages []int
		want            int
		isLowerBound    bool
	}{
		"none waits":                    {[]int{10, 20, 30}, nil, 20, false},
		"young ones do not lower it":    {[]int{10, 20, 30}, []int{1, 2, 3, 4}, 20, false},
		"one is as old as the median":   {[]int{10, 20, 30}, []int{20}, 20, false},
		"old ones raise it to a commit": {[]int{10, 20, 30}, []int{50, 60}, 30, false},
		"many commits share its age":    {[]int{10, 20, 30, 30}, []int{30, 60}, 30, false},
		"it is an age":                  {[]int{10}, []int{40, 50}, 40, true},
		"all wait":                      {nil, []int{10, 20, 30}, 20, true},
	} {
		got, isLowerBound := histogram(tt.committed).percentileWith(histogram(tt.ages), 50)
		if want := histogram([]int{tt.want}).percentile(50); got != want || isLowerBound != tt.isLowerBound {
			t.Errorf("%s: got %v and %t, want %v and %t", name, got, isLowerBound, want, tt.isLowerBound)
		}
	}
}
