package controllers

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/apply"
	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/controllers/resources"
)

// imageTrials runs the Jobs that try the images of a network's next chain. The operator may not read Jobs, and may not
// create pods. So it knows a Job by its pod, and by its own memory until there is one.
type imageTrials struct {
	client     client.Client
	applier    *apply.Applier
	events     *eventLookup
	isDisabled func(resources.Object) bool

	trials map[string]*preflight.Trial // by the name of the Job
}

func (r *Reconciler) newImageTrials() *imageTrials {
	return &imageTrials{
		client: r.client, applier: r.applier, events: r.eventLookup, isDisabled: r.isDisabled,
		trials: map[string]*preflight.Trial{},
	}
}

// run returns the images whose trials have no result yet. The error is a conditions.Issue if one has failed.
func (t *imageTrials) run(ctx context.Context, c *clusterState, jobs []*batchv1.Job, now time.Time) (pending []string, failure error) {
	var names []string
	for _, job := range jobs {
		names = append(names, job.Name)
	}
	if err := t.deleteJobs(ctx, c, names); err != nil { // those of an earlier edit
		return nil, err
	}

	for _, job := range jobs {
		if t.trials[job.Name] == nil {
			t.trials[job.Name] = &preflight.Trial{Image: job.Spec.Template.Spec.Containers[0].Image, Since: now}
		}
		trial := t.trials[job.Name]

		if err := t.advance(ctx, c, trial, job, now); err != nil {
			return nil, err
		}

		isOver, err := trial.Result()
		failure = cmp.Or(failure, err)
		if !isOver {
			pending = append(pending, trial.Image)
		}
	}

	return pending, failure
}

// untriedImages returns the images that have not started in their trials.
func (t *imageTrials) untriedImages() (images []string) {
	for _, trial := range t.trials {
		if !trial.HasPassed() {
			images = append(images, trial.Image)
		}
	}

	slices.Sort(images)
	return images
}

func (t *imageTrials) advance(ctx context.Context, c *clusterState, trial *preflight.Trial, job *batchv1.Job, now time.Time) error {
	if pod := c.trialPods[job.Name]; pod != nil {
		trial.Observe(pod, "", now)
		return nil
	}
	if isOver, _ := trial.Result(); isOver {
		return nil
	}

	err := t.create(ctx, c, job)
	isRefused := apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
	if isRefused { // by a quota, or by a policy that need not apply to StatefulSets
		trial.Skip()
		return nil
	}
	if err != nil {
		trial.Since = now // the time limit must not pass without an attempt
		return err
	}

	// An Event has its time in seconds.
	rejection, err := t.events.jobFailure(ctx, client.ObjectKeyFromObject(job), trial.Since.Truncate(time.Second))
	if err == nil {
		trial.Observe(nil, rejection, now)
	}
	return err
}

func (t *imageTrials) create(ctx context.Context, c *clusterState, job *batchv1.Job) error {
	if policy := preflight.TrialPolicy(c.network); !t.isDisabled(policy) {
		if err := t.applier.Apply(ctx, c.network, policy, c.live(policy)); err != nil {
			return err
		}
	}

	return client.IgnoreAlreadyExists(t.client.Create(ctx, job, client.FieldOwner(resources.ManagedBy)))
}

// end deletes all objects of trials. It makes no request if there are none.
func (t *imageTrials) end(ctx context.Context, c *clusterState) error {
	err := t.deleteJobs(ctx, c, nil)

	policy := find[*networkingv1.NetworkPolicy](c, preflight.TrialPolicyName(c.network.Name))
	if err != nil || policy == nil || len(c.trialPods) > 0 { // the policy outlasts the pods
		return err
	}
	return t.applier.Delete(ctx, policy)
}

// deleteJobs deletes all but some Jobs, with their pods.
func (t *imageTrials) deleteJobs(ctx context.Context, c *clusterState, kept []string) (errs error) {
	names := slices.Collect(maps.Keys(t.trials))
	for name, pod := range c.trialPods {
		if pod.DeletionTimestamp.IsZero() {
			names = append(names, name)
		}
	}
	slices.Sort(names)

	for _, name := range slices.Compact(names) {
		if slices.Contains(kept, name) {
			continue
		}

		job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: c.network.Namespace, Name: name}}
		err := client.IgnoreNotFound(t.client.Delete(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground)))
		if err == nil {
			delete(t.trials, name)
		}
		errs = errors.Join(errs, err)
	}

	return errs
}

// trialJobOf returns the Job of a pod that tries an image.
func trialJobOf(pod *corev1.Pod) (name string, isTrial bool) {
	owner := metav1.GetControllerOf(pod)
	if owner == nil || owner.Kind != "Job" || pod.Labels[resources.LabelComponent] != preflight.TrialComponent {
		return "", false
	}

	return owner.Name, true
}
