package report

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

// Full nodes cause a Warning if they fail, but not if they start later than the validators.
func TestExpectedFullNodeDegradation(t *testing.T) {
	status := func(degraded metav1.ConditionStatus, reason string) v1alpha1.PosNetworkStatus {
		return v1alpha1.PosNetworkStatus{Phase: v1alpha1.PhaseRunning, Conditions: []metav1.Condition{
			{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionFalse}, {Type: v1alpha1.ConditionDegraded, Status: degraded, Reason: reason},
		}}
	}
	now := status(metav1.ConditionTrue, conditions.ReasonFullNodesNotReady)
	for _, c := range []struct {
		name     string
		previous v1alpha1.PosNetworkStatus
		want     bool
	}{
		{"start", status(metav1.ConditionTrue, conditions.ReasonValidatorsOffline), true},
		{"failure", status(metav1.ConditionFalse, "AllOnline"), false},
	} {
		if got := isExpected(c.previous, now, &now.Conditions[1]); got != c.want {
			t.Errorf("%s: isExpected returned %t, want %t", c.name, got, c.want)
		}
	}
}

// A restarted validator responds a moment before it reaches its peers. For the last one, the rollout is over by then.
func TestReturningValidatorCausesNoWarning(t *testing.T) {
	degraded := func(reason string) metav1.Condition {
		return metav1.Condition{Type: v1alpha1.ConditionDegraded, Status: metav1.ConditionTrue, Reason: reason}
	}
	disconnected := degraded(conditions.ReasonValidatorsDisconnected)
	now := v1alpha1.PosNetworkStatus{Phase: v1alpha1.PhaseRunning, Conditions: []metav1.Condition{disconnected}}

	for before, want := range map[metav1.Condition]bool{
		degraded(conditions.ReasonValidatorsOffline):                         true,
		{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue}:  true,
		{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionFalse}: false,
		degraded(conditions.ReasonFullNodesNotReady):                         false,
	} {
		previous := v1alpha1.PosNetworkStatus{Conditions: []metav1.Condition{before}}
		if got := isExpected(previous, now, &disconnected); got != want {
			t.Errorf("after %s=%s %s: expected is %v, want %v", before.Type, before.Status, before.Reason, got, want)
		}
	}
}
