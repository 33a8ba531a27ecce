package loadgen

import (
	"context"
	"time"
)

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
