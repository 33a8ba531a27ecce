package nodemonitor

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/testkits/await"
)

// Each poll asks all nodes of a network, so the dials of one node also count the requests to its neighbors.
func TestResetsDoNotHastenPolls(t *testing.T) {
	var dials atomic.Int32
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		dials.Add(1)
		if conn, err := new(websocket.Upgrader).Upgrade(w, r, nil); err == nil {
			conn.ReadMessage()
			conn.Close()
		}
	}))
	defer node.Close()

	clock := clocktesting.NewFakeClock(time.Now())
	w := &worker{monitor: NewMonitor(Timing{Clock: clock, RequestTimeout: await.Timeout}), clock: clock, wake: make(chan struct{}, 1)}
	p := w.newPoller()
	defer p.Close()

	n := Network{Targets: []poll.Target{{Name: "a", Address: node.Listener.Addr().String(), Instance: "1"}}}
	poll := func() (pause time.Duration) {
		s := p.Poll(t.Context(), n)
		p.wg.Wait() // until the loss is reported

		select {
		case <-w.wake:
			w.changedAt = clock.Now()
			return minPollInterval
		default:
			return w.interval(n, s, p.nodesInBackoff())
		}
	}

	for start := clock.Now(); clock.Since(start) < 20*time.Second; {
		clock.Step(poll())
	}
	if got := dials.Load(); got < 5 || got > 6 {
		t.Errorf("%d dials in 20 seconds, want an early one and the regular ones", got)
	}

	clock.Step(time.Minute)
	if pause := poll(); pause != minPollInterval {
		t.Errorf("a loss after a quiet minute is polled after %v", pause)
	}

	n.Targets[0].Instance = "2"
	if pause := poll(); pause != minPollInterval {
		t.Errorf("the first loss of a new pod is polled after %v", pause)
	}
}
