package converge

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

// The reasons of Events about a whole chain.
const (
	EventQuorumLost     = "QuorumLost"
	EventQuorumRestored = "QuorumRestored"
	EventHibernated     = "Hibernated"
	EventResumed        = "Resumed"
	EventBlocksLost     = "BlocksLost"
)

// Event reports a change of a status.
type Event struct {
	Reason    string
	Message   string
	IsWarning bool
}

// ChainEvents returns what has happened to a chain between two statuses.
func ChainEvents(before, after v1alpha1.PosNetworkStatus) (events []Event) {
	quorum := meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionQuorumLost)
	wasLost := meta.IsStatusConditionTrue(before.Conditions, v1alpha1.ConditionQuorumLost)

	switch isLost := quorum.Status == metav1.ConditionTrue; {
	case before.Phase == "" || before.Phase == v1alpha1.PhasePending:
	case isLost && (!wasLost || hasPauseFailed(before, after)):
		events = append(events, Event{Reason: EventQuorumLost, Message: quorum.Message, IsWarning: !isPlannedPause(after)})
	case wasLost && !isLost && quorum.Reason == conditions.ReasonQuorumOnline:
		events = append(events, Event{Reason: EventQuorumRestored, Message: quorum.Message})
	}

	switch wasHibernated := before.Phase == v1alpha1.PhaseHibernated; {
	case after.Phase == v1alpha1.PhaseHibernated && !wasHibernated:
		events = append(events, Event{Reason: EventHibernated, Message: "all nodes are stopped; posnet deletes neither volumes nor keys"})
	case wasHibernated && after.Phase != v1alpha1.PhaseHibernated:
		events = append(events, Event{Reason: EventResumed, Message: "the nodes are starting"})
	}

	// A validator that is down may have been the first with its newest block.
	hasBlocks := func(v v1alpha1.ValidatorStatus) bool {
		return v.Height >= before.Height && (v.Online || after.Height+1 == before.Height)
	}
	if after.Height < before.Height && !slices.ContainsFunc(after.ValidatorStatuses, hasBlocks) {
		message := fmt.Sprintf("the height has fallen from %d to %d: no node that responds has the later blocks", before.Height, after.Height)
		events = append(events, Event{Reason: EventBlocksLost, Message: message, IsWarning: true})
	}

	return events
}
