// Package expiry deletes the tests that a killed experiment has left behind. Each owns a temporary network, which the
// garbage collector then deletes.
//
// It is a controller of its own, so that it needs no network, and its failures delay none. It keeps no state.
package expiry

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/stored"
)

// Reconciler deletes PosTests that have expired.
type Reconciler struct {
	Client client.Client // reads from the cache
	Clock  clock.PassiveClock
}

// Add adds the controller to a manager. The backoff delays the retries of a failed deletion.
func Add(m manager.Manager, c clock.PassiveClock, backoff workqueue.TypedRateLimiter[ctrl.Request]) error {
	hasDeadline := predicate.NewPredicateFuncs(func(o client.Object) bool {
		_, expires := deadline(o.(*unstructured.Unstructured))
		return expires
	})

	return ctrl.NewControllerManagedBy(m).Named("postest-expiry").
		For(stored.Kind(v1alpha1.TestKind), builder.WithPredicates(hasDeadline)).
		WithOptions(controller.Options{RateLimiter: backoff}).
		Complete(&Reconciler{Client: m.GetClient(), Clock: c})
}

// Reconcile implements reconcile.Reconciler. It waits only for the API server.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	test := stored.Kind(v1alpha1.TestKind)
	if err := r.Client.Get(ctx, request.NamespacedName, test); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}

	at, expires := deadline(test)
	if !expires {
		return ctrl.Result{}, nil
	}
	if remaining := at.Sub(r.Clock.Now()); remaining > 0 {
		return ctrl.Result{RequeueAfter: remaining}, nil
	}

	return ctrl.Result{}, r.delete(ctx, test)
}

// delete has no effect if the cache is outdated: the test may have lost its label, or another one may have taken its name.
func (r *Reconciler) delete(ctx context.Context, test *unstructured.Unstructured) error {
	isUnchanged := client.Preconditions{UID: new(test.GetUID()), ResourceVersion: new(test.GetResourceVersion())}
	err := r.Client.Delete(ctx, test, isUnchanged, client.PropagationPolicy(metav1.DeletePropagationBackground))

	switch {
	case apierrors.IsConflict(err), apierrors.IsNotFound(err):
		return nil // the update of the cache triggers a reconcile
	case err != nil:
		return fmt.Errorf("delete the expired test of an experiment: %w", err)
	}

	log.FromContext(ctx).Info("deleted an expired test")
	return nil
}
