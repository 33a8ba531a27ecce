package loadgen

import (
	"context"
	"time"

	"github.com/posnet/posnet/internal/nettest/transfers"
)

// watchedSchedule reports each request of a schedule.
type watchedSchedule struct {
	requestSource
	watch func(*transfers.Request)
}

func (s watchedSchedule) Next(sender int, now time.Time) (*transfers.Request, time.Time) {
	r, next := s.requestSource.Next(sender, now)
	if r != nil {
		s.watch(r)
	}

	return r, next
}

// WatchRequests calls watch with the lock for each further request. It fails if the load has not started.
func (l *Load) WatchRequests(watch func(*transfers.Request)) error {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.driver == nil {
		return l.err
	}

	l.driver.Schedule = watchedSchedule{l.driver.Schedule, watch}
	return nil
}

// LocateNodes repeats what a load, which must have started, has done to place its senders.
func (l *Load) LocateNodes(ctx context.Context) (regions map[int]string, absent []int) {
	return locateNodes(ctx, l.driver.Dialer, l.addresses())
}

// NextDue returns how long after the start the first node's next record is due. The first one must have been sent.
func (g *Generator) NextDue() time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()

	begin := g.schedule.stats.begin
	_, due := g.schedule.Next(0, begin)

	return due.Sub(begin)
}

// Stall keeps all goroutines of the generator from running.
func (g *Generator) Stall(d time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()

	time.Sleep(d)
}

// LastHeartbeat returns when the generator last noted that it runs.
func (g *Generator) LastHeartbeat() time.Time {
	g.mu.Lock()
	defer g.mu.Unlock()

	return g.schedule.stats.lateness.lastHeartbeat
}
