package peering

import (
	"bytes"
	"sync/atomic"
	"time"
)

const (
	// StatusInterval is the time between two reports of the chain's height. Large networks multiply it by pacing.Factor.
	StatusInterval = time.Second
	// maxStatusGap is the longest time without a status. Only a repeated one replaces a lost one on an idle chain, and
	// peers call a validator behind if it has not reported a block for twice this time.
	maxStatusGap = 4 * time.Second
	// repeatsAfterLoss is the number of statuses that are not omitted after a possible loss. The two ends of a link
	// do not end a fault at the same moment, so the first one can be lost too.
	repeatsAfterLoss = 2
)

// statusRepeats decides which of the periodic statuses are sent. Only suspectLoss is safe for concurrent use.
type statusRepeats struct {
	last    []byte        // the newest that was sent
	age     time.Duration // of last
	owed    int           // statuses that must not be omitted
	mayLack atomic.Bool   // a peer may lack last
}

// suspectLoss records that a status may not have arrived, because of a new link or a fault.
func (r *statusRepeats) suspectLoss() { r.mayLack.Store(true) }

// next takes the status that is due after an interval, and reports whether to send it.
func (r *statusRepeats) next(status []byte, interval time.Duration) (send bool) {
	r.age += interval
	if r.mayLack.Swap(false) {
		r.owed = repeatsAfterLoss
	}

	isKnown := bytes.Equal(status, r.last) && r.owed == 0
	savesWrite := interval > StatusInterval // the links of a small network would send a heartbeat instead
	if isKnown && savesWrite && r.age+interval <= maxStatusGap {
		return false
	}

	r.last, r.age, r.owed = status, 0, max(r.owed-1, 0)
	return true
}
