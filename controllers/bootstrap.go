package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/internal/nettest"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/controllers/resources"
)

// bootstrap makes the writes that a plan depends on: it protects retained data, selects the test that runs, creates
// missing keys and the genesis, and advances a reset. It returns the state with their results, and the first part of the outcome.
func (r *Reconciler) bootstrap(ctx context.Context, observed *observedState, h *networkHistory) (*observedState, *outcome) {
	s := new(*observed)
	s.cluster = observed.cluster.clone() // the loader of keys adds the objects that the cache lacks
	s.keys = &networkKeys{}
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
	s.faults = nettest.ReadFaults(s.network, test, s.nodes, s.now)

	switch {
	case s.reset.IsCommitted():
	case s.settled != nil:
		s.keys = s.settled.keys
		s.network = withReplicaNames(s.network, s.keys.Genesis)
		s.cluster.network = s.network
	case len(s.specErrors) == 0, len(s.cluster.StatefulSets) > 0: // a new network gets nothing until its spec is valid
		loader := r.newKeyLoader(s.cluster, s.members())
		if out.recordError(loader.loadOrCreate(ctx)) {
			s.keys = loader.networkKeys
			s.keys.HasBlocks = s.keys.HasBlocks || lifecycle.PollShowsBlocks(s.nodes)
		}
		s.network = loader.network
	}

	h.chain.Observe(s.cluster.view(), s.keys.Genesis, s.keys.HasBlocks)
	r.recordCreationEvents(ctx, s)
	r.advanceReset(ctx, s, out, h)

	return s, out
}

// advanceReset does the step that is due. Once a reset is committed, the rest of the reconcile sees a network without a chain.
func (r *Reconciler) advanceReset(ctx context.Context, s *observedState, out *outcome, h *networkHistory) {
	if s.reset.IsCommitted() {
		r.monitor.Forget(client.ObjectKeyFromObject(s.network))
		h.forgetChain()
	}

	s.reset.ChainID = s.chainID()
	s.reset.Discarded = lifecycle.Discarded(find[*corev1.Secret](s.cluster, resources.AuthorityName(s.network.Name)))
	err := resetter{
		observedReset: &s.reset, client: r.client, apiReader: r.apiReader, applier: r.applier, genesis: r.newGenesisBuilder(),
		state: s, unused: &h.unusedKeys,
	}.run(ctx)
	out.recordError(h.snapshotWait.Limit(err, s.now))

	switch {
	case s.reset.IsCommitted():
		out.progress = append(out.progress, "deleting the old chain")
		s.network = s.reset.Network
		s.cluster = &clusterState{network: s.network}
		s.keys = &networkKeys{}
		s.nodes = &nodemonitor.Snapshot{}
		s.podIssues = nil
		s.faults = nettest.Faults{}
	case s.reset.IsRequested():
		out.progress = append(out.progress, "the reset has not begun, and no other change applies until it does")
	}
}
