package controllers

import (
	"slices"
	"time"

	"github.com/posnet/posnet/controllers/internal/health"
	"github.com/posnet/posnet/controllers/internal/testdriver"
	"github.com/posnet/posnet/internal/control/conditions"
)

func newTestRunner(r *Reconciler) *testdriver.Runner {
	return &testdriver.Runner{
		Clock: r.clock, Client: r.client, APIReader: r.apiReader, Applier: r.applier,
		Events: r.events.recorder, Verdicts: testVerdicts, ForbiddenLabels: r.forbiddenLabels,
		LoadObjects: r.builder.loadObjects, PodAddress: r.podAddress, PodIssue: health.StatusIssue, JobFailure: r.eventLookup.jobFailure,
	}
}

// testedNetwork returns what a test may know of its network.
func (s *observedState) testedNetwork(d *desiredState, out *outcome) *testdriver.Network {
	return &testdriver.Network{
		PosNetwork: s.network, Test: d.test.Clone(), Now: s.now, Polled: s.nodes,
		StatefulSets: s.cluster.StatefulSets, Pods: s.cluster.Pods, Claims: s.cluster.Claims,
		FaultStops: slices.DeleteFunc(slices.Clone(d.actions.Stop), func(name string) bool { return !s.faults.Stops(name) }),
		Offline:    s.offlineValidators(d), IsInvalid: len(s.specErrors) > 0, IsAccepted: s.isAcceptedAccount,
		Observe: func(now time.Time) conditions.Observation { return s.observation(d, out, now) },
	}
}
