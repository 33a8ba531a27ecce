package controllers

import (
	"context"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/posnet/posnet/controllers/internal/health"
	"github.com/posnet/posnet/controllers/resources"
)

// A drain can remove a host while one of its validators is between two pods. That validator gets a new volume only if its
// old process has ended, because two processes must never share a key. The evidence is the last state of the old pod,
// which only the event of its deletion has.

// annotationExit of a pod without a host keeps that evidence for the next operator. The value is the pod's own UID, so
// that neither a template nor a restored backup can provide it.
const annotationExit = "posnet.dev/predecessor-exited"

// podExits has the hosts on which the last processes of a network's validators are known to have ended. The zero value is
// ready for concurrent use.
type podExits struct {
	hosts sync.Map // by the name of the pod
}

// has reports whether the last process of a validator has ended on a host. Its current pod can be nil.
func (e *podExits) has(podName, host string, current *corev1.Pod) bool {
	if current != nil && current.Spec.NodeName != "" {
		return false
	}

	exitHost, _ := e.hosts.Load(podName)
	return exitHost == host || (current != nil && current.Annotations[annotationExit] == string(current.UID))
}

// podEvents keeps the podExits up to date. If the watch may have missed a whole pod, it drops the evidence.
func (r *Reconciler) podEvents() handler.Funcs {
	note := func(o client.Object, isDeleted, followsGap bool) {
		pod := o.(*corev1.Pod)
		h := r.findHistory(client.ObjectKey{Namespace: pod.Namespace, Name: pod.Labels[resources.LabelNetwork]})

		switch isValidator := pod.Labels[resources.LabelValidator] != ""; {
		case h == nil, !isValidator, pod.Spec.NodeName == "" && !followsGap:
		case isDeleted && !followsGap && health.HasExited(pod):
			h.placements.exits.hosts.Store(pod.Name, pod.Spec.NodeName)
		default:
			h.placements.exits.hosts.Delete(pod.Name)
		}
	}

	return handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, _ workQueue) { note(e.Object, false, false) },
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, _ workQueue) {
			note(e.ObjectNew, false, e.ObjectOld.GetUID() != e.ObjectNew.GetUID())
		},
		DeleteFunc: func(_ context.Context, e event.DeleteEvent, _ workQueue) { note(e.Object, true, e.DeleteStateUnknown) },
	}
}
