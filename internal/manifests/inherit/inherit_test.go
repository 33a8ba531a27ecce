package inherit_test

import (
	"maps"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifests/inherit"
)

func TestOwnEntriesTakePrecedenceAndRemain(t *testing.T) {
	own := map[string]string{"team": "template"}
	inherited := map[string]string{"team": "inherited", "tier": "gold"}
	o := &metav1.ObjectMeta{Labels: own, Annotations: own}

	inherit.Add(o, v1alpha1.InheritedMetadata{Labels: inherited, Annotations: inherited}, o)
	if want := map[string]string{"team": "template", "tier": "gold"}; !maps.Equal(o.Labels, want) || o.Annotations["team"] != "template" {
		t.Errorf("with inherited entries, the object has %v and %v", o.Labels, o.Annotations)
	}

	inherit.Remove(o)
	if len(own) != 1 || !maps.Equal(o.Labels, own) || !maps.Equal(o.Annotations, own) {
		t.Errorf("without them, it has %v and %v, and its first map is %v", o.Labels, o.Annotations, own)
	}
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
