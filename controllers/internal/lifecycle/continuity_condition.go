package lifecycle

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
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
		condition.Message = lossMessage(n, c.LostAt)
	default:
		return metav1.Condition{}, false
	}
	return condition, true
}

func lossMessage(n *v1alpha1.PosNetwork, lostAt time.Time) string {
	return fmt.Sprintf("the chain has lost its blocks, and begins again at block 1 under the same id: "+
		"its nodes have started with empty volumes. "+
		"Delete the network and its data, and restore a backup that contains the volumes. Or start a new chain: %s. "+
		"Or keep this one: kubectl annotate --overwrite -n %s posnet %s %s=%s",
		reset.Command(n.Namespace, n.Name), n.Namespace, n.Name, conditions.AnnotationAcknowledgedLoss, LossID(lostAt))
}
