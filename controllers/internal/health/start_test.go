package health

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/internal/control/conditions"
)

func TestStart(t *testing.T) {
	type start = conditions.Start
	const age = time.Minute
	ordered := start{IsOrdered: true, Duration: age}
	failed := start{HasFailed: true, Duration: age}
	restart := func(f *StartFacts) { f.Pod.Status.ContainerStatuses[0].RestartCount = 1 }

	for name, tt := range map[string]struct {
		change func(*StartFacts)
		want   start
	}{
		"no change":       {func(*StartFacts) {}, start{Duration: age}},
		"first start":     {func(f *StartFacts) { f.IsNetworkStarting = true }, ordered},
		"rollout":         {func(f *StartFacts) { f.IsOnTrial, f.StatefulSet.Status.UpdateRevision = true, "new" }, ordered},
		"just released":   {func(f *StartFacts) { f.IsOnTrial, f.StatefulSet.Generation = true, 1 }, ordered},
		"rest of a trial": {func(f *StartFacts) { f.IsOnTrial = true }, start{Duration: age}},
		"held":            {func(f *StartFacts) { f.StatefulSet.Status.UpdateRevision = "new" }, start{Duration: age}},
		"resumed":         {func(f *StartFacts) { f.StatefulSet.Spec.Replicas = new(int32(0)) }, ordered},
		"deleted claim":   {func(f *StartFacts) { f.Claim.DeletionTimestamp = new(ago(0)) }, ordered},
		"no claim":        {func(f *StartFacts) { f.Claim = nil }, ordered},
		"new claim":       {func(f *StartFacts) { f.Claim.Status.Phase = corev1.ClaimPending }, ordered},
		"stopped":         {func(f *StartFacts) { f.IsStopped = true }, start{IsStopped: true, Duration: age}},
		"no StatefulSet":  {func(f *StartFacts) { f.StatefulSet = nil }, ordered},

		"issue":    {func(f *StartFacts) { f.HasFailure = true }, failed},
		"repaired": {func(f *StartFacts) { f.HasFailure, f.IsEnding = true, true }, start{IsOrdered: true}},
		"stuck": {func(f *StartFacts) {
			f.HasFailure, f.IsEnding, f.Failure.Reason = true, true, conditions.ReasonPodStuck
		},
			start{IsOrdered: true, HasFailed: true}},
		"restarted": {restart, failed},
		"exited": {func(f *StartFacts) {
			f.Pod.Status.ContainerStatuses[0].State.Terminated = &corev1.ContainerStateTerminated{}
		}, failed},

		"no pod":           {func(f *StartFacts) { f.Pod, f.MissingFor = nil, time.Second }, start{Duration: time.Second}},
		"no host":          {func(f *StartFacts) { f.Pod.Status.Conditions = nil }, start{Duration: time.Hour}},
		"old pod, ending":  {func(f *StartFacts) { restart(f); f.IsEnding = true }, start{IsOrdered: true}},
		"old pod, deleted": {func(f *StartFacts) { restart(f); f.Pod.DeletionTimestamp = new(ago(time.Second)) }, start{Duration: time.Second}},
	} {
		f := StartFacts{
			StatefulSet: &appsv1.StatefulSet{},
			Pod:         scheduling(time.Hour, corev1.PodCondition{Status: corev1.ConditionTrue, LastTransitionTime: ago(age)}),
			Claim:       &corev1.PersistentVolumeClaim{Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound}},
		}
		f.Pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "node"}}
		tt.change(&f)

		if got := f.Start(now); got != tt.want {
			t.Errorf("%s: got %+v, want %+v", name, got, tt.want)
		}
	}
}

func TestNewPodMayWaitForItsClaim(t *testing.T) {
	for _, c := range []corev1.PodCondition{
		{Message: `0/4 nodes are available: persistentvolumeclaim "data" is being deleted`},
		{Message: `0/4 nodes are available: persistentvolumeclaim "data" not found`},
		{Reason: corev1.PodReasonSchedulerError, Message: `running PreBind plugin "VolumeBinding"`},
	} {
		c.Status = corev1.ConditionFalse
		for age, want := range map[time.Duration]bool{ProvisioningTime - time.Second: false, ProvisioningTime: true} {
			if got := IsUnschedulable(scheduling(age, c), now); got != want {
				t.Errorf("%s after %v: unschedulable is %t", c.Message, age, got)
			}
		}
	}
}
