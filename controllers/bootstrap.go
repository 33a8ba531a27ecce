package controllers

import (
	"context"

	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/internal/testdriver"
)

// bootstrap makes the writes that a plan depends on: it protects retained data, selects the test that runs, and
// loads or creates the keys and the genesis. It returns the state with their results, and the first part of the outcome.
func (r *Reconciler) bootstrap(ctx context.Context, observed *observedState, h *networkHistory) (*observedState, *outcome) {
	s := new(*observed)
	s.cluster = observed.cluster.clone() // the loader of keys adds the objects that the cache lacks
	out := &outcome{cluster: s.cluster}

	if s.settled == nil {
		r.retainData(ctx, s, out)
	}
	out.progress = append(out.progress, s.serviceProgress()...)
	for _, err := range s.readErrors {
		out.recordError(err)
	}

	test, err := r.tests.Select(ctx, s.openTests, s.network)
	out.retry(err)
	s.test = test
	s.faults = testdriver.ReadFaults(s.network, test, s.nodes, s.now)

	switch {
	case s.reset.IsCommitted(): // the old keys are being deleted, and the reset installs the next ones
	case s.settled != nil:
		s.keys = s.settled.keys
		s.network = withReplicaNames(s.network, s.keys.Genesis)
		s.cluster.network = s.network
	case len(s.specErrors) == 0, len(s.cluster.StatefulSets) > 0: // a new network gets nothing until its spec is valid
		loader := r.newKeyLoader(s.cluster, s.members(), h)
		loader.isChainOutdated = loader.chain == nil && s.nodes.Validators != nil
		if out.recordError(loader.loadOrCreate(ctx)) {
			s.keys = loader.networkKeys
			s.keys.HasBlocks = s.keys.HasBlocks || lifecycle.PollShowsBlocks(s.nodes)
		} else {
			s.areKeysUnknown = true
		}
		s.network = loader.network
	}

	if !s.reset.IsCommitted() {
		s.continuity = r.checkContinuity(ctx, s, out)
	}
	h.chain.Observe(s.cluster.view(), s.keys.Genesis, s.keys.HasBlocks)
	r.events.recordCreationEvents(ctx, s)

	return s, out
}
