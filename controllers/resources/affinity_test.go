package resources_test

import (
	"reflect"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/posnet/posnet/controllers/resources"
)

// schedule places pods like the scheduler, which prefers the node with the least total weight: that of the
// rules of the new pod, and that of the rules of the pods on the node. It returns the stake on each node.
func schedule(t *testing.T, o *resources.Objects, stakes map[string]int, nodes int) []int {
	t.Helper()
	weight := func(from, to resources.Validator) (sum int) {
		for _, term := range from.StatefulSet.Spec.Template.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
			selector, err := metav1.LabelSelectorAsSelector(term.PodAffinityTerm.LabelSelector)
			if err != nil {
				t.Fatal(err)
			}
			if term.PodAffinityTerm.TopologyKey == corev1.LabelHostname && selector.Matches(labels.Set(to.StatefulSet.Spec.Template.Labels)) {
				sum += int(term.Weight)
			}
		}
		return sum
	}
	placed, out := make([][]resources.Validator, nodes), make([]int, nodes)
	for _, v := range o.Validators {
		best, least := 0, -1
		for i, others := range placed {
			total := 0
			for _, other := range others {
				total += weight(v, other) + weight(other, v)
			}
			if least < 0 || total < least {
				best, least = i, total
			}
		}
		placed[best] = append(placed[best], v)
		out[best] += stakes[v.Name]
	}
	return out
}

func TestStakeDistribution(t *testing.T) {
	const validators = "  validators: [{name: a, stake: 30}, {name: b, stake: 10}, {name: c, stake: 10}, {name: d, stake: 20}, {name: e, stake: 10}, {name: f, stake: 10}, {name: g, stake: 10}]\n"
	stakes := map[string]int{"a": 30, "b": 10, "c": 10, "d": 20, "e": 10, "f": 10, "g": 10}
	in := input(t, network(t, manifestHeader+validators))
	before := objects(t, in)
	if got := schedule(t, before, stakes, 4); slices.Max(got) > 33 {
		t.Errorf("the nodes have the stakes %v, want less than a third each", got)
	}

	// The stakes change, and the genesis remains: no pod restarts.
	changed := input(t, network(t, manifestHeader+"  validators: [{name: a, stake: 1}, {name: b, stake: 99}, {name: c, stake: 10}, {name: d, stake: 20}, {name: e, stake: 10}, {name: f, stake: 10}, {name: g, stake: 10}]\n"))
	changed.Genesis = in.Genesis
	for i, v := range objects(t, changed).Validators {
		if !reflect.DeepEqual(v.StatefulSet.Spec.Template, before.Validators[i].StatefulSet.Spec.Template) {
			t.Errorf("the pod template of %s depends on the current stakes", v.Name)
		}
	}
}

func TestLaterValidatorsSpread(t *testing.T) {
	grown := input(t, network(t, manifestHeader+"  validators: [{name: alice, stake: 1}, {name: b, stake: 1}, {name: c, stake: 1}]\n"))
	grown.Genesis = input(t, network(t, alice)).Genesis

	if got := schedule(t, objects(t, grown), map[string]int{"alice": 1, "b": 1, "c": 1}, 3); slices.Max(got) != 1 {
		t.Errorf("the nodes have the stakes %v", got)
	}
}

func TestEarlierPlacementStaysUntilTheNextRestart(t *testing.T) {
	terms := func(v resources.Validator) *[]corev1.WeightedPodAffinityTerm {
		return &v.StatefulSet.Spec.Template.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution
	}
	live := objects(t, input(t, network(t, alice))).Validators[0]
	*terms(live) = (*terms(live))[:1]

	for edit, want := range map[string]int{"": 1, "  image: other\n": 3} {
		desired := objects(t, input(t, network(t, alice+edit))).Validators[0]
		resources.KeepRole(desired.StatefulSet, live.StatefulSet)
		if got := *terms(desired); len(got) != want {
			t.Errorf("after the edit %q, the terms are %v", edit, got)
		}
	}
}

// Rules of the manifest for the distribution of pods replace the default. Others are retained.
func TestAffinityOfManifest(t *testing.T) {
	for name, tt := range map[string]struct {
		template        string
		hasAntiAffinity bool
	}{
		"node affinity":     {"{affinity: {nodeAffinity: {}}}", true},
		"spread constraint": {"{topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]}", false},
		"pod anti-affinity": {"{affinity: {podAntiAffinity: {}}}", false},
	} {
		t.Run(name, func(t *testing.T) {
			n := network(t, manifestHeader+"  validators: [{name: a, stake: 1}]\n  template: "+tt.template+"\n")
			own := n.Spec.Template.Affinity.DeepCopy()
			got := objects(t, input(t, n)).Validators[0].StatefulSet.Spec.Template.Spec.Affinity
			if has := got != nil && got.PodAntiAffinity != nil && len(got.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution) > 0; has != tt.hasAntiAffinity {
				t.Errorf("the affinity is %+v", got)
			}
			if !reflect.DeepEqual(own, n.Spec.Template.Affinity) || own != nil && own.NodeAffinity != nil && !reflect.DeepEqual(got.NodeAffinity, &corev1.NodeAffinity{}) {
				t.Errorf("the affinity of the manifest is %+v, that of the pod %+v", n.Spec.Template.Affinity, got)
			}
		})
	}
}
