package lifecycle

import (
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/reset"
)

// Condition returns the condition ChainLost, which a network has only after a takeover or a loss.
func (c ContinuityCheck) Condition(n *v1alpha1.PosNetwork, now time.Time) (condition metav1.Condition, exists bool) {
	condition = metav1.Condition{
		Type: v1alpha1.ConditionChainLost, Status: metav1.ConditionFalse, Reason: string(c.State),
		ObservedGeneration: n.Generation, LastTransitionTime: metav1.NewTime(now),
	}
	if old := meta.FindStatusCondition(n.Status.Conditions, condition.Type); old != nil && old.Reason == condition.Reason {
		condition.LastTransitionTime = old.LastTransitionTime
	}

	switch c.State {
	case ChainUnverified:
		condition.Status = metav1.ConditionUnknown
		condition.Message = "the keys are those of an earlier network, and the nodes have not shown yet that they have its blocks"
	case ChainContinued:
		condition.Message = "the nodes have the blocks of an earlier network with the same name"
	case ChainAcknowledged:
		condition.Message = "the chain has lost its blocks and begun again, which is acknowledged"
	case ChainLost:
		condition.Status = metav1.ConditionTrue
		condition.LastTransitionTime = metav1.NewTime(c.LostAt)
		condition.Message = c.lossMessage(n)
	default:
		return metav1.Condition{}, false
	}
	return condition, true
}

// Issue returns a loss for the other conditions, which refer to ChainLost instead of repeating its remedies.
func (c ContinuityCheck) Issue(n *v1alpha1.PosNetwork) conditions.Issue {
	return conditions.Issue{
		Reason: conditions.ReasonChainLost,
		Message: fmt.Sprintf("the chain has lost its blocks: for the remedies, see the condition ChainLost in kubectl describe -n %s posnet %s",
			n.Namespace, n.Name),
	}
}

func (c ContinuityCheck) lossMessage(n *v1alpha1.PosNetwork) string {
	remedies := "Delete the network and its data, and restore a backup that contains the volumes. " +
		"Or start a new chain: " + reset.Command(n.Namespace, n.Name)
	if !c.CanBeginAgain() {
		return fmt.Sprintf("the chain has lost its blocks: its nodes have started with empty volumes. "+
			"It cannot begin again, because they wait for validators of the genesis that have left: %s. %s",
			strings.Join(c.Awaited, ", "), remedies)
	}

	const annotation = v1alpha1.AnnotationAcknowledgedLoss
	message := "the chain has lost its blocks: its nodes have started with empty volumes. "
	if value, exists := n.Annotations[annotation]; exists && value != LossID(c.LostAt) {
		message += fmt.Sprintf("The annotation %s has the value %.40q, which is not the time of this loss. ", annotation, value)
	}

	return message + fmt.Sprintf("%s. Or accept a second chain under the same id, on which old payments are valid again: "+
		"kubectl annotate --overwrite -n %s posnet %s %s=%s", remedies, n.Namespace, n.Name, annotation, LossID(c.LostAt))
}
