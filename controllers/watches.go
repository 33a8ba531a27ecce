package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/controllers/internal/testdriver"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/nodemonitor"
)

// isEdited selects the changes of a network that trigger a reconcile at once.
var isEdited = predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})

// kindWatch handles the events of one kind in the cache.
type kindWatch struct {
	kind    client.Object
	handler handler.EventHandler
}

// watches returns all but that of isEdited.
func (r *Reconciler) watches() []kindWatch {
	watches := []kindWatch{
		{stored.Metadata(v1alpha1.Kind), handler.Funcs{UpdateFunc: r.checkStatusLater}},
		{stored.Kind(v1alpha1.TestKind), handler.EnqueueRequestsFromMapFunc(testdriver.MapToNetwork)},
		{&corev1.Pod{}, r.podEvents()},
	}
	for kind := range objectKinds() {
		watches = append(watches, kindWatch{kind, handler.EnqueueRequestsFromMapFunc(mapToNetwork)})
	}

	return watches
}

// monitorSource triggers a reconcile of each network whose nodes have changed.
func monitorSource(m *nodemonitor.Monitor) source.Source {
	return source.Func(func(_ context.Context, queue workQueue) error {
		m.OnChange(func(name apitypes.NamespacedName) { queue.Add(reconcile.Request{NamespacedName: name}) })
		return nil
	})
}

// mapToNetwork triggers a reconcile of the network in the labels of an object. Retained objects
// have no owner.
func mapToNetwork(_ context.Context, o client.Object) []reconcile.Request {
	name := o.GetLabels()[resources.LabelNetwork]
	if name == "" {
		return nil
	}
	return []reconcile.Request{{NamespacedName: apitypes.NamespacedName{Namespace: o.GetNamespace(), Name: name}}}
}
