package p2p

import (
	"context"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

// writeLog counts the writes of all connections, and keeps the longest time between two writes of one.
type writeLog struct {
	mu      sync.Mutex
	count   int
	silence time.Duration
}

func (w *writeLog) dial(ctx context.Context, network, address string) (net.Conn, error) {
	c, err := virtualtest.Dial(ctx, network, address)
	last := time.Now()

	return hookedConn{c, func() {
		w.mu.Lock()
		defer w.mu.Unlock()

		w.count++
		w.silence = max(w.silence, time.Since(last))
		last = time.Now()
	}}, err
}

func (w *writeLog) read() (count int, silence time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()

	return w.count, w.silence
}

func TestWritesOfIdleLinks(t *testing.T) {
	const period = 2 * time.Minute

	for name, c := range map[string]struct {
		peers      int
		statusGap  time.Duration
		writes     int // of both links
		maxSilence time.Duration
	}{
		"4 validators":       {3, time.Second, 240, 2 * time.Second},
		"50 validators":      {49, 4 * time.Second, 60, 4 * time.Second},
		"100 validators":     {99, 4 * time.Second, 45, 8 * time.Second},
		"irregular messages": {49, 4100 * time.Millisecond, 75, 5500 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			virtualtest.Test(t, func(t *testing.T) {
				var writes writeLog
				dialer, listener := newNodeWithPeers(t, 0, c.peers), newNodeWithPeers(t, 1, c.peers)
				dialer.config.Dial = writes.dial
				if err := dialer.SetPeers([]Peer{peerOf(1, listener.Addr())}); err != nil {
					t.Fatal(err)
				}
				waitAllUp(t, []*testNode{dialer, listener})

				before, _ := writes.read()
				for began := time.Now(); time.Since(began) < period; {
					time.Sleep(pause.Aligned(time.Now(), c.statusGap) + time.Millisecond)
					dialer.Broadcast(KindStatus, []byte("status"))
				}

				const edges = 4 // the period begins and ends between two writes
				if count, silence := writes.read(); count-before > c.writes+edges || silence > c.maxSilence {
					t.Errorf("%d writes with pauses of up to %v, want %d and %v", count-before, silence, c.writes, c.maxSilence)
				}
				if events := listener.eventsOf(dialer.key); events != "up" {
					t.Errorf("the listener has the events %q", events)
				}
			})
		})
	}
}

// hookedConn calls a function before each write.
type hookedConn struct {
	net.Conn
	beforeWrite func()
}

func (c hookedConn) Write(p []byte) (int, error) {
	c.beforeWrite()
	return c.Conn.Write(p)
}
