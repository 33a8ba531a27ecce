package controllers

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/faultfile"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types/jsonfile"
)

// applyFirstStart updates the list of keys that have never signed, which is in the ConfigMap of the peers. A node
// cannot know this: its volume is also empty after the loss of a disk. An empty list stays, so that no node assumes
// a first start.
//
// The operator adds a key only when it has generated the key or the genesis. A missing key is always safe: its
// node waits for its peers. The list is patched with a lock instead of being applied, so that an outdated cache
// neither restores a key nor removes one that a user has added.
func (r *Reconciler) applyFirstStart(ctx context.Context, s *observedState, d *desiredState) error {
	key := client.ObjectKey{Namespace: s.network.Namespace, Name: resources.PeersName(s.network.Name)}
	cached := find[*corev1.ConfigMap](s.cluster, key.Name)
	if len(s.keys.Unused) == 0 && (cached == nil || cached.Data[config.FirstStartFile] == string(config.FirstStart{}.Encode())) {
		return nil
	}

	live := &corev1.ConfigMap{}
	if err := r.apiReader.Get(ctx, key, live); err != nil || !metav1.IsControlledBy(live, s.network) {
		return client.IgnoreNotFound(err)
	}
	var listed config.FirstStart
	if text := live.Data[config.FirstStartFile]; text != "" {
		if err := jsonfile.Decode([]byte(text), &listed); err != nil {
			return *newIssue(conditions.ReasonObjectRejected, "ConfigMap %s: %s: %s: correct or remove this entry",
				key.Name, config.FirstStartFile, statustext.Normalize(err.Error()))
		}
	}

	var next config.FirstStart
	for _, n := range d.topology.Nodes {
		isListed := slices.Contains(listed.Keys, n.Keys.Sign) || slices.Contains(s.keys.Unused, n.Keys.Sign)
		if isListed && !r.mayHaveSigned(ctx, s, n) {
			next.Keys = append(next.Keys, n.Keys.Sign)
		}
	}
	return r.writeFirstStart(ctx, live, next)
}

// clearRestoredFirstStart empties the list of a restored ConfigMap, whose keys may have signed since the backup.
// It must succeed before the network adopts the ConfigMap: only the missing owner shows that it was restored.
func (r *Reconciler) clearRestoredFirstStart(ctx context.Context, s *observedState) error {
	key := client.ObjectKey{Namespace: s.network.Namespace, Name: resources.PeersName(s.network.Name)}
	if cached := find[*corev1.ConfigMap](s.cluster, key.Name); cached != nil && metav1.IsControlledBy(cached, s.network) {
		return nil
	}

	live := &corev1.ConfigMap{}
	if err := r.apiReader.Get(ctx, key, live); err != nil {
		return client.IgnoreNotFound(err)
	}
	if metav1.GetControllerOf(live) != nil || live.Labels[resources.LabelNetwork] != s.network.Name {
		return nil
	}

	// The faults of the backup have ended. Their key has another manager now, so that applying would not remove it.
	return r.writeFirstStart(ctx, live, config.FirstStart{}, faultfile.Name)
}

func (r *Reconciler) writeFirstStart(ctx context.Context, live *corev1.ConfigMap, list config.FirstStart, removed ...string) error {
	updated := live.DeepCopy()
	updated.Data = map[string]string{}
	maps.Copy(updated.Data, live.Data)
	updated.Data[config.FirstStartFile] = string(list.Encode())
	for _, file := range removed {
		delete(updated.Data, file)
	}

	if maps.Equal(updated.Data, live.Data) {
		return nil
	}
	return r.applier.Patch(ctx, updated, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}))
}

// mayHaveSigned reports whether a node votes, or loses a volume with which it may have voted unobserved.
func (r *Reconciler) mayHaveSigned(ctx context.Context, s *observedState, n topology.Node) bool {
	if status := s.nodeOf(n).Status; status != nil && status.Voting || s.test.Wipes(n.Name) {
		return true
	}
	if claim := s.cluster.Claims[n.Name]; claim != nil {
		return !claim.DeletionTimestamp.IsZero()
	}
	if slices.Contains(s.keys.Unused, n.Keys.Sign) {
		return false
	}

	key := client.ObjectKey{Namespace: s.network.Namespace, Name: resources.ClaimName(s.network.Name, n.Name)}
	return r.apiReader.Get(ctx, key, &corev1.PersistentVolumeClaim{}) != nil // the cache may lack a new claim
}

// votingIssues reports validators that wait for their peers, because they have lost their double-sign state.
func (s *observedState) votingIssues() []conditions.Issue {
	var out []conditions.Issue
	for _, n := range s.nodes.Nodes {
		if n.Stake > 0 && n.Status != nil && !n.IsIsolated && !n.Status.Voting && n.Status.Warning != "" {
			warning := statustext.Normalize(n.Status.Warning)
			out = append(out, *newIssue(conditions.ReasonValidatorsBehind, "%s does not vote: %s", n.Name, warning))
		}
	}
	return out
}
