package equivocation

// heightRing has the logs of the newest keptHeights heights. Each vote looks one up, and a map would cost several cache misses.
type heightRing struct {
	logs   [keptHeights]*heightLog // a height has the place of its remainder
	newest uint64
}

func (r *heightRing) isTooOld(height uint64) bool { return height+keptHeights <= r.newest }

// add ignores a height that is too old, because a newer one can have its place.
func (r *heightRing) add(log *heightLog) {
	if r.isTooOld(log.height) {
		return
	}

	r.logs[log.height%keptHeights] = log
	r.newest = max(r.newest, log.height)
}

func (r *heightRing) get(height uint64) (log *heightLog, ok bool) {
	log = r.logs[height%keptHeights]
	if log == nil || log.height != height || r.isTooOld(height) {
		return nil, false
	}

	return log, true
}

// list returns the heights that have a log, the oldest first.
func (r *heightRing) list() []uint64 {
	heights := make([]uint64, 0, keptHeights)
	for height := r.newest - min(r.newest, keptHeights-1); height <= r.newest; height++ {
		if _, ok := r.get(height); ok {
			heights = append(heights, height)
		}
	}

	return heights
}
