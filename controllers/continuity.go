package controllers

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

// checkContinuity finds out whether the chain has lost its blocks, and updates the record in the authority's Secret.
// It also does so during a pause or a hibernation, in which backups are taken.
func (r *Reconciler) checkContinuity(ctx context.Context, s *observedState, out *outcome) lifecycle.ContinuityCheck {
	in := lifecycle.Continuity{Cluster: s.cluster.view(), Poll: s.nodes, Now: s.now}
	if s.keys.Genesis != nil && !s.keys.Authority.Public().IsZero() {
		in.Authority = find[*corev1.Secret](s.cluster, resources.AuthorityName(s.network.Name))
		in.Genesis = s.keys.Genesis
		in.Keys = s.keys.PublicKeys
	}

	check := in.Check()
	if check.NeedsWrite && !out.recordError(r.writeChainRecord(ctx, s.cluster, in.Authority, check.Record)) {
		out.lacksEmptyRecord = !check.Record.HasStarted()
	}

	// A mere issue stalls no network with a change in progress, and without blocks a change of the validators never ends.
	if check.State == lifecycle.ChainLost && !reset.IsUnderWay(s.network) {
		out.recordError(check.Issue(s.network))
	}
	return check
}

// writeChainRecord also updates the Secret in cluster, because a later patch of the old version would be a conflict.
func (r *Reconciler) writeChainRecord(
	ctx context.Context, cluster *clusterState, authority *corev1.Secret, record lifecycle.ChainRecord,
) error {
	updated := authority.DeepCopy()
	metav1.SetMetaDataAnnotation(&updated.ObjectMeta, lifecycle.AnnotationChainRecord, record.String())

	patch := client.MergeFromWithOptions(authority, client.MergeFromWithOptimisticLock{})
	err := r.client.Patch(ctx, updated, patch, client.FieldOwner(resources.ManagedBy))
	countWrite("patch", kindOf(updated), err)
	if err != nil {
		return fmt.Errorf("patch Secret %s: %w", authority.Name, err)
	}

	cluster.add("", updated)
	return nil
}

// addStartedFile adds the file that keeps empty nodes from beginning the chain again. It is empty rather than absent
// while they may, because applying would not remove the key from a restored ConfigMap.
func (s *observedState) addStartedFile(d *desiredState) {
	var stored string
	if peers := find[*corev1.ConfigMap](s.cluster, resources.PeersName(s.network.Name)); peers != nil {
		stored = peers.Data[config.StartedFile]
	}
	s.addPeersFile(d, config.StartedFile, s.continuity.StartedFile(s.networkID(), stored))

	// Only an acknowledgement must reach running pods soon. An empty volume comes with a new pod, which gets the current file.
	if at := s.continuity.Record.Acknowledged; !at.IsZero() {
		d.peersRevision = types.SumHash([]byte(d.peersRevision + lifecycle.LossID(at))).String()
	}
}

// lossIssues makes a network with a lost chain Degraded and Stalled. Unlike a blocker, an issue holds up no change.
func (s *observedState) lossIssues() []conditions.Issue {
	if s.continuity.State != lifecycle.ChainLost {
		return nil
	}

	return []conditions.Issue{s.continuity.Issue(s.network)}
}
