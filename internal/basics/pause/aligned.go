package pause

import "time"

// Aligned returns the time until the next call of a periodic task: half an interval to one and a half, up to a multiple of
// the interval on the wall clock. Tasks that use it run together, and waking an idle process costs more than most of them.
func Aligned(now time.Time, interval time.Duration) time.Duration {
	return now.Add(interval).Round(interval).Sub(now)
}
