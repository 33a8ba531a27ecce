package convergetest

import (
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// queue is the work queue of a controller with a single network.
type queue struct {
	workqueue.TypedRateLimitingInterface[reconcile.Request] // nil, because handlers only add

	world   *world
	backoff workqueue.TypedRateLimiter[reconcile.Request]
	isDue   bool
	dueAt   second // of a delayed request, or forever
}

func (q *queue) Add(reconcile.Request) { q.isDue = true }

func (q *queue) AddAfter(_ reconcile.Request, delay time.Duration) {
	q.dueAt = min(q.dueAt, q.world.now+second((delay+time.Second-1)/time.Second))
}

// take reports whether a reconcile is due.
func (q *queue) take() bool {
	isDue := q.isDue
	if q.world.now >= q.dueAt {
		isDue = true
		q.dueAt = forever
	}

	q.isDue = false
	return isDue
}

// finish handles the result of a reconcile as controller-runtime does.
func (q *queue) finish(request reconcile.Request, result reconcile.Result, err error) {
	if err != nil {
		q.AddAfter(request, q.backoff.When(request))
		return
	}

	q.backoff.Forget(request)
	if result.RequeueAfter > 0 {
		q.AddAfter(request, result.RequeueAfter)
	}
}
