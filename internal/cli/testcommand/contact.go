package testcommand

import (
	"slices"
	"sync"
	"time"
)

// contactResolution joins connections to a node that follow each other within this time. So the log grows with the
// time of a command, and not with its requests.
const contactResolution = 100 * time.Millisecond

// period is a span of time.
type period struct{ start, end time.Time }

// overlap returns the time that two periods share. It is negative if they are apart.
func (p period) overlap(other period) time.Duration {
	return min(p.end.Sub(other.start), other.end.Sub(other.start)) - max(p.start.Sub(other.start), 0)
}

// contactLog records when the command was connected to each node. It is safe for concurrent use.
type contactLog struct {
	mu      sync.Mutex
	open    map[string]int
	periods map[string][]period // the last one continues while a connection is open

	isSealed bool // further connections are those of posnet
}

func newContactLog() *contactLog {
	return &contactLog{open: map[string]int{}, periods: map[string][]period{}}
}

// add records that a connection was opened (1) or closed (-1).
func (l *contactLog) add(node string, change int) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.isSealed {
		return
	}

	now := time.Now()
	list := l.periods[node]
	if len(list) == 0 || l.open[node] == 0 && now.Sub(list[len(list)-1].end) > contactResolution {
		list = append(list, period{start: now})
	}

	list[len(list)-1].end = now
	l.periods[node] = list
	l.open[node] += change
}

// isEmpty reports whether the command has never connected.
func (l *contactLog) isEmpty() bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	return len(l.periods) == 0
}

// first returns the time of the first connection.
func (l *contactLog) first() (start time.Time, hasConnected bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, list := range l.periods {
		if !hasConnected || list[0].start.Before(start) {
			start = list[0].start
			hasConnected = true
		}
	}
	return start, hasConnected
}

// seal makes the log ignore further changes. The command must have ended.
func (l *contactLog) seal() {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.isSealed = true
}

// read returns the periods so far, in the time of the runner.
func (l *contactLog) read(clock *runnerClock) map[string][]period {
	l.mu.Lock()
	defer l.mu.Unlock()

	converted := map[string][]period{}
	for node, list := range l.periods {
		list = slices.Clone(list)
		if l.open[node] > 0 {
			list[len(list)-1].end = time.Now()
		}

		for i, p := range list {
			list[i] = period{clock.convert(p.start), clock.convert(p.end)}
		}
		converted[node] = list
	}
	return converted
}
