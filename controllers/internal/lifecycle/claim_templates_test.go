package lifecycle

import (
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestStatefulSetsToReplace(t *testing.T) {
	forbidQuorumLoss := func(f *fixture) { f.Network.Spec.Disruption.AllowQuorumLoss = nil }

	for name, tt := range map[string]struct {
		change        func(*fixture)
		cannotRestart map[string]string
		want, remedy  string
	}{
		"the quorum may be lost": {change: unchanged, want: "a b"},
		"the network hibernates": {change: func(f *fixture) {
			forbidQuorumLoss(f)
			f.Network.Spec.Hibernate = true
		}, want: "a b"},
		"one is foreign":           {change: func(f *fixture) { f.orphan("alpha-a") }, want: "b"},
		"a new one lacks its keys": {change: unchanged, cannotRestart: map[string]string{"c": "no keys"}, want: "a b"},
		"the quorum must be kept":  {change: forbidQuorumLoss, remedy: "set spec.disruption.allowQuorumLoss to true"},
		"the old image is pinned":  {change: func(f *fixture) { f.Network.Spec.Image = "old" }, remedy: "update spec.image"},
		"one lacks its keys":       {change: unchanged, cannotRestart: map[string]string{"b": "no keys"}, remedy: "no keys"},
	} {
		f := newFixture()
		f.Network.Spec.Disruption.AllowQuorumLoss = new(true)
		for _, name := range []string{"a", "b"} {
			f.StatefulSets[name].Spec.VolumeClaimTemplates = make([]corev1.PersistentVolumeClaim, 1)
			f.StatefulSets[name].Spec.Template.Spec.Containers = []corev1.Container{{Name: "mesh"}, {Name: "node", Image: "old"}}
		}

		tt.change(f)
		got, err := f.StatefulSetsToReplace(func(name string) string { return tt.cannotRestart[name] })
		if strings.Join(got, " ") != tt.want || (err != nil) != (tt.remedy != "") || !strings.HasSuffix(fmt.Sprint(err), tt.remedy) {
			t.Errorf("%s: got %v, %v", name, got, err)
		}
	}
}

func TestNextReleaseStep(t *testing.T) {
	type policy = appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy

	for name, tt := range map[string]struct {
		policy     *policy
		generation int64
		want       ReleaseStep
	}{
		"Delete":               {&policy{WhenDeleted: "Delete"}, 0, SetRetainPolicy},
		"Retain, not observed": {&policy{WhenDeleted: "Retain"}, 1, AwaitController},
		"Retain":               {&policy{WhenDeleted: "Retain"}, 0, RemoveOwner},
		"no policy":            {nil, 0, RemoveOwner},
	} {
		set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Generation: tt.generation}}
		set.Spec.PersistentVolumeClaimRetentionPolicy = tt.policy
		if got := NextReleaseStep(set); got != tt.want {
			t.Errorf("%s: got step %d, want %d", name, got, tt.want)
		}
	}
}
