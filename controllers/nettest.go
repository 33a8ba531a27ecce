package controllers

import (
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/internal/health"
	"github.com/posnet/posnet/controllers/internal/nettest"
	"github.com/posnet/posnet/controllers/resources"
)

func newTestRunner(r *Reconciler) *nettest.Runner {
	return &nettest.Runner{
		Clock: r.clock, Client: r.client, APIReader: r.apiReader, Applier: r.applier,
		Events: r.events.recorder, Verdicts: testVerdicts, ForbiddenLabels: r.forbiddenLabels,
		LoadObjects: r.loadObjects, PodAddress: r.podAddress, PodIssue: health.StatusIssue, JobFailure: r.eventLookup.jobFailure,
	}
}

// loadObjects returns the load generator of a test, adapted to the options of the operator.
func (r *Reconciler) loadObjects(n *v1alpha1.PosNetwork, t *v1alpha1.PosTest) []resources.Object {
	objects := slices.DeleteFunc(resources.Load(n, t, r.image), r.isDisabled)
	for _, o := range objects {
		job, ok := o.(*batchv1.Job)
		if !ok {
			continue
		}

		resources.AddPullSecrets(&job.Spec.Template.Spec, r.pullSecrets)
		if r.assignedUser {
			resources.UseAssignedUser(&job.Spec.Template.Spec)
		}
	}
	r.restrictClients(n, objects)
	inheritLoadMetadata(n, objects)

	return objects
}

// testedNetwork returns what a test may know of its network.
func (s *observedState) testedNetwork(d *desiredState, out *outcome) *nettest.Network {
	return &nettest.Network{
		PosNetwork: s.network, Test: d.test.Clone(), Now: s.now, Polled: s.nodes,
		StatefulSets: s.cluster.StatefulSets, Pods: s.cluster.Pods, Claims: s.cluster.Claims,
		FaultStops: slices.DeleteFunc(slices.Clone(d.actions.Stop), func(name string) bool { return !s.faults.Stops(name) }),
		Offline:    s.offlineValidators(d), IsInvalid: len(s.specErrors) > 0, IsAccepted: s.isAcceptedAccount,
		Observe: func(now time.Time) conditions.Observation { return s.observation(d, out, now) },
	}
}
