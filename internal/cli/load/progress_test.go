package load

import (
	"testing"
	"time"
)

func TestRateFollowsAHalt(t *testing.T) {
	var meter rateMeter
	var total float64

	for i, rate := range []float64{100, 100, 0, 0, 300, 100} {
		total += 2 * rate
		if got := meter.update(time.Duration(i+1)*2*time.Second, total); got != rate {
			t.Errorf("report %d shows %v records per second, want %v", i, got, rate)
		}
	}
}
