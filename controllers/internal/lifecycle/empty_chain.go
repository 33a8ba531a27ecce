package lifecycle

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/containers"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
)

// ChainHistory knows whether a chain has no block, so that its data may be deleted. Polls cannot show this, because a
// quorum may commit a block right after one. So it remembers which validators may ever have run.
//
// The zero value knows nothing, and permits no deletion.
type ChainHistory struct {
	isEmpty bool
	genesis *genesis.Genesis // nil until one is seen
	started sets.Set[string]
}

// AuthorityShowsBlocks reports whether the chain in the Secret of the authority may have a block.
func AuthorityShowsBlocks(n *v1alpha1.PosNetwork, authority *corev1.Secret) bool {
	return n.Status.Height > 0 || authority.Annotations[v1alpha1.AnnotationStarted] != "" || !isCreatedFor(authority, n)
}

// PollShowsBlocks reports whether a node had a block at a poll, which may be nil.
func PollShowsBlocks(poll *nodemonitor.Snapshot) bool {
	return poll != nil && slices.ContainsFunc(poll.Nodes, func(n nodemonitor.Node) bool {
		return n.Status != nil && n.Status.Height > 0
	})
}

// Observe adds the current state. g is nil if the genesis is lost, or not created yet.
func (h *ChainHistory) Observe(c Cluster, g *genesis.Genesis, hasBlocks bool) {
	if g != nil && (h.genesis == nil || h.genesis.Nonce != g.Nonce) {
		h.genesis = &genesis.Genesis{Nonce: g.Nonce, Validators: g.Validators} // its accounts can be large
		h.started = sets.New[string]()

		// Volumes that exist when a genesis is first seen may have been used by earlier pods.
		for name, claim := range c.Claims {
			if claim.Status.Phase != corev1.ClaimPending {
				h.started.Insert(name)
			}
		}
	}
	h.recordPods(c)

	if hasBlocks {
		h.isEmpty = false
		return
	}

	isGenesisLost := g == nil && (len(c.Claims) > 0 || slices.ContainsFunc(c.data(), isConfigMap))
	h.isEmpty = !isGenesisLost && !c.hasEarlierKeys() && !h.hasQuorumStarted()
}

func isConfigMap(o resources.Object) bool {
	_, ok := o.(*corev1.ConfigMap)
	return ok
}

// hasEarlierKeys reports whether a Secret was retained or restored.
func (c Cluster) hasEarlierKeys() bool {
	return slices.ContainsFunc(c.data(), func(o resources.Object) bool {
		secret, isSecret := o.(*corev1.Secret)
		return isSecret && !isCreatedFor(secret, c.Network)
	})
}

// ObservePods replaces Observe if the network cannot be read. Until the next Observe, the chain may have a block.
func (h *ChainHistory) ObservePods(c Cluster) {
	h.recordPods(c)
	h.isEmpty = false
}

func (h *ChainHistory) recordPods(c Cluster) {
	for name, pod := range c.Pods {
		if h.genesis != nil && hasRun(pod) {
			h.started.Insert(name)
		}
	}
}

func hasRun(pod *corev1.Pod) bool {
	c := containers.Status(pod, containers.Node)

	return c.State.Running != nil || c.State.Terminated != nil || c.LastTerminationState.Terminated != nil
}

// hasQuorumStarted reports whether the validators that have run could have committed the first block.
func (h *ChainHistory) hasQuorumStarted() bool {
	if h.genesis == nil {
		return false
	}

	var started, total uint64
	for _, v := range h.genesis.Validators {
		total += v.Stake
		if h.started.Has(v.Name) {
			started += v.Stake
		}
	}
	return quorum.IsReached(started, total)
}

func (c Cluster) isGivenUp() bool {
	return slices.ContainsFunc(c.data(), func(o resources.Object) bool { return o.GetAnnotations()[v1alpha1.AnnotationGivenUp] != "" })
}

// NeedsNewGenesis reports whether a network without blocks must start again with a new genesis: validators were removed
// from the spec, and too few are online to commit this change. c and g are those of the last Observe.
func (h *ChainHistory) NeedsNewGenesis(c Cluster, g *genesis.Genesis, specErrors field.ErrorList, poll *nodemonitor.Snapshot) bool {
	mayChange := !c.Network.Spec.Paused && len(specErrors) == 0
	if g == nil || !h.isEmpty || !mayChange {
		return false
	}

	names := topology.ValidatorNames(&c.Network.Spec)
	hasRemoval := slices.ContainsFunc(g.Validators, func(v genesis.Validator) bool { return !slices.Contains(names, v.Name) })
	if !hasRemoval && !c.isGivenUp() {
		return false
	}

	var online, total uint64
	for _, v := range g.Validators {
		total += v.Stake

		pod := c.Pods[v.Name]
		if pod == nil {
			continue
		}
		if hasResponded(poll, v.Name, pod) {
			online += v.Stake
		} else if hasRun(pod) {
			return false // there may be a block
		}
	}
	return !quorum.IsReached(online, total)
}

func hasResponded(poll *nodemonitor.Snapshot, validator string, pod *corev1.Pod) bool {
	return slices.ContainsFunc(poll.Nodes, func(n nodemonitor.Node) bool {
		return n.Name == validator && n.Pod == string(pod.UID) && n.Status != nil
	})
}

// EmptyChainObjects returns what to delete now if NeedsNewGenesis holds: the objects that depend on the genesis. The Secret
// with the genesis is last, because an interrupted deletion continues while it exists.
func (c Cluster) EmptyChainObjects() (objects []resources.Object, isLast bool) {
	var authority []resources.Object
	for _, o := range c.Except(nil) {
		_, isSecret := o.(*corev1.Secret)
		if isSecret && o.GetName() == resources.AuthorityName(c.Network.Name) {
			authority = append(authority, o)
		} else if dependsOnGenesis(o) {
			objects = append(objects, o)
		}
	}

	if len(objects) > 0 || len(c.Pods) > 0 {
		return objects, false
	}
	return authority, len(authority) > 0
}

func dependsOnGenesis(o resources.Object) bool {
	switch o.(type) {
	case *corev1.Secret, *corev1.ConfigMap, *corev1.PersistentVolumeClaim, *appsv1.StatefulSet:
		return true
	}
	return false
}

// Cleanup is the next step for the data of a deleted network.
type Cleanup struct {
	KeepsData bool // the chain may have a block, so the retention policy applies
	Delete    []resources.Object
	IsDone    bool
}

// AfterDeletion decides on the data of a deleted network. poll can be nil. Data that is kept once is kept for good.
func (h *ChainHistory) AfterDeletion(c Cluster, poll *nodemonitor.Snapshot) Cleanup {
	h.recordPods(c)

	mayHaveBlock := h.hasQuorumStarted() || PollShowsBlocks(poll)
	if mayHaveBlock || c.hasOrphanedNode() || c.hasEarlierKeys() { // such keys are from a backup that is being restored
		h.isEmpty = false
	}
	if !h.isEmpty {
		return Cleanup{KeepsData: true, IsDone: true}
	}
	if len(c.StatefulSets) > 0 {
		return Cleanup{} // they can still start nodes
	}

	data := slices.DeleteFunc(c.data(), isDeletedClaim) // a new network waits for them, and reports that
	return Cleanup{Delete: data, IsDone: len(data) == 0}
}

// hasOrphanedNode reports whether a StatefulSet outlives the network.
func (c Cluster) hasOrphanedNode() bool {
	for _, set := range c.StatefulSets {
		if !metav1.IsControlledBy(set, c.Network) {
			return true
		}
	}
	return false
}
