package report

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/internal/speclimits"
	"github.com/posnet/posnet/internal/control/converge"
)

// StatusChange is one write of a network's status. Most Events follow from the differences, so that each is recorded once,
// also across restarts of the operator.
type StatusChange struct {
	// Network has the status that was written.
	Network *v1alpha1.PosNetwork
	// Stored is the status that it has replaced.
	Stored v1alpha1.PosNetworkStatus
	// Before is Stored, except in the write that commits a reset. Then it is the empty status of the next chain, so that
	// the end of the old one does not look like validators that leave.
	Before v1alpha1.PosNetworkStatus

	IsSpecValid     bool
	ReplacesOnDrain bool
}

// RecordStatusChange reports what a write of the status has changed.
func (e Events) RecordStatusChange(ctx context.Context, c StatusChange) {
	network := e.Network(c.Network)

	recordReset(ctx, network, c.Stored, c.Network.Status)
	recordLimits(ctx, network, c)
	recordChain(ctx, network, c.Before, c.Network.Status)
	recordContinuity(ctx, network, c.Before, c.Network.Status)
	e.recordValidators(ctx, c.Network, c.Before)

	for _, w := range conditionWarnings(c) {
		network.Warning(ctx, w.Reason, "%s", w.Message)
	}
}

// recordReset reports a reset that begins, and a request that has no effect.
func recordReset(ctx context.Context, network Subject, before, after v1alpha1.PosNetworkStatus) {
	request := after.Reset
	if request == nil || ptr.Equal(before.Reset, request) {
		return
	}

	hasKeptChain := request.State == v1alpha1.ResetComplete && request.NetworkID == after.NetworkID
	switch {
	case request.State == v1alpha1.ResetRunning:
		network.Normal(ctx, eventReset, "the chain %s ends at a height of at least %d, and the new one has the id %s",
			request.NetworkID, before.Height, after.NetworkID)
	case request.State == v1alpha1.ResetIgnored, hasKeptChain:
		network.Warning(ctx, eventResetIgnored, "%s", request.Message)
	}
}

// recordLimits reports the limits from which a network of an earlier release is exempt: at the upgrade, and at each edit.
func recordLimits(ctx context.Context, network Subject, c StatusChange) {
	isReported := c.Before.Accepted != nil && c.Before.ObservedGeneration == c.Network.Status.ObservedGeneration
	if isReported || !c.IsSpecValid {
		return
	}

	for _, w := range speclimits.Warnings(&c.Network.Spec) {
		network.Warning(ctx, w.Reason, "%s", w.Message)
	}
}

// recordChain reports a lost or restored quorum, a hibernation and its end, and a height that has fallen.
func recordChain(ctx context.Context, network Subject, before, after v1alpha1.PosNetworkStatus) {
	for _, event := range converge.ChainEvents(before, after) {
		if event.IsWarning {
			network.Warning(ctx, event.Reason, "%s", event.Message)
		} else {
			network.Normal(ctx, event.Reason, "%s", event.Message)
		}
	}
}

// recordContinuity reports that a chain has lost its blocks, or that it continues the chain of an earlier network.
func recordContinuity(ctx context.Context, network Subject, before, after v1alpha1.PosNetworkStatus) {
	previous := meta.FindStatusCondition(before.Conditions, v1alpha1.ConditionChainLost)
	current := meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionChainLost)
	if current == nil || (previous != nil && previous.Reason == current.Reason) {
		return
	}

	switch current.Reason {
	case string(lifecycle.ChainLost):
		network.Warning(ctx, current.Reason, "%s", current.Message)
	case string(lifecycle.ChainContinued):
		network.Normal(ctx, current.Reason,
			"the network continues the chain of an earlier network with the same name from height %d", after.Height)
	}
}
