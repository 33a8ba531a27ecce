package equivocation

import "time"

// heightRing has the logs of the newest heights. Each vote looks one up, and a map would cost several cache misses.
//
// It keeps keptHeights heights. It also keeps an older one, and all above it, until the keepUntil of its log,
// but never more than maxKeptHeights.
type heightRing struct {
	logs           [maxKeptHeights]*heightLog // a height has the place of its remainder
	oldest, newest uint64                     // all logs are in this range
}

// add forgets the heights that are too old now. That can be the height of log itself.
func (r *heightRing) add(log *heightLog, now time.Time) {
	if replacesAll := log.height >= r.newest+maxKeptHeights; replacesAll {
		*r = heightRing{oldest: log.height - maxKeptHeights}
	}

	r.newest = max(r.newest, log.height)
	for ; r.isTooOld(r.oldest, now); r.oldest++ {
		r.logs[r.oldest%maxKeptHeights] = nil
	}

	if log.height >= r.oldest {
		r.logs[log.height%maxKeptHeights] = log
	}
}

func (r *heightRing) isTooOld(height uint64, now time.Time) bool {
	if log, ok := r.get(height); ok && now.Before(log.keepUntil) {
		return height+maxKeptHeights <= r.newest
	}
	return height+keptHeights <= r.newest
}

func (r *heightRing) get(height uint64) (log *heightLog, ok bool) {
	log = r.logs[height%maxKeptHeights]
	if log == nil || log.height != height {
		return nil, false
	}

	return log, true
}

// list returns the heights that have a log, the oldest first.
func (r *heightRing) list() []uint64 {
	heights := make([]uint64, 0, r.newest-r.oldest+1)
	for height := r.oldest; height <= r.newest; height++ {
		if _, ok := r.get(height); ok {
			heights = append(heights, height)
		}
	}

	return heights
}
