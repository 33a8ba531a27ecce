package apiserver

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// awaitHeartbeat lets time pass until the next heartbeat. The clock keeps running, because a step can outdate the poll of
// a reconcile, which then tries again later. TestHeartbeatSchedule checks the times.
func (r *testEnv) awaitHeartbeat(network string) {
	r.t.Helper()

	start := r.clock.Step(converge.HeartbeatInterval).Truncate(time.Second)
	r.await(network, "the heartbeat is renewed", func(n *v1alpha1.PosNetwork) bool {
		r.clock.Step(time.Second)
		r.clock.AwaitPoll(r.t)

		return n.Status.LastHeartbeatTime != nil && !n.Status.LastHeartbeatTime.Time.Before(start)
	})
}

func TestHeartbeatDuringBackoff(t *testing.T) {
	suitetest.Long(t)
	t.Parallel()
	r := newEnvWithoutPods(t)
	r.requests.setFailure(func(q *http.Request) int {
		if q.Method == http.MethodPatch && strings.Contains(q.URL.Path, "/statefulsets/") {
			return http.StatusInternalServerError
		}
		return 0
	})
	r.apply("alpha", singleValidator)
	r.awaitCondition("alpha", v1alpha1.ConditionProgressing, "False APIServerError")

	r.queue.setRetryDelay(time.Hour)
	for range 2 {
		r.awaitHeartbeat("alpha")
	}
}

func TestNoRequestsWhenSuspended(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", singleValidator+idleBuilder)
	r.awaitReady("alpha")
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
	r.await("alpha", "it is suspended", func(n *v1alpha1.PosNetwork) bool { return n.Status.Phase == v1alpha1.PhaseHibernated })

	r.awaitNoRequests("for a suspended network", func() {
		r.clock.Step(time.Hour)
		r.clock.AwaitPoll(t)
		r.reconcile("alpha")
	})
}
