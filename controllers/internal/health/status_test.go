package health

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
)

var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func TestStatusPlan(t *testing.T) {
	type input struct {
		StatusUpdate
		history StatusHistory
	}
	heartbeatAge := func(in *input, age time.Duration) { in.history.LastHeartbeat = now.Add(-age) }
	pollAge := func(age time.Duration) func(*input) {
		return func(in *input) {
			heartbeatAge(in, time.Hour)
			in.PollTime = now.Add(-age)
		}
	}
	changed := func(change func(*v1alpha1.PosNetworkStatus)) func(*input) {
		return func(in *input) {
			in.IsStored = func() bool { return false }
			change(&in.Status)
		}
	}
	newBlock := changed(func(s *v1alpha1.PosNetworkStatus) {
		s.Height++
		s.ValidatorStatuses[0].Won++
		s.Conditions[0].Message = "at height 2"
	})
	degraded := changed(func(s *v1alpha1.PosNetworkStatus) { s.Conditions[0].Status = metav1.ConditionFalse })
	withStaking := func(change func(*v1alpha1.PosNetworkStatus)) func(*input) {
		return func(in *input) {
			in.Network.Status.Staking, in.Status.Staking = &v1alpha1.StakingStatus{}, &v1alpha1.StakingStatus{}
			changed(change)(in)
		}
	}

	pruned := func(block int64) func(*input) {
		return func(in *input) {
			in.Network.Status.ValidatorStatuses[0].OldestBlock = block
			changed(func(s *v1alpha1.PosNetworkStatus) { s.ValidatorStatuses[0].OldestBlock = block + 1 })(in)
		}
	}

	idle := StatusPlan{IsConfirmed: true, NeedsHeartbeat: true}
	write := StatusPlan{Write: true, IsConfirmed: true, NeedsHeartbeat: true}
	delayed := StatusPlan{Delay: 9 * time.Second, IsConfirmed: true, NeedsHeartbeat: true}

	for name, tt := range map[string]struct {
		change func(*input)
		want   StatusPlan
	}{
		"nothing has changed":         {func(*input) {}, idle},
		"the first block is pruned":   {pruned(1), write},
		"a later one is pruned":       {pruned(2), delayed},
		"its events are pruned":       {changed(func(s *v1alpha1.PosNetworkStatus) { s.ValidatorStatuses[0].ExecutedFrom = 3 }), delayed},
		"the heartbeat is almost due": {func(in *input) { heartbeatAge(in, 14*time.Second-1) }, idle},
		"the heartbeat is due":        {func(in *input) { heartbeatAge(in, 14*time.Second) }, write},
		"the oldest poll that counts": {pollAge(15 * time.Second), write},
		"an older poll":               {pollAge(15*time.Second + 1), StatusPlan{NeedsHeartbeat: true}},
		"a change after an older poll": {func(in *input) {
			pollAge(time.Minute)(in)
			degraded(in)
		}, StatusPlan{Write: true, NeedsHeartbeat: true}},
		"before the first poll": {func(in *input) {
			in.PollTime = time.Time{}
			degraded(in)
		}, StatusPlan{}},
		"there is no node to poll": {func(in *input) {
			heartbeatAge(in, time.Hour)
			in.PollTime, in.Nodes = time.Time{}, nil
		}, write},
		"hibernated": {func(in *input) {
			heartbeatAge(in, time.Hour)
			in.Network.Spec.Hibernate, in.Status.Phase = true, v1alpha1.PhaseHibernated
		}, StatusPlan{IsConfirmed: true}},

		"a condition changes": {degraded, write},
		"a block":             {newBlock, delayed},
		"a block after the interval": {func(in *input) {
			newBlock(in)
			in.Interval = time.Second
		}, write},
		"the first block": {func(in *input) {
			newBlock(in)
			in.Network.Status.Height = 0
		}, write},
		"a stake changes": {changed(func(s *v1alpha1.PosNetworkStatus) { s.TotalStake++ }), write},
		"rewards change a stake": {withStaking(func(s *v1alpha1.PosNetworkStatus) {
			s.TotalStake++
			s.ValidatorStatuses[0].EffectiveStake++
		}), delayed},
		"a validator loses its vote": {withStaking(func(s *v1alpha1.PosNetworkStatus) { s.ValidatorStatuses[0].EffectiveStake = 0 }), write},
	} {
		old := v1alpha1.PosNetworkStatus{
			Height: 1, ValidatorStatuses: []v1alpha1.ValidatorStatus{{EffectiveStake: 5}},
			Conditions: []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue}},
		}
		in := input{history: StatusHistory{LastWrite: now.Add(-time.Second), LastHeartbeat: now}, StatusUpdate: StatusUpdate{
			Now: now, Network: &v1alpha1.PosNetwork{Status: old}, Status: *old.DeepCopy(), IsStored: func() bool { return true },
			Nodes: make([]topology.Node, 1), PollTime: now, Interval: 10 * time.Second,
		}}

		tt.change(&in)
		if got := in.history.Plan(in.StatusUpdate); got != tt.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tt.want)
		}
	}
}

func TestIsRoutineComparesWholeSeconds(t *testing.T) {
	withFaultFor := func(d time.Duration) v1alpha1.PosNetworkStatus {
		return v1alpha1.PosNetworkStatus{Faults: []v1alpha1.FaultStatus{{Until: metav1.NewTime(now.Add(d))}}}
	}

	for difference, want := range map[time.Duration]bool{time.Second - 1: true, time.Second: false} {
		if got := IsRoutine(withFaultFor(0), withFaultFor(difference)); got != want {
			t.Errorf("times that differ by %v: got %t, want %t", difference, got, want)
		}
	}
}

func TestRecordWrite(t *testing.T) {
	for isConfirmed, want := range map[bool]StatusHistory{false: {LastWrite: now}, true: {LastWrite: now, LastHeartbeat: now}} {
		var h StatusHistory
		if h.RecordWrite(StatusPlan{Write: true, IsConfirmed: isConfirmed}, now); h != want {
			t.Errorf("confirmed %t: got %+v", isConfirmed, h)
		}
	}
}
