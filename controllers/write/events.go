package write

import (
	"context"

	apitypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/report"
	"github.com/posnet/posnet/controllers/state"
	"github.com/posnet/posnet/internal/control/converge"
)

// notices remembers the Events that a network gets only once, although their cause lasts.
type notices struct {
	postponingTest apitypes.UID // the last test that has postponed an upgrade
	hasUnseenHosts bool
}

// recordPostponedUpgrade records one Event for each test that keeps the nodes at the image of another release.
func (n *notices) recordPostponedUpgrade(ctx context.Context, events report.Events, s *state.Observed, operatorImage string) {
	isPinned := s.Network.Spec.Image != ""
	isPostponed := !isPinned && s.DefaultImage(operatorImage) != operatorImage
	if !isPostponed || n.postponingTest == s.Test.UID {
		return
	}

	n.postponingTest = s.Test.UID
	events.Network(s.Network).Normal(ctx, report.EventUpgradePostponed, "the nodes get the image %s after test %s", operatorImage, s.Test.Name)
}

// recordUnseenHosts warns if replaceOnDrain has no effect. Such an operator could not warn at a cordon.
func (n *notices) recordUnseenHosts(ctx context.Context, events report.Events, s *state.Observed) {
	if !s.ReplacesOnDrain || s.SeesHosts || n.hasUnseenHosts {
		return
	}

	n.hasUnseenHosts = true
	events.Network(s.Network).Warning(ctx, report.EventHostsUnknown,
		"replaceOnDrain protects no volume, because the operator may not read Node objects: set readNodes in the chart")
}

// recordLoopWarnings reports a maintenance that ends, and the blocks that are lost with a removed validator.
func recordLoopWarnings(ctx context.Context, events report.Events, n *v1alpha1.PosNetwork, actions converge.Actions) {
	for _, warning := range actions.Warnings {
		events.Validator(n, warning.Validator).Warning(ctx, report.EventMaintenanceEnding, "%s", warning.Message)
	}

	for _, name := range actions.Remove {
		if loss, isLossy := actions.RemovedBlocks.LossWith(name); isLossy {
			events.Validator(n, name).Warning(ctx, converge.EventBlocksLost, "%s", loss)
		}
	}
}
