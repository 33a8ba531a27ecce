// Package inherit adds spec.inheritedMetadata to the objects of a network.
//
// Each object lists the keys that it has inherited in an annotation. Server-side apply could not remove them later,
// because pods and the objects that are created once are not applied.
package inherit

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
)

// maxBytes of all keys and values. The operator caches a copy for each object, of which a network can have 600.
const maxBytes = 16 << 10

// operatorLabels are the labels of the operator outside of its own prefix.
var operatorLabels = []string{
	v1alpha1.LabelName, v1alpha1.LabelInstance, v1alpha1.LabelManagedBy, v1alpha1.LabelComponent,
}

type inheritedKeys struct {
	Labels      []string `json:"labels,omitempty"`
	Annotations []string `json:"annotations,omitempty"`
}

// Check returns the errors of the metadata of a spec.
func Check(path *field.Path, m v1alpha1.InheritedMetadata) field.ErrorList {
	var errs field.ErrorList
	size := 0
	check := func(path *field.Path, entries map[string]string, validate func(map[string]string, *field.Path) field.ErrorList) {
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			size += len(key) + len(entries[key])
			errs = append(errs, validate(map[string]string{key: entries[key]}, path.Key(key))...)
			if isReserved(key) {
				errs = append(errs, field.Forbidden(path.Key(key), "this key is reserved for the operator: choose another one"))
			}
		}
	}

	check(path.Child("labels"), m.Labels, metav1validation.ValidateLabels)
	check(path.Child("annotations"), m.Annotations, apivalidation.ValidateAnnotations)
	if size > maxBytes {
		errs = append(errs, field.TooLong(path, "", maxBytes))
	}

	return errs
}

func isReserved(key string) bool {
	return slices.Contains(operatorLabels, key) || strings.HasPrefix(key, v1alpha1.GroupVersion.Group+"/")
}

// Of returns what an object has inherited. It ignores reserved keys, because a pod template can set the annotation.
func Of(o metav1.Object) v1alpha1.InheritedMetadata {
	var keys inheritedKeys
	if json.Unmarshal([]byte(o.GetAnnotations()[v1alpha1.AnnotationInherited]), &keys) != nil {
		return v1alpha1.InheritedMetadata{}
	}

	return v1alpha1.InheritedMetadata{
		Labels:      filter(o.GetLabels(), func(key string) bool { return slices.Contains(keys.Labels, key) && !isReserved(key) }),
		Annotations: filter(o.GetAnnotations(), func(key string) bool { return slices.Contains(keys.Annotations, key) && !isReserved(key) }),
	}
}

// Remove removes what an object has inherited. It does not modify the maps of the object, which others may share.
func Remove(o metav1.Object) {
	if _, hasInherited := o.GetAnnotations()[v1alpha1.AnnotationInherited]; !hasInherited {
		return
	}

	inherited := Of(o)
	o.SetLabels(without(o.GetLabels(), inherited.Labels))
	o.SetAnnotations(without(o.GetAnnotations(), inherited.Annotations))
	delete(o.GetAnnotations(), v1alpha1.AnnotationInherited)
}

// Add adds metadata to an object that has inherited nothing, except for the keys that own has. own can be the object
// itself. Like Remove, it does not modify maps.
func Add(o metav1.Object, m v1alpha1.InheritedMetadata, own metav1.Object) {
	added := without(m.Labels, own.GetLabels())
	annotations := without(m.Annotations, own.GetAnnotations())
	if len(added)+len(annotations) == 0 {
		return
	}

	keys := inheritedKeys{Labels: slices.Sorted(maps.Keys(added)), Annotations: slices.Sorted(maps.Keys(annotations))}
	text, _ := json.Marshal(keys) // strings cannot fail
	annotations[v1alpha1.AnnotationInherited] = string(text)

	o.SetLabels(labels.Merge(o.GetLabels(), added))
	o.SetAnnotations(labels.Merge(o.GetAnnotations(), annotations))
}

// without returns a copy of entries without the keys of another map.
func without(entries, other map[string]string) map[string]string {
	return filter(entries, func(key string) bool {
		_, isInOther := other[key]
		return !isInOther
	})
}

func filter(entries map[string]string, keep func(key string) bool) map[string]string {
	kept := map[string]string{}
	for key, value := range entries {
		if keep(key) {
			kept[key] = value
		}
	}

	return kept
}
