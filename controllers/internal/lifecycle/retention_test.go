package lifecycle

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestUnprotected(t *testing.T) {
	f := newFixture()
	f.remove("alpha-c", "data-alpha-c")
	add(f, &corev1.ConfigMap{}, "alpha-peers", "")
	f.orphan("alpha-b-keys")
	f.StatefulSets["b"].Spec.VolumeClaimTemplates = make([]corev1.PersistentVolumeClaim, 1)

	data, validators := f.Unprotected()
	wantNames(t, "Retain", data, "alpha-a-keys alpha-authority alpha-genesis data-alpha-a-0 data-alpha-b-0")
	if !slices.Equal(validators, []string{"b"}) {
		t.Errorf("the StatefulSets of %v own their claims", validators)
	}

	f.Network.Spec.Storage.WhenDeleted = v1alpha1.DeleteVolumes
	if data, validators := f.Unprotected(); len(data)+len(validators) > 0 {
		t.Errorf("Delete: got %v and %v", data, validators)
	}
}

func TestRetained(t *testing.T) {
	for name, tt := range map[string]struct {
		change   func(*fixture)
		retained int
		missing  string
	}{
		"all":                   {unchanged, 8, ""},
		"a claim is deleted":    {func(f *fixture) { f.terminate("data-alpha-a-0") }, 7, "data-alpha-a-0"},
		"keys are gone":         {func(f *fixture) { f.remove("alpha-b-keys") }, 7, "alpha-b-keys"},
		"the ConfigMap is gone": {func(f *fixture) { f.remove("alpha-genesis") }, 7, ""},
		"the authority is owned": {func(f *fixture) {
			f.remove("alpha-authority")
			add(f, &corev1.Secret{}, "alpha-authority", "")
		}, 7, "alpha-authority"},
	} {
		f := newFixture()
		for _, o := range f.Objects {
			o.SetOwnerReferences(nil)
		}

		tt.change(f)
		if retained, missing := f.Retained(); len(retained) != tt.retained || strings.Join(missing, " ") != tt.missing {
			t.Errorf("%s: %v are retained, and %v missing", name, retained, missing)
		}
	}
}
