package lifecycle

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/node/types"
)

func TestMissingGenesis(t *testing.T) {
	onlyClaim := func(f *fixture) { f.remove("alpha-", "data-alpha-b", "data-alpha-c") }
	nothing := func(f *fixture) { f.remove("") }
	leftover := func(o resources.Object, name string) []resources.Object {
		return []resources.Object{add(newFixture(), o, name, "")}
	}

	for name, tt := range map[string]struct {
		change      func(*fixture)
		leftovers   []resources.Object
		isLost      bool
		predecessor string
	}{
		"a new network":       {change: nothing},
		"StatefulSets remain": {change: func(f *fixture) { f.remove("data-") }, isLost: true},
		"a claim remains":     {change: onlyClaim, isLost: true},
		"a claim is terminating": {change: func(f *fixture) {
			onlyClaim(f)
			f.terminate("data-alpha-a-0")
		}, predecessor: "data-alpha-a-0"},
		"an earlier ConfigMap": {change: nothing, leftovers: leftover(&corev1.ConfigMap{}, "alpha-peers"), predecessor: "alpha-peers"},
		"a copy of it":         {change: nothing, leftovers: leftover(&corev1.ConfigMap{}, "alpha-peers-copy")},
		"an earlier Service":   {change: nothing, leftovers: leftover(&corev1.Service{}, "alpha-api")},
	} {
		f := newFixture()
		tt.change(f)
		if got := f.HasHadGenesis(); got != tt.isLost {
			t.Errorf("%s: HasHadGenesis is %t", name, got)
		}
		if o, exists := f.Predecessor(tt.leftovers); exists != (tt.predecessor != "") || exists && o.GetName() != tt.predecessor {
			t.Errorf("%s: the predecessor is %v", name, o)
		}
	}
}

func TestOtherGenesis(t *testing.T) {
	id := types.Hash{1}
	madeFor := func(id string) func(*fixture) {
		return func(f *fixture) { f.StatefulSets["a"].Annotations[v1alpha1.AnnotationNetworkID] = id }
	}

	for name, tt := range map[string]struct {
		change   func(*fixture)
		all, any bool
	}{
		"all run another": {unchanged, true, true},
		"one runs this":   {madeFor(id.String()), false, true},
		"one has no id":   {madeFor(""), false, true},
		"one is foreign":  {func(f *fixture) { f.orphan("alpha-a") }, false, true},
		"the only runs this": {func(f *fixture) {
			madeFor(id.String())(f)
			f.remove("alpha-b", "alpha-c")
		}, false, false},
		"there are none": {(*fixture).removeStatefulSets, false, false},
	} {
		f := newFixture()
		for _, set := range f.StatefulSets {
			set.Annotations = map[string]string{v1alpha1.AnnotationNetworkID: "other"}
		}

		tt.change(f)
		if all, some := f.AllRunOtherGenesis(id), f.AnyRunsOtherGenesis(id); all != tt.all || some != tt.any {
			t.Errorf("%s: all is %t, and any %t", name, all, some)
		}
	}
}
