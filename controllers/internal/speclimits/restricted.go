package speclimits

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
)

// maxUnrestricted limits the list in the status. It allows an annotation for each container of 100 validators.
const maxUnrestricted = 256

// unrestrictedAnnotation is an annotation of pods that the level restricted forbids.
type unrestrictedAnnotation struct {
	path *field.Path
	name string // like path, but with the name of a validator, whose position can change
}

// isForbidden is the only rule of the level restricted that a spec can break: the operator sets all other fields that it
// covers. TestTemplatesMatchPodSecurity compares this with the admission of an API server.
func isForbidden(key, value string) bool {
	isProfile := strings.HasPrefix(key, corev1.DeprecatedAppArmorBetaContainerAnnotationKeyPrefix)
	isDefault := value == "" || value == corev1.DeprecatedAppArmorBetaProfileRuntimeDefault
	isInstalled := strings.HasPrefix(value, corev1.DeprecatedAppArmorBetaProfileNamePrefix)

	return isProfile && !isDefault && !isInstalled
}

// unrestrictedAnnotations includes those that all validators override, because the pod of a test's load gets them.
func unrestrictedAnnotations(spec *v1alpha1.PosNetworkSpec) (found []unrestrictedAnnotation) {
	add := func(owner *field.Path, ownerName string, annotations map[string]string) {
		for _, key := range slices.Sorted(maps.Keys(annotations)) {
			if isForbidden(key, annotations[key]) {
				name := fmt.Sprintf("%s.annotations[%s]", ownerName, key)
				found = append(found, unrestrictedAnnotation{owner.Child("annotations").Key(key), name})
			}
		}
	}

	root := field.NewPath("spec")
	add(root.Child("template"), "template", spec.Template.Annotations)
	add(root.Child("inheritedMetadata"), "inheritedMetadata", spec.InheritedMetadata.Annotations)
	for i, v := range spec.Validators {
		if v.Template != nil {
			add(root.Child("validators").Index(i).Child("template"), "validators["+v.Name+"].template", v.Template.Annotations)
		}
	}

	return found
}

func checkRestricted(spec *v1alpha1.PosNetworkSpec, exempt []string) (errs field.ErrorList) {
	const detail = "the Pod Security level restricted does not allow pods without AppArmor: " +
		"remove the annotation, or set it to runtime/default or localhost/PROFILE"

	for _, a := range unrestrictedAnnotations(spec) {
		if !slices.Contains(exempt, a.name) {
			errs = append(errs, field.Forbidden(a.path, detail))
		}
	}

	return errs
}
