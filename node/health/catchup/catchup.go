// Package catchup keeps time limits from ending while a node replays the chain. A node without data executes every block,
// so no fixed limit suits all chains: a million blocks take minutes.
package catchup

import "time"

// usualLag is the number of blocks by which a node that follows the chain can trail its peers.
const usualLag = 20

// IsProgress reports whether a node has advanced between two polls, and is still well below a goal. The goal must be a
// height that the chain had before the second poll. Otherwise the healthy nodes of a fast chain would seem to catch up,
// and a wait for a node that is stuck would never end.
func IsProgress(before, after, goal uint64) bool {
	return after > before && after+usualLag < goal
}

// Watch compares the polls of one wait. The zero value is ready for use.
type Watch struct {
	heights map[string]uint64 // the last one of each node
	head    uint64            // the greatest height of the previous poll
}

// Observe records the heights of the nodes that have responded to a poll, and reports whether any of them is catching up.
func (w *Watch) Observe(heights map[string]uint64) (isProgress bool) {
	if w.heights == nil {
		w.heights = map[string]uint64{}
	}

	var head uint64
	for name, height := range heights {
		before, isKnown := w.heights[name]
		isProgress = isProgress || (isKnown && IsProgress(before, height, w.head))

		w.heights[name] = height
		head = max(head, height)
	}

	w.head = head
	return isProgress
}

// Deadline is a time limit that begins again whenever a node is catching up.
type Deadline struct {
	limit time.Duration
	since time.Time
	watch Watch
}

// NewDeadline begins a time limit.
func NewDeadline(limit time.Duration, now time.Time) *Deadline {
	return &Deadline{limit: limit, since: now}
}

// Observe records a poll, as Watch.Observe does.
func (d *Deadline) Observe(heights map[string]uint64, now time.Time) {
	if d.watch.Observe(heights) {
		d.Restart(now)
	}
}

// Restart begins the limit again, for progress of another kind.
func (d *Deadline) Restart(now time.Time) { d.since = now }

// IsOver reports whether the whole limit has passed without progress.
func (d *Deadline) IsOver(now time.Time) bool { return now.Sub(d.since) >= d.limit }
