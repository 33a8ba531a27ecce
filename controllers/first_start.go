package controllers

import (
	"context"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/types"
)

// unusedKeys are the signing keys, by validator, for which this process has generated the key or the genesis, and has not
// written a StatefulSet since. So they cannot have signed, even if their volume claim is missing. The zero value is empty.
type unusedKeys map[string]types.PublicKey

func (u *unusedKeys) add(validator string, key types.PublicKey) {
	if *u == nil {
		*u = unusedKeys{}
	}
	(*u)[validator] = key
}

// applyFirstStart updates the list of keys that have never signed, which is in the ConfigMap of the peers. A node
// cannot know this: its volume is also empty after the loss of a disk. An empty list stays, so that no node assumes
// a first start. It reports whether the list is as desired.
//
// The operator adds only unused keys. A missing key is always safe: its node waits for its peers. The list is patched
// with a lock instead of being applied, so that an outdated cache neither restores a key nor removes one that a user
// has added.
func (w objectWriter) applyFirstStart(ctx context.Context) bool {
	list := lifecycle.FirstStart{
		Cluster: w.state.cluster.view(), Nodes: w.desired.topology.Nodes, Poll: w.state.nodes,
		Unused: w.unusedKeys, IsWiped: w.state.test.Wipes,
	}
	hasUnused := list.HasUnused()

	live := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: resources.PeersName(w.state.network.Name)}}
	cached := find[*corev1.ConfigMap](w.state.cluster, live.Name)
	if !hasUnused && (cached == nil || cached.Data[config.FirstStartFile] == string(config.FirstStart{}.Encode())) {
		return true
	}

	if exists, err := w.state.cluster.get(ctx, w.apiReader, live); !exists || !metav1.IsControlledBy(live, w.state.network) {
		return w.out.recordError(err) && !hasUnused // the attempt to apply the ConfigMap has recorded why it is missing
	}
	listed, err := readFirstStart(live)
	if !w.out.recordError(err) {
		return false
	}

	return w.out.recordError(w.writeFirstStart(ctx, live, list.Next(listed)))
}

// readFirstStart returns the list in the ConfigMap of the peers. The error is a conditions.Issue.
func readFirstStart(peers *corev1.ConfigMap) (list config.FirstStart, err error) {
	text := peers.Data[config.FirstStartFile]
	if text == "" {
		return list, nil
	}

	if err := jsonfile.Decode([]byte(text), &list); err != nil {
		return list, *newIssue(conditions.ReasonObjectRejected, "ConfigMap %s: %s: %s: correct or remove this entry",
			peers.Name, config.FirstStartFile, statustext.Normalize(err.Error()))
	}
	return list, nil
}

// clearRestoredFirstStart empties the list of a restored ConfigMap, whose keys may have signed since the backup.
// It must succeed before the network adopts the ConfigMap: only the missing owner shows that it was restored.
func (w objectWriter) clearRestoredFirstStart(ctx context.Context) error {
	key := client.ObjectKey{Namespace: w.state.network.Namespace, Name: resources.PeersName(w.state.network.Name)}
	if cached := find[*corev1.ConfigMap](w.state.cluster, key.Name); cached != nil && metav1.IsControlledBy(cached, w.state.network) {
		return nil
	}

	live := &corev1.ConfigMap{}
	if err := w.apiReader.Get(ctx, key, live); err != nil {
		return client.IgnoreNotFound(err)
	}
	if !lifecycle.IsRestored(w.state.network, live) {
		return nil
	}

	// The faults of the backup have ended. Their key has another manager now, so that applying would not remove it.
	return w.writeFirstStart(ctx, live, config.FirstStart{}, faultfile.Name)
}

func (w objectWriter) writeFirstStart(ctx context.Context, live *corev1.ConfigMap, list config.FirstStart, removed ...string) error {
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
	return w.applier.Patch(ctx, updated, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}))
}

// votingIssues reports validators that wait for their peers, because they have lost their double-sign state.
func (s *observedState) votingIssues() []conditions.Issue {
	var out []conditions.Issue
	for _, n := range s.nodes.Nodes {
		if n.Stake > 0 && n.Status != nil && !n.IsIsolated && !n.Status.Voting && n.Status.Warning != "" {
			warning := statustext.Normalize(n.Status.Warning)
			if key := n.Key.String(); strings.Contains(n.Status.Warning, key) && !strings.Contains(warning, key) { // it was cut off
				warning += " Its key is " + key
			}
			out = append(out, *newIssue(conditions.ReasonValidatorsBehind, "%s does not vote: %s", n.Name, warning))
		}
	}
	return out
}
