// Package podcheck finds the values of a spec for which the API server would reject a pod or its StatefulSet.
//
// Earlier releases have stored networks with such values. So only the webhook uses this package, and the reconciler
// reports what the API server rejects. Values that depend on a feature gate are accepted, such as resources.claims.
package podcheck

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

// Spec returns the errors of the pods of a network. A value that no pod gets has none.
func Spec(spec *v1alpha1.PosNetworkSpec) field.ErrorList {
	c := &checker{seen: sets.New[string]()}
	root := field.NewPath("spec")
	network := layer{&spec.Template, spec.Image, root}

	for i, v := range spec.Validators {
		own := layer{cmp.Or(v.Template, &v1alpha1.NodeTemplate{}), v.Image, root.Child("validators").Index(i)}
		c.checkMetadata(network, own)
		c.checkSpec(network, own)
	}

	return c.errs
}

// layer is what the network, or one validator, sets for a pod.
type layer struct {
	*v1alpha1.NodeTemplate
	image string
	owner *field.Path
}

func (l layer) path(name string) *field.Path { return l.owner.Child("template", name) }

// maxErrors limits the memory of a check. Each of the thousands of values in an affinity can be invalid.
const maxErrors = 1000

// checker collects errors.
type checker struct {
	errs field.ErrorList
	seen sets.Set[string] // their texts, because validators share the errors of the network
}

func (c *checker) add(errs ...*field.Error) {
	for _, e := range errs {
		if len(c.errs) < maxErrors && !c.seen.Has(e.Error()) {
			c.seen.Insert(e.Error())
			c.errs = append(c.errs, e)
		}
	}
}

// require adds an error unless a value is valid.
func (c *checker) require(isValid bool, path *field.Path, value any, detail string) {
	if !isValid {
		c.add(field.Invalid(path, value, detail))
	}
}

// checkFormat adds the first problem that a function of apimachinery finds in a value.
func (c *checker) checkFormat(path *field.Path, value string, problemsOf func(string) []string) {
	if problems := problemsOf(value); len(problems) > 0 {
		c.add(field.Invalid(path, value, problems[0]))
	}
}

func checkEnum[T ~string](c *checker, path *field.Path, value T, supported ...T) {
	if !slices.Contains(supported, value) {
		c.add(field.NotSupported(path, value, supported))
	}
}

// checkMetadata checks labels and annotations, which the validator and then the operator override by key.
func (c *checker) checkMetadata(network, own layer) {
	operator := resources.ValidatorLabels("", "")
	operator[v1alpha1.LabelRole] = ""

	c.checkEntries(own.path("labels"), own.Labels, operator, metav1validation.ValidateLabels)
	c.checkEntries(network.path("labels"), network.Labels, labels.Merge(own.Labels, operator), metav1validation.ValidateLabels)
	c.checkEntries(own.path("annotations"), own.Annotations, nil, validateAnnotations)
	c.checkEntries(network.path("annotations"), network.Annotations, own.Annotations, validateAnnotations)

	if apivalidation.ValidateAnnotationsSize(labels.Merge(network.Annotations, own.Annotations)) != nil {
		c.add(field.TooLong(choose(len(own.Annotations) > 0, own, network).path("annotations"), "", apivalidation.TotalAnnotationSizeLimitB))
	}
}

// checkEntries validates each entry alone, so that an error names its key.
func (c *checker) checkEntries(
	path *field.Path, entries, overridden map[string]string, validate func(map[string]string, *field.Path) field.ErrorList,
) {
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		if _, isOverridden := overridden[key]; !isOverridden {
			c.add(validate(map[string]string{key: entries[key]}, path.Key(key))...)
		}
	}
}

// validateAnnotations also checks the deletion cost. The other annotations that Kubernetes checks are deprecated.
func validateAnnotations(annotations map[string]string, path *field.Path) field.ErrorList {
	errs := apivalidation.ValidateAnnotations(annotations, path)
	if cost, hasCost := annotations[corev1.PodDeletionCost]; hasCost {
		if _, err := strconv.ParseInt(cost, 10, 32); err != nil {
			errs = append(errs, field.Invalid(path, cost, "must be an integer of 32 bits"))
		}
	}

	return errs
}

// checkSpec checks the fields that a validator replaces as a whole.
func (c *checker) checkSpec(network, own layer) {
	from := func(isOwn bool) layer { return choose(isOwn, own, network) }

	l := from(own.image != "")
	c.require(l.image == strings.TrimSpace(l.image), l.owner.Child("image"), l.image, "must not begin or end with a space")

	l = from(len(own.Resources.Requests)+len(own.Resources.Limits)+len(own.Resources.Claims) > 0)
	c.checkResources(l.path("resources"), l.Resources)

	l = from(len(own.NodeSelector) > 0)
	c.checkEntries(l.path("nodeSelector"), l.NodeSelector, nil, metav1validation.ValidateLabels)

	l = from(len(own.Tolerations) > 0)
	for i, t := range l.Tolerations {
		c.checkToleration(l.path("tolerations").Index(i), t)
	}

	l = from(len(own.TopologySpreadConstraints) > 0)
	c.checkSpread(l.path("topologySpreadConstraints"), l.TopologySpreadConstraints)

	if l = from(own.Affinity != nil); l.Affinity != nil {
		c.checkAffinity(l.path("affinity"), l.Affinity)
	}
	if l = from(own.PriorityClassName != ""); l.PriorityClassName != "" {
		c.checkFormat(l.path("priorityClassName"), l.PriorityClassName, content.IsDNS1123Subdomain)
	}
	if l = from(own.RuntimeClassName != nil); l.RuntimeClassName != nil {
		c.checkFormat(l.path("runtimeClassName"), *l.RuntimeClassName, content.IsDNS1123Subdomain)
	}
}

func choose(isOwn bool, own, network layer) layer {
	if isOwn {
		return own
	}

	return network
}
