package controllers

import (
	"context"
	"sync/atomic"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
)

// statusCheckDelay prevents a busy loop if each reconcile reports another error.
const statusCheckDelay = time.Second

// routineWrite is a write of a status that has only a heartbeat or new blocks. It needs no further reconcile. Other
// writes do, because some decisions depend on the stored status, such as its phase.
type routineWrite struct {
	from string       // the resource version before it
	to   atomic.Value // the one after it, once it has succeeded
}

// checkStatusLater triggers a reconcile after an update of a network, unless that is the operator's own routine write.
func (r *Reconciler) checkStatusLater(_ context.Context, e event.UpdateEvent, q workQueue) {
	request := ctrl.Request{NamespacedName: client.ObjectKeyFromObject(e.ObjectNew)}
	write := r.lastRoutineWrite(request.NamespacedName)
	if write == nil || write.from != e.ObjectOld.GetResourceVersion() {
		q.AddAfter(request, statusCheckDelay)
		return
	}

	// The event can arrive before the response to the write. It can also combine the write with a later, foreign one.
	version := e.ObjectNew.GetResourceVersion()
	r.clock.AfterFunc(statusCheckDelay, func() {
		if r.lastRoutineWrite(request.NamespacedName) != write || write.to.Load() != version {
			q.Add(request)
		}
	})
}

func (r *Reconciler) lastRoutineWrite(name client.ObjectKey) *routineWrite {
	if h := r.findHistory(name); h != nil {
		return h.routineWrite.Load()
	}
	return nil
}
