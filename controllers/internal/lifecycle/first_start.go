package lifecycle

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/health"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

// FirstStart decides which keys are listed as having never signed. The node of such a key votes at once with an empty
// volume, so a wrong entry can make it sign twice. A missing entry is always safe: the node waits for its peers.
type FirstStart struct {
	Cluster
	Nodes []topology.Node
	Poll  *nodemonitor.Snapshot

	// Unused has the keys, by validator, that this process knows to have never been in a pod.
	Unused map[string]types.PublicKey
	// IsWiped reports whether a test deletes the volume of a validator.
	IsWiped func(validator string) bool
}

// HasUnused reports whether a key must be listed before its pod starts.
func (f FirstStart) HasUnused() bool { return slices.ContainsFunc(f.Nodes, f.isUnused) }

// Next returns the list that follows a stored one. It adds only unused keys.
func (f FirstStart) Next(listed config.FirstStart) config.FirstStart {
	var next config.FirstStart
	for _, n := range f.Nodes {
		staysListed := slices.Contains(listed.Keys, n.Keys.Sign) && !f.mayHaveSigned(n)
		if f.isUnused(n) || staysListed {
			next.Keys = append(next.Keys, n.Keys.Sign)
		}
	}
	return next
}

func (f FirstStart) isUnused(n topology.Node) bool {
	return f.Unused[n.Name] == n.Keys.Sign && f.StatefulSets[n.Name] == nil
}

// mayHaveSigned reports whether a node votes, or loses a volume with which it may have voted unobserved.
func (f FirstStart) mayHaveSigned(n topology.Node) bool {
	status, claim := health.Polled(f.Poll, n, f.Pods[n.Name]).Status, f.Claims[n.Name]
	votes := status != nil && status.Voting
	losesVolume := f.IsWiped(n.Name) || claim == nil || !claim.DeletionTimestamp.IsZero()

	return votes || losesVolume
}

// IsRestored reports whether the ConfigMap of the peers is from a backup, since which its keys may have signed.
func IsRestored(n *v1alpha1.PosNetwork, peers *corev1.ConfigMap) bool {
	return metav1.GetControllerOf(peers) == nil && peers.Labels[v1alpha1.LabelNetwork] == n.Name
}
