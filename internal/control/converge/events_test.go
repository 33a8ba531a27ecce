package converge_test

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
)

func statusWith(phase v1alpha1.Phase, isLost metav1.ConditionStatus, reason string) v1alpha1.PosNetworkStatus {
	return v1alpha1.PosNetworkStatus{
		Phase:      phase,
		Conditions: []metav1.Condition{{Type: v1alpha1.ConditionQuorumLost, Status: isLost, Reason: reason, Message: "the stakes"}},
	}
}

func TestEventsOfQuorumAndHibernation(t *testing.T) {
	type events = []converge.Event

	online := statusWith(v1alpha1.PhaseRunning, metav1.ConditionFalse, conditions.ReasonQuorumOnline)
	lost := statusWith(v1alpha1.PhaseRunning, metav1.ConditionTrue, conditions.ReasonValidatorsOffline)
	pending := statusWith(v1alpha1.PhasePending, metav1.ConditionTrue, conditions.ReasonValidatorsOffline)
	hibernated := statusWith(v1alpha1.PhaseHibernated, metav1.ConditionFalse, "Hibernated")

	hibernation := events{{Reason: converge.EventHibernated, Message: "all nodes are stopped; posnet deletes neither volumes nor keys"}}

	for name, tt := range map[string]struct {
		before, after v1alpha1.PosNetworkStatus
		want          events
	}{
		"the quorum stays":           {online, online, nil},
		"it is lost":                 {online, lost, events{{Reason: converge.EventQuorumLost, Message: "the stakes", IsWarning: true}}},
		"it stays lost":              {lost, lost, nil},
		"it returns":                 {lost, online, events{{Reason: converge.EventQuorumRestored, Message: "the stakes"}}},
		"a new network loses none":   {v1alpha1.PosNetworkStatus{}, pending, nil},
		"its first is not restored":  {pending, online, nil},
		"the network hibernates":     {online, hibernated, hibernation},
		"that restores no quorum":    {lost, hibernated, hibernation},
		"it stays hibernated":        {hibernated, hibernated, nil},
		"it resumes after some time": {hibernated, online, events{{Reason: converge.EventResumed, Message: "the nodes are starting"}}},
	} {
		if got := converge.ChainEvents(tt.before, tt.after); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, tt.want)
		}
	}
}

// In each case, the height was 10.
func TestEventOfLostBlocks(t *testing.T) {
	type node = v1alpha1.ValidatorStatus

	for name, tt := range map[string]struct {
		after v1alpha1.PosNetworkStatus
		want  string
	}{
		"the height stays": {after: v1alpha1.PosNetworkStatus{Height: 10}},
		"it rises":         {after: v1alpha1.PosNetworkStatus{Height: 11}},
		"no node has the last block": {
			v1alpha1.PosNetworkStatus{Height: 9, ValidatorStatuses: []node{{Height: 9, Online: true}}}, "fallen from 10 to 9",
		},
		"an online node has the blocks": {
			after: v1alpha1.PosNetworkStatus{Height: 5, ValidatorStatuses: []node{{Height: 5}, {Height: 10, Online: true}}},
		},
		"an offline node was one block ahead": {after: v1alpha1.PosNetworkStatus{Height: 9, ValidatorStatuses: []node{{Height: 10}}}},
		"it was two blocks ahead": {
			v1alpha1.PosNetworkStatus{Height: 8, ValidatorStatuses: []node{{Height: 10}}}, "fallen from 10 to 8",
		},
	} {
		before := statusWith(v1alpha1.PhaseRunning, metav1.ConditionFalse, conditions.ReasonQuorumOnline)
		before.Height = 10
		tt.after.Phase, tt.after.Conditions = before.Phase, before.Conditions

		got := ""
		for _, e := range converge.ChainEvents(before, tt.after) {
			if e.Reason == converge.EventBlocksLost && e.IsWarning {
				got += e.Message
			}
		}
		if !matches(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
