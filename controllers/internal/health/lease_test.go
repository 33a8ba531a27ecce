package health

import (
	"testing"
	"time"
)

func TestLeaseWaitSeconds(t *testing.T) {
	for name, tt := range map[string]struct {
		age            time.Duration
		duration, want int
	}{
		"renewed a second ago":  {time.Second, 35, 35},
		"renewed in the future": {-time.Hour, 35, 35},
		"at its end":            {35 * time.Second, 35, 35},
		"expired":               {35*time.Second + 1, 35, 7},
		"released":              {time.Minute, 1, 1},
	} {
		if got := LeaseWaitSeconds(now.Add(-tt.age), tt.duration, now); got != tt.want {
			t.Errorf("%s: got %d, want %d", name, got, tt.want)
		}
	}
}
