package controllers

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/protocol/archive"
)

// move locks the key of a node, and then deletes its claim and its pod.
func (r *Reconciler) move(ctx context.Context, s *observedState, out *outcome, name string, lost *archive.Range) {
	claim, pod := s.cluster.Claims[name], s.cluster.Pods[name]
	needsTurn := s.destinations[name].Supply.NeedsVolumes()
	if out.hasBudgetFailed || (needsTurn && !r.freeVolumeTurn.take(claim.UID, s.now)) {
		return
	}
	if !out.recordError(lockKey(ctx, r.applier, s.cluster, name)) || !out.recordError(r.applier.Delete(ctx, claim)) {
		return
	}

	if claim.DeletionTimestamp.IsZero() {
		r.recordEvent(ctx, s.network, name, corev1.EventTypeNormal, eventVolumeReplaced,
			"%s leaves host %s, and gets an empty volume", name, s.cluster.Placements[name].Host.Name)
		if lost != nil {
			r.recordEvent(ctx, s.network, name, corev1.EventTypeWarning, converge.EventBlocksLost,
				"%s end with the volume of %s: no other node that is online has them, and images before 0.6.0 cannot fetch them", lost, name)
		}
	}

	if pod != nil {
		out.recordError(r.applier.Delete(ctx, pod))
	}
}

// bindingTime is enough for a moved node to bind its next volume, and for the list of free volumes to show that.
const bindingTime = 30 * time.Second

// freeVolumeTurn keeps two networks from moving for the same free volume. The zero value is ready for concurrent use.
type freeVolumeTurn struct {
	mu     sync.Mutex
	claim  apitypes.UID
	endsAt time.Time
}

// take reports whether a claim may be deleted now.
func (t *freeVolumeTurn) take(claim apitypes.UID, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()

	if !now.Before(t.endsAt) {
		t.claim = claim
		t.endsAt = now.Add(bindingTime)
	}
	return t.claim == claim
}

// reportUnseenHosts warns once if replaceOnDrain has no effect. Such an operator could not warn at a cordon.
func (r *Reconciler) reportUnseenHosts(ctx context.Context, s *observedState, h *networkHistory) {
	if s.replacesOnDrain && !s.seesHosts && !h.isBlindnessReported {
		h.isBlindnessReported = true
		r.recordEvent(ctx, s.network, "", corev1.EventTypeWarning, eventHostsUnknown,
			"replaceOnDrain protects no volume, because the operator may not read Node objects: set readNodes in the chart")
	}
}
