package lifecycle

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
)

// newServingFixture returns a fixture in which the pod of a has been ready since second 100, and votes at height 7.
func newServingFixture() *fixture {
	f := newFixture()
	f.StatefulSets["a"] = newStatefulSet(1, held)
	f.StatefulSets["a"].Status.ObservedGeneration = 1
	f.Pods["a"].Status = corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{
		{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Unix(100, 0)},
	}}

	polled := f.respond("a")
	polled.Status.Height = 7
	polled.Standing.CountsForQuorum = true
	return f
}

func (f *fixture) validatorAt(second int64) converge.Validator {
	return f.Validator(topology.Node{Name: "a", Stake: 3}, newStatefulSet(1, held), f.poll, time.Unix(second, 0))
}

func TestServingValidator(t *testing.T) {
	for second, readyFor := range map[int64]time.Duration{160: time.Minute, 99: 0} { // the kubelet's clock can be ahead
		want := converge.Validator{
			Name: "a", Stake: 3, CountsForQuorum: true, HasRun: true, Height: 7,
			Applied: true, Pod: converge.PodCurrent, Instance: "pod of a", PodRunning: true, PodReady: true, ReadyFor: readyFor,
		}
		if got := newServingFixture().validatorAt(second); !reflect.DeepEqual(got, want) {
			t.Errorf("at second %d: got %+v, want %+v", second, got, want)
		}
	}
}

func TestValidatorState(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*fixture)
		want   string
	}{
		"no StatefulSet":   {(*fixture).removeStatefulSets, "counts new ready running"},
		"released":         {func(f *fixture) { f.StatefulSets["a"] = newStatefulSet(1, released) }, "counts ready released running"},
		"a newer template": {func(f *fixture) { f.StatefulSets["a"].Status.UpdateRevision = "new" }, "counts held ready running"},

		"no pod":        {func(f *fixture) { delete(f.Pods, "a") }, ""},
		"being deleted": {func(f *fixture) { f.Pods["a"].DeletionTimestamp = new(metav1.Unix(10, 0)) }, ""},
		"pending":       {func(f *fixture) { f.Pods["a"].Status = corev1.PodStatus{Phase: corev1.PodPending} }, "counts"},
		"not ready":     {func(f *fixture) { f.Pods["a"].Status.Conditions = nil }, "counts running"},

		"newer than the poll": {func(f *fixture) { f.Pods["a"].UID = "next" }, "ready running unknown"},
		"a first timeout": {func(f *fixture) {
			f.poll.Nodes[0].Unknown = true
			f.poll.Nodes[0].Standing.CountsForQuorum = false
		}, "ready running unknown"},
		"it has only caught up": {func(f *fixture) {
			f.poll.Nodes[0].IsCaughtUp = true
			f.poll.Nodes[0].Standing.CountsForQuorum = false
		}, "ready running"},
		"a stranded archive": {func(f *fixture) {
			f.poll.Nodes[0].Status.Archive = &message.ArchiveStatus{MissingTo: 9}
		}, "counts ready running stranded"},
	} {
		f := newServingFixture()
		tt.change(f)
		v := f.validatorAt(160)

		var got []string
		for state, holds := range map[string]bool{
			"new": v.IsNew, "released": v.IsReleased, "held": v.IsPodHeld, "running": v.PodRunning, "ready": v.PodReady,
			"counts": v.CountsForQuorum, "unknown": v.Unknown, "stranded": v.IsStranded,
		} {
			if holds {
				got = append(got, state)
			}
		}
		slices.Sort(got)

		if strings.Join(got, " ") != tt.want || (v.ReadyFor > 0) != v.PodReady {
			t.Errorf("%s: it is %v, and ready for %v; want %q", name, got, v.ReadyFor, tt.want)
		}
	}
}

func TestValidatorHistory(t *testing.T) {
	type status = v1alpha1.ValidatorStatus

	for name, tt := range map[string]struct {
		change func(*fixture)
		stored status
		hasRun bool
		weight uint64
	}{
		"it has never run":         {unchanged, status{Name: "a", EffectiveStake: 2}, false, 2},
		"it was online":            {unchanged, status{Name: "a", Online: true}, true, 0},
		"it had a block":           {unchanged, status{Name: "a", Height: 1}, true, 0},
		"another was online":       {unchanged, status{Name: "b", Online: true, EffectiveStake: 2}, false, 0},
		"an earlier pod responded": {func(f *fixture) { f.respond("a").Pod = "earlier" }, status{Name: "a"}, true, 0},
		"its poll has failed":      {func(f *fixture) { f.respond("a").Status = nil }, status{Name: "a"}, false, 0},
		"another responded":        {func(f *fixture) { f.respond("b") }, status{Name: "a"}, false, 0},
	} {
		f := newFixture()
		f.Network.Status.ValidatorStatuses = []status{tt.stored}
		tt.change(f)

		if v := f.validatorAt(0); v.HasRun != tt.hasRun || v.LastWeight != tt.weight {
			t.Errorf("%s: HasRun is %t, and LastWeight %d", name, v.HasRun, v.LastWeight)
		}
	}
}
