package reset

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
)

// A backup can bring back a chain that a reset has deleted, while Git still has the request, or applies it again. The
// restored Secret does not know of that reset, so the status remembers it. Such a request is done.
//
// A new PosNetwork has no such memory. But a request that precedes the id in its status cannot have been copied from that
// status. It has come with the manifest, as in a restore, and is done too.
//
// To delete the restored chain again, a user runs the command, which always names the current chain. Or the user
// follows the message of the status, and removes the request. The status then forgets that chain, and a new request acts.

// shortIDDigits identify a chain among those of one network, and keep the status small.
const shortIDDigits = 16

func shortID(id string) string { return id[:min(len(id), shortIDDigits)] }

// isDone reports whether the request for the current chain is older than the return of that chain from a backup.
func (f Facts) isDone() bool {
	status := f.Network.Status
	wasDiscarded := slices.Contains(status.DiscardedChains, shortID(f.ChainID))
	wasForAnotherChain := HasState(f.Network, v1alpha1.ResetIgnored) && status.NetworkID != f.ChainID
	precedesChain := status.NetworkID == "" || wasForAnotherChain

	return HasState(f.Network, v1alpha1.ResetComplete) || precedesChain || (wasDiscarded && !f.IsFromCommand())
}

// DiscardedChains returns the value of status.discardedChains.
func (f Facts) DiscardedChains() []string {
	n := f.Network

	var known []string
	for _, id := range slices.Concat(f.Discarded, n.Status.DiscardedChains) {
		if id = shortID(id); !slices.Contains(known, id) && len(known) < MaxDiscarded {
			known = append(known, id)
		}
	}

	last := n.Status.Reset
	wasReportedAsDone := last != nil && last.NetworkID == f.ChainID && last.State == v1alpha1.ResetComplete
	if isRemoved := wasReportedAsDone && n.Spec.Reset == nil; isRemoved || f.IsRequested() {
		known = slices.DeleteFunc(known, func(id string) bool { return id == shortID(f.ChainID) })
	}

	return known
}
