package inherit_test

import (
	"maps"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/inherit"
)

type entries = map[string]string

func checkMetadata(t *testing.T, when string, o *metav1.ObjectMeta, labels, annotations entries) {
	t.Helper()

	if !maps.Equal(o.Labels, labels) || !maps.Equal(o.Annotations, annotations) {
		t.Errorf("%s, the labels are %v and the annotations %v, want %v and %v", when, o.Labels, o.Annotations, labels, annotations)
	}
}

// An own label hides only the label with its key, and an own annotation only the annotation.
func TestOwnEntriesTakePrecedenceAndRemain(t *testing.T) {
	labels, annotations := entries{"team": "own-label"}, entries{"note": "own annotation"}
	o := &metav1.ObjectMeta{Labels: labels, Annotations: annotations}

	inherit.Add(o, v1alpha1.InheritedMetadata{
		Labels:      entries{"team": "label", "note": "label"},
		Annotations: entries{"team": "annotation", "note": "annotation"},
	}, o)
	checkMetadata(t, "after Add", o, entries{"team": "own-label", "note": "label"},
		entries{"team": "annotation", "note": "own annotation", "posnet.dev/inherited": `{"labels":["note"],"annotations":["team"]}`})

	got := inherit.Of(o)
	if !maps.Equal(got.Labels, entries{"note": "label"}) || !maps.Equal(got.Annotations, entries{"team": "annotation"}) {
		t.Errorf("it has inherited %+v", got)
	}

	inherit.Remove(o)
	checkMetadata(t, "after Remove", o, entries{"team": "own-label"}, entries{"note": "own annotation"})
}

func TestAddRecordsOnlyWhatItAdds(t *testing.T) {
	own := &metav1.ObjectMeta{Labels: entries{"team": "own"}, Annotations: entries{"note": "own"}}

	for name, tt := range map[string]struct {
		inherited           v1alpha1.InheritedMetadata
		labels, annotations entries
	}{
		"nothing":                    {},
		"the keys of another object": {inherited: v1alpha1.InheritedMetadata{Labels: own.Labels, Annotations: own.Annotations}},

		"only labels": {
			v1alpha1.InheritedMetadata{Labels: entries{"b": "2", "a": "1"}},
			entries{"a": "1", "b": "2"}, entries{"posnet.dev/inherited": `{"labels":["a","b"]}`},
		},
		"only annotations": {
			v1alpha1.InheritedMetadata{Annotations: entries{"a": "1"}},
			nil, entries{"a": "1", "posnet.dev/inherited": `{"annotations":["a"]}`},
		},
	} {
		o := &metav1.ObjectMeta{}

		inherit.Add(o, tt.inherited, own)
		checkMetadata(t, "with "+name, o, tt.labels, tt.annotations)
	}
}

func TestSharedMapsAreNotModified(t *testing.T) {
	inherited := v1alpha1.InheritedMetadata{Labels: entries{"a": "1"}, Annotations: entries{"b": "2"}}
	o := &metav1.ObjectMeta{Labels: entries{"c": "3"}, Annotations: entries{"d": "4"}}

	shared, before := *o, o.DeepCopy()
	inherit.Add(o, inherited, o)
	checkMetadata(t, "after Add to a shallow copy", &shared, before.Labels, before.Annotations)

	shared, before = *o, o.DeepCopy()
	inherit.Remove(o)
	checkMetadata(t, "after Remove from a shallow copy", &shared, before.Labels, before.Annotations)

	if len(inherited.Labels) != 1 || len(inherited.Annotations) != 1 {
		t.Errorf("the metadata of the spec is %+v", inherited)
	}
}

func TestInvalidListOfKeysRemovesOnlyItself(t *testing.T) {
	o := &metav1.ObjectMeta{Labels: entries{"a": "1"}, Annotations: entries{"posnet.dev/inherited": `{"labels":["a"],"annotations":1}`}}

	inherit.Remove(o)
	checkMetadata(t, "after Remove", o, entries{"a": "1"}, nil)
}

func TestAnnotationsOfOperatorAreNeverRemoved(t *testing.T) {
	o := &metav1.ObjectMeta{Annotations: entries{"posnet.dev/mine": "1", "posnet.dev/inherited": `{"annotations":["posnet.dev/mine"]}`}}

	inherit.Remove(o)
	checkMetadata(t, "after Remove", o, nil, entries{"posnet.dev/mine": "1"})
}

// Without its labels, a pod would be outside of its NetworkPolicy.
func TestLabelsOfOperatorAreNeverRemoved(t *testing.T) {
	o := &metav1.ObjectMeta{
		Labels:      map[string]string{"posnet.dev/network": "alpha", "app.kubernetes.io/component": "validator"},
		Annotations: map[string]string{"posnet.dev/inherited": `{"labels":["posnet.dev/network","app.kubernetes.io/component"]}`},
	}

	inherit.Remove(o)
	if len(o.Labels) != 2 {
		t.Errorf("the labels are %v", o.Labels)
	}
}

func TestLabelsOfOperatorAreReserved(t *testing.T) {
	labels := resources.NetworkLabels("alpha")

	errs := inherit.Check(field.NewPath("metadata"), v1alpha1.InheritedMetadata{Labels: labels})
	if len(errs) != len(labels) {
		t.Errorf("the labels %v have only these errors: %v", labels, errs)
	}
}

func TestCheck(t *testing.T) {
	const limit = 16 << 10 // of all keys and values

	for name, tt := range map[string]struct {
		labels, annotations entries
		want                string // the beginning of the only error; empty: there is none
	}{
		"valid entries":         {entries{"example.com/team": "blue"}, entries{"note": "any text"}, ""},
		"a similar prefix":      {entries{"posnet.dev.example.com/a": "1", "app.kubernetes.io/part-of": "lab"}, nil, ""},
		"text in a label":       {entries{"team": "any text"}, nil, "metadata.labels[team]: Invalid value"},
		"an invalid key":        {nil, entries{"a b": ""}, "metadata.annotations[a b]: Invalid value"},
		"a reserved annotation": {nil, entries{"posnet.dev/inherited": ""}, "metadata.annotations[posnet.dev/inherited]: Forbidden"},
		"as many bytes as fit":  {entries{"a": "1"}, entries{"b": strings.Repeat("x", limit-3)}, ""},
		"one more in a label":   {entries{"a": "12"}, entries{"b": strings.Repeat("x", limit-3)}, "metadata: Too long"},
		"one more in a key":     {entries{"a": "1"}, entries{"bc": strings.Repeat("x", limit-3)}, "metadata: Too long"},
	} {
		errs := inherit.Check(field.NewPath("metadata"), v1alpha1.InheritedMetadata{Labels: tt.labels, Annotations: tt.annotations})

		if tt.want == "" && len(errs) > 0 || tt.want != "" && (len(errs) != 1 || !strings.HasPrefix(errs[0].Error(), tt.want)) {
			t.Errorf("%s: got %v, want %q", name, errs, tt.want)
		}
	}
}
