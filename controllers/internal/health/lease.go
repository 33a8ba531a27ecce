package health

import "time"

// expiredLeaseSeconds is how long a candidate watches a lease that has expired by its own clock. If that clock is
// wrong, the leader renews the lease three times meanwhile, and keeps it.
const expiredLeaseSeconds = 7

// LeaseWaitSeconds returns how long a candidate must see no renewal of a lease before it takes over.
func LeaseWaitSeconds(renewed time.Time, durationSeconds int, now time.Time) int {
	if isExpired := now.Sub(renewed) > time.Duration(durationSeconds)*time.Second; isExpired {
		return AbandonedLeaseSeconds(durationSeconds)
	}
	return durationSeconds
}

// AbandonedLeaseSeconds is the wait for a lease whose holder seems to have ended. If it has not, it renews the lease meanwhile.
func AbandonedLeaseSeconds(durationSeconds int) int { return min(durationSeconds, expiredLeaseSeconds) }
