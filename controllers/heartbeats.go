package controllers

import (
	"context"
	"sync"
	"time"

	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/posnet/posnet/controllers/internal/health"
)

const (
	// heartbeatTick is the interval at which due heartbeats are queued.
	heartbeatTick = 500 * time.Millisecond
	// heartbeatRetry lets a second attempt succeed before the plugin gives up.
	heartbeatRetry = 2 * time.Second
)

// heartbeatSchedule triggers a reconcile when the heartbeat of a network is due. RequeueAfter cannot do that: it has no
// effect after an error, such as an exceeded quota, and the backoff grows to a minute.
type heartbeatSchedule struct {
	clock clock.PassiveClock

	mu  sync.Mutex
	due map[apitypes.NamespacedName]time.Time
}

func newHeartbeatSchedule(c clock.PassiveClock) *heartbeatSchedule {
	return &heartbeatSchedule{clock: c, due: map[apitypes.NamespacedName]time.Time{}}
}

// planAfter schedules one reconcile for the heartbeat after the last one. If that heartbeat is overdue, polls are late
// or writes fail, and the next attempt follows after heartbeatRetry.
func (s *heartbeatSchedule) planAfter(network apitypes.NamespacedName, last, now time.Time) {
	due := last.Add(health.HeartbeatDelay)
	if due.Before(now) {
		due = now.Add(heartbeatRetry)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.due[network] = due
}

// start is a source.Func.
func (s *heartbeatSchedule) start(ctx context.Context, queue workQueue) error {
	go wait.Until(func() { s.enqueueDue(queue) }, heartbeatTick, ctx.Done())
	return nil
}

func (s *heartbeatSchedule) enqueueDue(queue workQueue) {
	s.mu.Lock()
	defer s.mu.Unlock()

	now := s.clock.Now()
	for network, due := range s.due {
		if !now.Before(due) {
			delete(s.due, network)
			queue.Add(reconcile.Request{NamespacedName: network})
		}
	}
}
