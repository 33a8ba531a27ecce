package lifecycle

import (
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/topology"
)

func TestLargestFirst(t *testing.T) {
	nodes := []topology.Node{{Name: "small", Stake: 1}, {Name: "full"}, {Name: "first", Stake: 5}, {Name: "large", Stake: 9}, {Name: "equal", Stake: 5}}
	var validators []resources.Validator
	for _, n := range nodes {
		validators = append(validators, resources.Validator{Name: n.Name})
	}

	var got []string
	for _, v := range LargestFirst(validators, nodes) {
		got = append(got, v.Name)
	}
	if want := []string{"large", "first", "equal", "small", "full"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

const held, released = 1, 0 // partitions

func newStatefulSet(replicas, partition int32) *appsv1.StatefulSet {
	set := newFixture().StatefulSets["a"]
	set.Spec.Replicas = &replicas
	set.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{Partition: &partition}
	return set
}

func TestReplicasWithoutObjects(t *testing.T) {
	for name, tt := range map[string]struct {
		desired, live *appsv1.StatefulSet
		replicas      int32
		ok            bool
	}{
		"a pod stops":          {newStatefulSet(0, released), newStatefulSet(1, held), 0, true},
		"a pod keeps running":  {newStatefulSet(1, held), newStatefulSet(1, released), 1, true},
		"no pod starts":        {newStatefulSet(1, held), newStatefulSet(0, held), 0, true},
		"a trial is not ended": {newStatefulSet(1, released), newStatefulSet(1, released), 0, false},
		"none is created":      {newStatefulSet(1, held), nil, 0, false},
	} {
		if replicas, ok := ReplicasWithoutObjects(tt.desired, tt.live); replicas != tt.replicas || ok != tt.ok {
			t.Errorf("%s: got %d, %t", name, replicas, ok)
		}
	}
}

func TestNeedsScaling(t *testing.T) {
	foreign, old := newStatefulSet(1, held), newStatefulSet(1, held)
	foreign.OwnerReferences = nil
	old.Spec.VolumeClaimTemplates = make([]corev1.PersistentVolumeClaim, 1)

	for name, tt := range map[string]struct {
		live *appsv1.StatefulSet
		want bool
	}{
		"running":              {newStatefulSet(1, held), true},
		"stopped but released": {newStatefulSet(0, released), true},
		"stopped and held":     {newStatefulSet(0, held), false},
		"foreign":              {foreign, false},
		"of release 8bc7d42":   {old, false},
	} {
		if got := NeedsScaling(newFixture().Network, tt.live, 0); got != tt.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestPodRevision(t *testing.T) {
	type input struct {
		desired, live *appsv1.StatefulSet
		pod           *corev1.Pod
	}
	release := func(in *input) { in.live.Spec.UpdateStrategy.RollingUpdate = nil }
	edit := func(in *input) { in.live.Status.UpdateRevision = "2" }
	deletePod := func(in *input) { in.pod.DeletionTimestamp = new(metav1.Unix(1, 0)) }

	for name, tt := range map[string]struct {
		change    func(*input)
		state     converge.PodState
		isApplied bool
	}{
		"current":                     {func(*input) {}, converge.PodCurrent, true},
		"the spec cannot be applied":  {func(in *input) { in.desired = nil }, converge.PodUnknown, false},
		"no StatefulSet":              {func(in *input) { in.live = nil }, converge.PodUnknown, false},
		"another template is desired": {func(in *input) { in.desired.Annotations = map[string]string{v1alpha1.AnnotationTemplate: "new"} }, converge.PodOld, false},
		"held at an earlier revision": {edit, converge.PodOld, false},
		"about to be replaced": {func(in *input) {
			edit(in)
			release(in)
		}, converge.PodOld, true},
		"released": {release, converge.PodCurrent, true},
		"released, not observed": {func(in *input) {
			release(in)
			in.live.Generation++
		}, converge.PodUnknown, true},
		"held, not observed": {func(in *input) { in.live.Generation++ }, converge.PodCurrent, true},
		"never observed":     {func(in *input) { in.live.Status.ObservedGeneration = 0 }, converge.PodUnknown, true},
		"being deleted":      {deletePod, converge.PodOld, true},
		"deleted, and the next is old": {func(in *input) {
			deletePod(in)
			in.live.Status.CurrentRevision = "0"
		}, converge.PodOld, false},
		"no pod": {func(in *input) { in.pod = nil }, converge.PodNone, true},
		"no pod, and the next is old": {func(in *input) {
			in.pod = nil
			edit(in)
		}, converge.PodNone, false},
	} {
		in := input{newStatefulSet(1, held), newStatefulSet(1, held), &corev1.Pod{}}
		in.live.Generation = 1
		in.live.Status = appsv1.StatefulSetStatus{ObservedGeneration: 1, CurrentRevision: "1", UpdateRevision: "1"}
		in.pod.Labels = map[string]string{appsv1.ControllerRevisionHashLabelKey: "1"}

		tt.change(&in)
		state, isApplied := PodState(in.desired, in.live, in.pod), IsApplied(in.desired, in.live, in.pod)
		if state != tt.state || isApplied != tt.isApplied {
			t.Errorf("%s: got state %d and applied %t, want %d and %t", name, state, isApplied, tt.state, tt.isApplied)
		}
	}
}
