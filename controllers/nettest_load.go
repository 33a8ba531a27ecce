package controllers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/testrun"
)

// pruneLoads deletes the load generators of a network, except that of the current test, which can be nil.
func (r *Reconciler) pruneLoads(ctx context.Context, network client.ObjectKey, current *networkTest) error {
	var pods corev1.PodList
	var policies networkingv1.NetworkPolicyList
	options := []client.ListOption{
		client.InNamespace(network.Namespace),
		client.MatchingLabels{resources.LabelNetwork: network.Name},
		client.HasLabels{resources.LabelTest},
	}
	errs := errors.Join(r.client.List(ctx, &pods, options...), r.client.List(ctx, &policies, options...))

	for i := range pods.Items {
		pod := &pods.Items[i]
		owner := metav1.GetControllerOf(pod)
		switch {
		case owner == nil || owner.Kind != "Job" || !pod.DeletionTimestamp.IsZero():
		case current.ownsLoad(pod):
			current.loadPod = pod
		default:
			job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: pod.Namespace, Name: owner.Name}}
			withPods := client.PropagationPolicy(metav1.DeletePropagationBackground)
			err := r.client.Delete(ctx, job, withPods, client.Preconditions{UID: &owner.UID})
			errs = errors.Join(errs, ignoreOutdated(err))
		}
	}

	for i := range policies.Items {
		if policy := &policies.Items[i]; !current.ownsLoad(policy) {
			errs = errors.Join(errs, r.applier.Delete(ctx, policy))
		}
	}
	return errs
}

// ownsLoad reports whether an object belongs to this test, and not to an earlier one with the same name. The
// objects of an older operator have no UID.
func (t *networkTest) ownsLoad(o client.Object) bool {
	if t == nil || o.GetLabels()[resources.LabelTest] != t.Name {
		return false
	}

	uid := o.GetLabels()[resources.LabelTestUID]
	return uid == string(t.UID) || uid == "" && hasBegun(t.PosTest)
}

// createLoad creates the load generator of a test that was checked against its network, and waits for the load.
func (r *Reconciler) createLoad(ctx context.Context, s *observedState) error {
	t := s.test
	isWaiting := t.orders.Load && t.loadPod == nil && t.Status.StartTime != nil && !hasBegun(t.PosTest)
	if !isWaiting || len(s.specErrors) > 0 { // the pod could have forbidden labels
		return nil
	}

	for _, o := range slices.DeleteFunc(resources.Load(s.network, t.PosTest, r.image), r.isDisabled) {
		if job, ok := o.(*batchv1.Job); ok && r.assignedUser {
			resources.UseAssignedUser(&job.Spec.Template.Spec)
		}

		err := r.client.Create(ctx, o, client.FieldOwner(resources.ManagedBy))
		if client.IgnoreAlreadyExists(err) != nil {
			return err
		}
	}
	return nil
}

// findLoadFailure returns why the load generator has ended for good; empty: it has not. After the first step
// has begun, no other one can replace it, because its transfers are in its memory.
func (t *networkTest) findLoadFailure() string {
	if t.loadPod == nil || isDisrupted(t.loadPod) {
		if t.orders.Load && hasBegun(t.PosTest) {
			return "the pod of the load generator was evicted or deleted: run the test again"
		}
		return ""
	}

	if exit := containerStatus(t.loadPod, loadContainer).State.Terminated; exit != nil {
		return "the load generator exited: " + describeExit(exit)
	}
	return ""
}

// observeLoad returns the state of the load generator, or why there is none.
func (t *networkTest) observeLoad(polled *nodemonitor.Snapshot, now time.Time) (*testrun.Load, string) {
	switch {
	case t.loadError != nil:
		return nil, normalizeMessage(t.loadError.Error())
	case t.loadPod == nil:
		return nil, fmt.Sprintf("Job %s has no pod", resources.LoadName(t.Name))
	}

	if issue := statusIssue(t.loadPod, now); issue != nil {
		return nil, issue.Message
	}
	if polled.LoadPod != string(t.loadPod.UID) {
		return nil, ""
	}
	return polled.Load, polled.LoadError
}
