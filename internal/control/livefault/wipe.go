package livefault

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// comparedBlocks is how many of the newest blocks of each node the condition Diverged compares with the others.
const comparedBlocks = v1alpha1.MaxWinners

// WipeStatus returns the result of a wipe for which CheckRestored has succeeded.
func (a Admission) WipeStatus() v1alpha1.FaultStatus {
	text := "restarted without data, and restored by the others"

	return v1alpha1.FaultStatus{Fault: a.added.label(), State: v1alpha1.FaultActive, Message: text}
}

// CheckRestored returns what the wiped nodes still lack in a later status; empty: they are restored. After an error,
// waiting is of no use.
func (a Admission) CheckRestored(later *v1alpha1.PosNetwork) (waiting string, err error) {
	switch c := meta.FindStatusCondition(later.Status.Conditions, v1alpha1.ConditionDiverged); {
	case c == nil || c.Status == metav1.ConditionUnknown:
		return "the blocks of the nodes have not been compared", nil
	case c.Status == metav1.ConditionTrue:
		return "", fmt.Errorf("the data is deleted, and the chains differ: %s", c.Message)
	}

	for _, name := range a.Wipe {
		v := Network{PosNetwork: later}.status(name)
		hasSameHead := func(other v1alpha1.ValidatorStatus) bool {
			lead := other.Height - v.Height
			return other.Online && !slices.Contains(a.Wipe, other.Name) && lead >= 0 && lead < comparedBlocks
		}

		switch {
		case v.Name == "":
			return "", fmt.Errorf("the data is deleted, and %s has left the network", name)
		case !v.Online:
			return name + " does not respond", nil
		case v.Height < a.height:
			return fmt.Sprintf("%s has %d of %d blocks", name, v.Height, a.height), nil
		case !slices.ContainsFunc(later.Status.ValidatorStatuses, hasSameHead):
			return "no intact node has confirmed the newest block of " + name, nil
		case v.EffectiveStake > 0 && !v.Voting:
			return name + " does not vote", nil
		}
	}

	return "", nil
}
