package controllers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/testrun"
)

const (
	// killGracePeriod of the pods that a test stops, in seconds. They are never deleted by force: two
	// processes must not run with one key.
	killGracePeriod = 1
	// missingNetworkInterval is the interval at which tests of a missing network are reconciled.
	missingNetworkInterval = 10 * time.Second
)

// networkTest is the test that runs on a network now.
type networkTest struct {
	*v1alpha1.PosTest
	compiled *testrun.Test
	orders   testrun.Orders // that follow from the stored status

	loadPod   *corev1.Pod // nil: there is none
	loadError error       // why the load generator cannot be created
}

// testHistory is what the operator remembers of a network's tests. A test can continue without it.
type testHistory struct {
	equivocatedAt time.Time // when a node last reported an order to equivocate
	changeError   error     // of the last attempt to edit or wipe
}

func hasBegun(t *v1alpha1.PosTest) bool { return len(t.Status.Steps) > 0 }

// runMissingNetworkTest reconciles the test of a network that does not exist.
func (r *Reconciler) runMissingNetworkTest(ctx context.Context, name apitypes.NamespacedName) (ctrl.Result, error) {
	tests, err := r.listTests(ctx, name)
	if err != nil {
		return ctrl.Result{}, err
	}

	t, err := r.selectTest(ctx, tests, nil)
	if t != nil {
		status := newTestStatus(t.PosTest)
		t.compiled.Update(status, testrun.Observation{Time: r.clock.Now()})
		err = errors.Join(err, r.writeTestStatus(ctx, t.PosTest, status))
	}

	if err = errors.Join(err, r.pruneLoads(ctx, name, nil)); err != nil || t == nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: missingNetworkInterval}, nil
}

// monitorTest adds the faults and the load of the test to what the monitor does.
func (r *Reconciler) monitorTest(t *networkTest, n *nodemonitor.Network) {
	if t == nil {
		return
	}
	n.IsTested, n.Faults = true, t.orders.Faults
	n.Ledger = t.orders.Ledger
	if t.loadPod != nil {
		n.Load = nodemonitor.LoadTarget{
			Address: r.podAddress(t.loadPod), Pod: string(t.loadPod.UID),
			Interval: t.orders.LoadInterval, Stop: t.orders.StopLoad,
		}
	}
}

// stopTested scales the StatefulSets of stopped validators to zero.
func stopTested(t *networkTest, o *resources.Objects) {
	if t == nil {
		return
	}
	for _, v := range o.Validators {
		if slices.Contains(t.orders.Stop, v.Name) {
			v.StatefulSet.Spec.Replicas = ptr.To(int32(0))
		}
	}
}

// applyTest runs the load generator of the test, and kills the pods of stopped validators.
func (r *Reconciler) applyTest(ctx context.Context, s *observedState) error {
	errs := r.pruneLoads(ctx, client.ObjectKeyFromObject(s.network), s.test)
	if s.test == nil {
		return errs
	}
	s.test.loadError = r.createLoad(ctx, s)

	for _, name := range s.test.orders.Stop {
		pod := s.cluster.Pods[name]
		if pod == nil || pod.DeletionGracePeriodSeconds != nil && *pod.DeletionGracePeriodSeconds <= killGracePeriod {
			continue
		}

		grace := client.GracePeriodSeconds(killGracePeriod)
		err := r.client.Delete(ctx, pod, grace, client.Preconditions{UID: &pod.UID})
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

// updateTest advances the test by the current state of the network. It also does so while the changes of a step
// fail, so that the time limits apply.
func (r *Reconciler) updateTest(ctx context.Context, s *observedState, d *desiredState, h *testHistory) error {
	h.observeEquivocation(s.nodes)
	t := s.test
	if t == nil {
		return nil
	}

	if reason := t.findLoadFailure(); reason != "" {
		return r.abortTest(ctx, t.PosTest, reason)
	}

	o := s.testObservation(d, h)
	if o.Time.IsZero() {
		return nil // this process has not polled the nodes yet
	}
	status := newTestStatus(t.PosTest)
	t.compiled.Update(status, o)

	if begins := !hasBegun(t.PosTest) && len(status.Steps) > 0; begins {
		if reason := r.findRejectedEdit(ctx, s); reason != "" {
			return r.abortTest(ctx, t.PosTest, reason)
		}
	}

	var err error
	switch {
	case t.orders.Edit == nil && len(t.orders.Wipe) == 0:
		h.changeError = nil
	case status.Verdict == "":
		// A pass with an outdated cache tries nothing, and must keep the error of the last attempt.
		if err = r.changeTested(ctx, s, status); err != nil {
			h.changeError = err
		}
	case status.Verdict == v1alpha1.VerdictError && h.changeError != nil:
		status.Cause = normalizeMessage(h.changeError.Error())
	}

	return errors.Join(err, r.writeTestStatus(ctx, t.PosTest, status))
}

// changeTested makes the lasting changes of the current step, and records them in status.
func (r *Reconciler) changeTested(ctx context.Context, s *observedState, status *v1alpha1.PosTestStatus) error {
	// An outdated cache would repeat a change. Its update triggers the next reconcile.
	live := stored.Kind(v1alpha1.TestKind)
	err := r.apiReader.Get(ctx, client.ObjectKeyFromObject(s.test), live)
	if err != nil || live.GetResourceVersion() != s.test.ResourceVersion {
		return client.IgnoreNotFound(err)
	}

	change := "edit"
	if s.test.orders.Edit != nil {
		err = r.editNetwork(ctx, s, status)
	} else {
		change = "wipe"
		err = r.wipeVolumes(ctx, s, status)
	}

	switch {
	case isRejection(err):
		testrun.Abort(status, r.clock.Now(), fmt.Sprintf("the %s was rejected: %v", change, err))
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
func (r *Reconciler) writeTestStatus(ctx context.Context, t *v1alpha1.PosTest, status *v1alpha1.PosTestStatus) error {
	if equality.Semantic.DeepEqual(&t.Status, status) {
		return nil
	}
	updated := t.DeepCopy()
	updated.Status = *status
	err := stored.ReplaceStatus(ctx, r.client, v1alpha1.TestKind, updated, status)
	if err != nil {
		return ignoreOutdated(err)
	}
	r.recordTestEvents(t, updated)
	return nil
}

// recordTestEvents reports the first step and the verdict.
func (r *Reconciler) recordTestEvents(old, now *v1alpha1.PosTest) {
	record := func(eventType, reason, note string) {
		r.events.Eventf(now, nil, eventType, reason, "Test", "%s", truncateNote(note))
	}
	if len(old.Status.Steps) == 0 && len(now.Status.Steps) > 0 {
		record(corev1.EventTypeNormal, "Started", fmt.Sprintf("network %s is ready", now.Spec.Network))
	}
	if now.Status.Verdict == "" {
		return
	}
	testVerdicts.WithLabelValues(now.Namespace, now.Spec.Network, string(now.Status.Verdict)).Inc()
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
