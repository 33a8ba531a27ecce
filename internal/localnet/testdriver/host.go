package testdriver

import (
	"context"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/localnet/testverdict"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/internal/nettest"
)

// hostTick is how long the monitor sleeps. It is short enough to notice most pauses of the process.
const hostTick = 20 * time.Millisecond

// hostMonitor measures whether the host is too slow for any node. It is safe for concurrent use.
type hostMonitor struct {
	mu   sync.Mutex
	host testverdict.Host
}

// run measures the delays until ctx ends.
func (m *hostMonitor) run(ctx context.Context) {
	for ctx.Err() == nil {
		start := time.Now()
		pause.For(ctx, hostTick)
		m.addDelay(time.Now(), time.Since(start)-hostTick)
	}
}

func (m *hostMonitor) addDelay(end time.Time, length time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.host.AddDelay(end, length)
}

// observe returns the state of the host at a poll.
func (m *hostMonitor) observe(s *watch.Snapshot) *nettest.Host {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.host.AddPoll(s.Time, s.Polled.Nodes)

	return &nettest.Host{Overload: m.host.Overload(s.Time)}
}
