// Package testdriver runs PosTests in a cluster: it is the driver of package nettest for the operator.
//
// It is no controller of its own, because a test and a rollout must not act on different views of a network. Each
// reconcile of a network calls List and Select before it plans, and then Apply, Monitor and Update, in this order.
package testdriver

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/apply"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/internal/nettest"
)

const (
	// killGracePeriod of the pods that a test stops, in seconds. They are never deleted by force: two
	// processes must not run with one key.
	killGracePeriod = 1
	// missingNetworkInterval is the interval at which tests of a missing network are reconciled.
	missingNetworkInterval = 10 * time.Second
)

// Runner runs the tests of all networks. It keeps no state, and is safe for concurrent use with different networks.
type Runner struct {
	Clock     clock.PassiveClock
	Client    client.Client // reads from the cache
	APIReader client.Reader
	Applier   *apply.Applier
	Events    recorder.EventRecorder

	// CountVerdict is called once for each test that has run or was refused.
	CountVerdict func(network client.ObjectKey, verdict v1alpha1.Verdict)
	// ForbiddenLabels are keys of labels that an edit must not set on pods.
	ForbiddenLabels []string
	// LoadObjects returns the load generator of a test.
	LoadObjects func(*v1alpha1.PosNetwork, *v1alpha1.PosTest) []resources.Object
	// PodAddress returns the host:port of a pod's API; empty: it has none yet.
	PodAddress func(*corev1.Pod) string
	// PodIssue returns why a pod does not run; nil: no reason is known.
	PodIssue func(*corev1.Pod, time.Time) *conditions.Issue
	// JobFailure returns why the pod of a Job was rejected since a time; empty: no reason is known.
	JobFailure func(context.Context, client.ObjectKey, time.Time) (string, error)
}

// History is what the operator remembers of a network's tests. A test can continue without it.
type History struct {
	equivocatedAt time.Time // when a node last reported an order to equivocate
	changeError   error     // of the last attempt to edit or wipe
	command       commandLease
}

func hasBegun(t *v1alpha1.PosTest) bool { return len(t.Status.Steps) > 0 }

// RunWithoutNetwork reconciles the test of a network that does not exist.
func (r *Runner) RunWithoutNetwork(ctx context.Context, name apitypes.NamespacedName) (ctrl.Result, error) {
	tests, err := r.List(ctx, name)
	if err != nil {
		return ctrl.Result{}, err
	}

	t, err := r.Select(ctx, tests, nil)
	if t != nil {
		status := newTestStatus(t.PosTest)
		t.compiled.Update(status, nettest.Observation{Time: r.Clock.Now()})
		err = errors.Join(err, r.writeTestStatus(ctx, t.PosTest, status))
	}

	if err = errors.Join(err, r.pruneLoads(ctx, name, nil)); err != nil || t == nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: missingNetworkInterval}, nil
}

// Monitor adds the faults and the load of the test to what the monitor does. t can be nil.
func (r *Runner) Monitor(t *Test, n *nodemonitor.Network) {
	if t == nil {
		return
	}
	n.IsTested, n.Faults = true, t.orders.Faults
	n.Ledger = t.orders.Ledger
	if t.loadPod != nil {
		n.Load = nodemonitor.LoadTarget{Address: r.PodAddress(t.loadPod), Pod: string(t.loadPod.UID), Stop: t.orders.StopLoad}
	}
}

// Apply runs the load generator of the test, and kills the pods of stopped validators.
func (r *Runner) Apply(ctx context.Context, n *Network) error {
	if reset.IsRunning(n.PosNetwork) { // a test that was about to begin needs a generator that knows only the next chain
		return r.pruneLoads(ctx, client.ObjectKeyFromObject(n.PosNetwork), nil)
	}

	errs := r.pruneLoads(ctx, client.ObjectKeyFromObject(n.PosNetwork), n.Test)
	if n.Test != nil {
		n.Test.loadError = r.createLoad(ctx, n)
	}

	for _, pod := range n.podsToKill() {
		grace := client.GracePeriodSeconds(killGracePeriod)
		err := r.Client.Delete(ctx, pod, grace, client.Preconditions{UID: &pod.UID})
		errs = errors.Join(errs, ignoreOutdated(err))
	}
	return errs
}

// ignoreOutdated ignores that an object has changed or is gone. The update of the cache triggers a reconcile.
func ignoreOutdated(err error) error {
	if apierrors.IsConflict(err) {
		return nil
	}
	return client.IgnoreNotFound(err)
}

// Update advances the test by the current state of the network. It also does so while the changes of a step
// fail, so that the time limits apply.
func (r *Runner) Update(ctx context.Context, n *Network, input StatusInput, h *History) error {
	h.observeEquivocation(n.Polled)
	t := n.Test
	if t == nil {
		return nil
	}

	if reason := t.findLoadFailure(); reason != "" {
		return r.abortTest(ctx, t.PosTest, reason)
	}

	if reason := n.findUnsafeWipe(); reason != "" {
		return r.abortTest(ctx, t.PosTest, reason)
	}

	o := r.observe(n, input, h)
	if o.Time.IsZero() {
		return nil // this process has not polled the nodes yet
	}
	o.Editors = r.findEditors(ctx, n)
	status := newTestStatus(t.PosTest)
	t.compiled.Update(status, o)

	if begins := !hasBegun(t.PosTest) && len(status.Steps) > 0; begins {
		if reason := r.findRejectedEdit(ctx, n); reason != "" {
			return r.abortTest(ctx, t.PosTest, reason)
		}
	}

	var err error
	switch {
	case t.orders.Edit == nil && len(t.orders.Wipe) == 0:
		h.changeError = nil
	case status.Verdict == "":
		// A pass with an outdated cache tries nothing, and must keep the error of the last attempt.
		if err = r.changeTested(ctx, n, status); err != nil {
			h.changeError = err
		}
	case status.Verdict == v1alpha1.VerdictError && h.changeError != nil:
		status.Cause = statustext.Normalize(h.changeError.Error())
	}

	return errors.Join(err, r.writeTestStatus(ctx, t.PosTest, status))
}

// changeTested makes the lasting changes of the current step, and records them in status.
func (r *Runner) changeTested(ctx context.Context, n *Network, status *v1alpha1.PosTestStatus) error {
	// An outdated cache would repeat a change. Its update triggers the next reconcile.
	live := stored.Kind(v1alpha1.TestKind)
	err := r.APIReader.Get(ctx, client.ObjectKeyFromObject(n.Test), live)
	if err != nil || live.GetResourceVersion() != n.Test.ResourceVersion {
		return client.IgnoreNotFound(err)
	}

	change := "edit"
	if n.Test.orders.Edit != nil {
		err = r.editNetwork(ctx, n, status)
	} else {
		change = "wipe"
		err = r.wipeVolumes(ctx, n, status)
	}

	switch {
	case isRejection(err):
		nettest.Abort(status, r.Clock.Now(), fmt.Sprintf("the %s was rejected: %v", change, err))
	case err != nil:
		return fmt.Errorf("the %s failed: %w", change, err)
	}
	return nil
}

// isRejection reports whether the API server would refuse the same request again.
func isRejection(err error) bool {
	return apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsForbidden(err)
}

// newTestStatus returns a copy of the status to change.
func newTestStatus(t *v1alpha1.PosTest) *v1alpha1.PosTestStatus {
	status := t.Status.DeepCopy()
	status.ObservedGeneration = t.Generation
	return status
}

// writeTestStatus writes a status if it has changed. With an outdated cache it writes nothing.
func (r *Runner) writeTestStatus(ctx context.Context, t *v1alpha1.PosTest, status *v1alpha1.PosTestStatus) error {
	if equality.Semantic.DeepEqual(&t.Status, status) {
		return nil
	}
	updated := t.DeepCopy()
	updated.Status = *status
	err := stored.ReplaceStatus(ctx, r.Client, v1alpha1.TestKind, updated, status)
	if err != nil {
		return ignoreOutdated(err)
	}
	r.recordTestEvents(t, updated)
	return nil
}

// recordTestEvents reports the first step and the verdict.
func (r *Runner) recordTestEvents(old, now *v1alpha1.PosTest) {
	record := func(eventType, reason, note string) {
		r.Events.Eventf(now, nil, eventType, reason, "Test", "%s", statustext.EventNote(note))
	}
	if len(old.Status.Steps) == 0 && len(now.Status.Steps) > 0 {
		record(corev1.EventTypeNormal, "Started", fmt.Sprintf("network %s is ready", now.Spec.Network))
	}
	if now.Status.Verdict == "" {
		return
	}
	r.CountVerdict(client.ObjectKey{Namespace: now.Namespace, Name: now.Spec.Network}, now.Status.Verdict)
	eventType := corev1.EventTypeWarning
	if now.Status.Verdict == v1alpha1.VerdictPassed {
		eventType = corev1.EventTypeNormal
	}
	for _, c := range now.Status.Conditions {
		if c.Type == v1alpha1.ConditionFinished {
			if !strings.Contains(c.Message, now.Status.Cause) {
				c.Message += "; " + now.Status.Cause
			}
			record(eventType, c.Reason, c.Message)
		}
	}
}
