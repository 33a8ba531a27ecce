package testdriver

import (
	"context"
	"errors"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/cacheindex"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/nettest"
)

// pruneLoads deletes the load generators of a network, except that of the current test, which can be nil.
func (r *Runner) pruneLoads(ctx context.Context, network client.ObjectKey, current *Test) error {
	var pods corev1.PodList
	var policies networkingv1.NetworkPolicyList
	options := []client.ListOption{
		client.InNamespace(network.Namespace),
		cacheindex.OfNetwork(network.Name),
		client.HasLabels{v1alpha1.LabelTest},
	}
	errs := errors.Join(r.Client.List(ctx, &pods, options...), r.Client.List(ctx, &policies, options...))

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
			err := r.Client.Delete(ctx, job, withPods, client.Preconditions{UID: &owner.UID})
			errs = errors.Join(errs, ignoreOutdated(err))
		}
	}

	for i := range policies.Items {
		if policy := &policies.Items[i]; !current.ownsLoad(policy) {
			errs = errors.Join(errs, r.Applier.Delete(ctx, policy))
		}
	}
	return errs
}

// createLoad creates the load generator of a test that was checked against its network, and waits for the load.
func (r *Runner) createLoad(ctx context.Context, n *Network) error {
	t := n.Test
	isWaiting := t.orders.Load && t.loadPod == nil && t.Status.StartTime != nil && !hasBegun(t.PosTest)
	if !isWaiting || n.IsInvalid { // the pod could have forbidden labels
		return nil
	}

	for _, o := range r.LoadObjects(n.PosNetwork, t.PosTest) {
		err := r.Client.Create(ctx, o, client.FieldOwner(resources.ManagedBy))
		if client.IgnoreAlreadyExists(err) != nil {
			return err
		}
	}

	job := client.ObjectKey{Namespace: t.Namespace, Name: resources.LoadName(t.Name)}
	cause, err := r.JobFailure(ctx, job, t.CreationTimestamp.Time)
	if cause != "" {
		return fmt.Errorf("the pod of Job %s cannot be created: %s", job.Name, cause)
	}
	return err
}

// observeLoad returns the state of the load generator, or why there is none.
func (r *Runner) observeLoad(n *Network) (*nettest.Load, string) {
	t, polled := n.Test, n.Polled
	switch {
	case t.loadError != nil:
		return nil, statustext.Normalize(t.loadError.Error())
	case t.loadPod == nil:
		return nil, fmt.Sprintf("Job %s has no pod", resources.LoadName(t.Name))
	}

	if issue := r.PodIssue(t.loadPod, n.Now); issue != nil {
		return nil, issue.Message
	}
	if polled.LoadPod != string(t.loadPod.UID) {
		return nil, ""
	}
	return polled.Load, polled.LoadError
}
