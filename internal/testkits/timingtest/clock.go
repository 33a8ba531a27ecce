// Package timingtest provides the clock for tests that run the operator or its monitor with real nodes.
package timingtest

import (
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"k8s.io/utils/clock"

	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/testkits/await"
)

// maxPause limits each of the two pauses between polls, in real time.
const maxPause = 100 * time.Millisecond

// Clock stands almost still until the test steps it, so that no time limit expires because the host is slow. Pauses
// pass in real time, but are short. It is safe for concurrent use.
type Clock struct {
	clock.RealClock

	mu     sync.Mutex
	now    time.Time
	pauses []time.Duration // that have begun, as requested
}

// NewClock returns a clock at the current time.
func NewClock() *Clock { return &Clock{now: time.Now()} }

// requestTimeout tolerates a slow node, but lets a test outlast a request that gets no response, as the operator does.
const requestTimeout = await.Timeout / 3

// Timing returns a timing with this clock and a long timeout for requests.
func (c *Clock) Timing() nodemonitor.Timing {
	return nodemonitor.Timing{Clock: c, RequestTimeout: requestTimeout}
}

// Now advances by the precision of a PosTest's status, which ignores an observation that is not newer than the last.
func (c *Clock) Now() time.Time { return c.Step(time.Microsecond) }

// Since implements clock.Clock.
func (c *Clock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

// Step advances the clock, and returns the new time.
func (c *Clock) Step(d time.Duration) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.now = c.now.Add(d)
	return c.now
}

// After implements clock.Clock.
func (c *Clock) After(d time.Duration) <-chan time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.pauses = append(c.pauses, d)
	return time.After(min(d, maxPause))
}

const pausesPerPoll = 2

// Polls returns the number of polls that have ended.
func (c *Clock) Polls() int { return len(c.requestedPauses()) / pausesPerPoll }

// AwaitPoll waits until a whole poll has followed the call. The monitor must poll exactly one network. It returns
// the interval that the monitor has chosen after that poll.
func (c *Clock) AwaitPoll(t testing.TB) time.Duration {
	t.Helper()

	first := (c.Polls() + 1) * pausesPerPoll // earlier ones can follow a running poll

	var pauses []time.Duration
	await.NoError(t, "the nodes are polled", func() error {
		if pauses = c.requestedPauses(); len(pauses) < first+pausesPerPoll {
			return errors.New("they are not")
		}
		return nil
	})
	return pauses[first] + pauses[first+1]
}

func (c *Clock) requestedPauses() []time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()

	return slices.Clone(c.pauses)
}
