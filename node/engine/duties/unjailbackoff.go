package duties

import "time"

const (
	// maxUnjailDelay limits the wait of a validator whose fault has been repaired without a restart.
	maxUnjailDelay = time.Hour
	// probationWindows is the number of downtime windows after which a jail term is no longer a repetition. A validator
	// that is too slow is jailed after one.
	probationWindows = 3
)

// unjailBackoff doubles the time in jail of a validator that is jailed again and again, because each term can cost it
// and its delegators a slash. A restart resets it.
type unjailBackoff struct {
	term     uint64    // the height at which the newest term ends; 0: there was none
	jailedAt time.Time // when that term was noticed
	repeats  int       // of terms in a row
	returnAt time.Time // zero until the term is over
	freeAt   uint64    // the height at which the validator was seen outside jail after that term; 0: not yet
}

// observeFree notes a height at which the validator is not jailed.
func (b *unjailBackoff) observeFree(height, windowBlocks uint64) {
	if b.freeAt == 0 {
		b.freeAt = height
	}
	if height > b.freeAt+probationWindows*windowBlocks {
		*b = unjailBackoff{}
	}
}

// observeJailed notes a term. When that is over, it sets returnAt, and returns the delay until then once.
func (b *unjailBackoff) observeJailed(term uint64, isOver bool, now time.Time) (delay time.Duration) {
	if term != b.term {
		next := unjailBackoff{term: term, jailedAt: now}
		if b.term != 0 {
			next.repeats = b.repeats + 1
		}
		*b = next
	}
	if !isOver || !b.returnAt.IsZero() {
		return 0
	}

	served := max(now.Sub(b.jailedAt), time.Second) // terms are noticed once per second
	for range b.repeats {
		delay = min(2*delay+served, maxUnjailDelay)
	}

	b.returnAt = now.Add(delay)
	return delay
}
