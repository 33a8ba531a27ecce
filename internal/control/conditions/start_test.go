package conditions_test

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestStartIsProgress(t *testing.T) {
	type (
		observation = conditions.Observation
		node        = conditions.Node
	)
	unreachableFor := func(d time.Duration) func(*observation, *node) {
		return func(_ *observation, n *node) { n.Status, n.ReadyFor, n.PollError = nil, d, "timeout" }
	}
	// replays polls a node that has been starting for an hour twice, some time ago.
	replays := func(blocks uint64, ago time.Duration) func(*observation, *node) {
		return func(o *observation, n *node) {
			n.Status.Ready = false
			n.Start.Duration = time.Hour

			var history conditions.NodeHistory
			history.Record(n, o.Time.Add(-time.Hour))
			n.Status.Height += blocks
			history.Record(n, o.Time.Add(-ago))
		}
	}
	accuse := func(reason message.AbsenceReason) func(*observation, *node) {
		return func(o *observation, n *node) {
			for _, peer := range o.Nodes[1:] {
				peer.Status.Absent = []message.Absence{{Name: n.Name, Reason: reason, Seconds: 20}}
			}
		}
	}

	for name, tt := range map[string]struct {
		change     func(*observation, *node)
		isStarting bool
	}{
		"up":                 {func(*observation, *node) {}, false},
		"no response":        {func(_ *observation, n *node) { n.Status = nil }, true},
		"catching up":        {func(_ *observation, n *node) { n.Status.Ready = false }, true},
		"behind its peers":   {accuse(message.AbsentBehind), true},
		"without peers":      {func(_ *observation, n *node) { n.IsIsolated = true }, true},
		"waiting to vote":    {func(_ *observation, n *node) { n.Status.Voting, n.Status.Warning = false, "a new volume" }, true},
		"pod not ready":      {func(_ *observation, n *node) { n.IsPodReady = false }, true},
		"ready since a poll": {unreachableFor(14 * time.Second), true},
		"almost overdue":     {func(_ *observation, n *node) { n.Status, n.Start.Duration = nil, conditions.StartTimeout-1 }, true},

		"overdue":     {func(_ *observation, n *node) { n.Status, n.Start.Duration = nil, conditions.StartTimeout }, false},
		"failed":      {func(_ *observation, n *node) { n.Status, n.Start.HasFailed = nil, true }, false},
		"unreachable": {unreachableFor(15 * time.Second), false},
		"silent":      {accuse(message.AbsentSilent), false},
		"volume full": {func(_ *observation, n *node) { n.Status.VolumeFull = true }, false},
		"stopped":     {func(_ *observation, n *node) { n.Status, n.Start.IsStopped = nil, true }, false},
		"suspended":   {func(o *observation, n *node) { n.Status, o.Hibernated = nil, true }, false},

		"a long replay":  {replays(1, conditions.StartTimeout-1), true},
		"a stuck replay": {replays(1, conditions.StartTimeout), false},
		"no replay":      {replays(0, 0), false},

		"cut off by a fault":         {func(o *observation, n *node) { n.IsIsolated, o.MayHaveFaults = true, true }, false},
		"no response during a fault": {func(o *observation, n *node) { n.Status, o.MayHaveFaults = nil, true }, true},
	} {
		for _, cause := range []string{"order", "previous status", "none"} {
			o := healthyObservation(15, 25, 25, 25, 25)
			for i := range o.Nodes {
				o.Nodes[i].Status.Voting = true
				o.Nodes[i].IsPodReady = true
			}
			previous := conditions.Status(o, v1alpha1.PosNetworkStatus{})
			previous.ValidatorStatuses[0].Starting = cause == "previous status"
			o.Nodes[0].Start.IsOrdered = cause == "order"
			tt.change(&o, &o.Nodes[0])

			s := conditions.Status(o, previous)
			want := tt.isStarting && cause != "none"
			if s.ValidatorStatuses[0].Starting != want || meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionProgressing) != want {
				t.Errorf("%s, with the cause %s: starting should be %t: %v", name, cause, want, formatConditions(s))
			}
		}
	}
}
