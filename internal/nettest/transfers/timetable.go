package transfers

import "time"

// timetable says when the transfers of a load are due. Transfer n has the slot from n/rate to (n+1)/rate seconds
// after the start, and is due at a pseudorandom time within it.
//
// Evenly spaced transfers would lock onto the blocks. With one transfer and one block per second, each transfer would
// wait equally long, for anything from 0 to 1 s. The slots keep the order of the transfers, and the rate.
type timetable struct {
	start time.Time
	rate  int64 // per second
	seed  uint64
}

func (t timetable) dueTime(number int64) time.Time {
	slots := float64(number) + fraction(t.seed, number)
	return t.start.Add(time.Duration(slots * float64(time.Second) / float64(t.rate)))
}

// dueCount returns the number of transfers whose dueTime is not after now.
func (t timetable) dueCount(now time.Time) int64 {
	slot := int64(now.Sub(t.start).Seconds() * float64(t.rate))

	count := max(0, slot-1) // slot can be too high by a rounding error
	for !t.dueTime(count).After(now) {
		count++
	}

	return count
}

// fraction returns a pseudorandom value from 0 to below 1. It mixes the product of number and seed as SplitMix64 does,
// which keeps 0: the first transfer is due at the start, and the seed 0 spaces all evenly.
func fraction(seed uint64, number int64) float64 {
	x := uint64(number) * seed
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb

	return float64(x>>48) / (1 << 16)
}
