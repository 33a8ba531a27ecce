package podcheck

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// The lists of terms in an affinity.
const (
	required  = "requiredDuringSchedulingIgnoredDuringExecution"
	preferred = "preferredDuringSchedulingIgnoredDuringExecution"
)

func (c *checker) checkToleration(path *field.Path, t corev1.Toleration) {
	if t.Key == "" {
		c.require(t.Operator == corev1.TolerationOpExists, path.Child("operator"), t.Operator, "must be Exists if there is no key")
	} else {
		c.checkFormat(path.Child("key"), t.Key, content.IsLabelKey)
	}

	switch t.Operator {
	case "", corev1.TolerationOpEqual:
		c.checkFormat(path.Child("value"), t.Value, content.IsLabelValue)
	case corev1.TolerationOpExists:
		c.require(t.Value == "", path.Child("value"), t.Value, "must be empty if the operator is Exists")
	default:
		checkEnum(c, path.Child("operator"), t.Operator,
			corev1.TolerationOpEqual, corev1.TolerationOpExists, corev1.TolerationOpLt, corev1.TolerationOpGt)
	}

	switch {
	case t.TolerationSeconds != nil:
		c.require(t.Effect == corev1.TaintEffectNoExecute, path.Child("effect"), t.Effect, "must be NoExecute with tolerationSeconds")
	case t.Effect != "":
		checkEnum(c, path.Child("effect"), t.Effect,
			corev1.TaintEffectNoSchedule, corev1.TaintEffectPreferNoSchedule, corev1.TaintEffectNoExecute)
	}
}

func (c *checker) checkSpread(path *field.Path, constraints []corev1.TopologySpreadConstraint) {
	for i, s := range constraints {
		at := path.Index(i)
		isSame := func(other corev1.TopologySpreadConstraint) bool {
			return other.TopologyKey == s.TopologyKey && other.WhenUnsatisfiable == s.WhenUnsatisfiable
		}

		c.require(s.MaxSkew > 0, at.Child("maxSkew"), s.MaxSkew, "must be at least 1")
		c.require(s.TopologyKey != "", at.Child("topologyKey"), s.TopologyKey, "must be the key of a node label")
		c.require(!slices.ContainsFunc(constraints[:i], isSame), at.Child("topologyKey"), s.TopologyKey,
			"an earlier constraint has the same topologyKey and whenUnsatisfiable")
		checkEnum(c, at.Child("whenUnsatisfiable"), s.WhenUnsatisfiable, corev1.DoNotSchedule, corev1.ScheduleAnyway)
		c.checkSelector(at.Child("labelSelector"), s.LabelSelector)
		c.checkLabelKeys(at.Child("matchLabelKeys"), s.MatchLabelKeys, s.LabelSelector)
		c.checkInclusionPolicy(at.Child("nodeAffinityPolicy"), s.NodeAffinityPolicy)
		c.checkInclusionPolicy(at.Child("nodeTaintsPolicy"), s.NodeTaintsPolicy)

		if s.MinDomains != nil {
			c.require(*s.MinDomains > 0 && s.WhenUnsatisfiable == corev1.DoNotSchedule, at.Child("minDomains"), *s.MinDomains,
				"must be at least 1, and requires whenUnsatisfiable: DoNotSchedule")
		}
	}
}

func (c *checker) checkInclusionPolicy(path *field.Path, policy *corev1.NodeInclusionPolicy) {
	if policy != nil {
		checkEnum(c, path, *policy, corev1.NodeInclusionPolicyHonor, corev1.NodeInclusionPolicyIgnore)
	}
}

func (c *checker) checkSelector(path *field.Path, s *metav1.LabelSelector) {
	c.add(metav1validation.ValidateLabelSelector(s, metav1validation.LabelSelectorValidationOptions{}, path)...)
}

// checkLabelKeys checks keys whose values in the pod are added to a selector.
func (c *checker) checkLabelKeys(path *field.Path, keys []string, selector *metav1.LabelSelector) {
	for i, key := range keys {
		c.checkFormat(path.Index(i), key, content.IsLabelKey)
		c.require(selector != nil, path.Index(i), key, "requires a labelSelector")
	}
}

func (c *checker) checkAffinity(path *field.Path, affinity *corev1.Affinity) {
	if a := affinity.NodeAffinity; a != nil {
		c.checkNodeAffinity(path.Child("nodeAffinity"), a)
	}
	if a := affinity.PodAffinity; a != nil {
		c.checkPodAffinity(path.Child("podAffinity"), a)
	}
	if a := affinity.PodAntiAffinity; a != nil {
		c.checkPodAffinity(path.Child("podAntiAffinity"), (*corev1.PodAffinity)(a))
	}
}

func (c *checker) checkWeight(term *field.Path, weight int32) {
	c.require(weight >= 1 && weight <= 100, term.Child("weight"), weight, "must be 1 to 100")
}

func (c *checker) checkPodAffinity(path *field.Path, a *corev1.PodAffinity) {
	for i, term := range a.RequiredDuringSchedulingIgnoredDuringExecution {
		c.checkPodTerm(path.Child(required).Index(i), term)
	}

	for i, term := range a.PreferredDuringSchedulingIgnoredDuringExecution {
		c.checkWeight(path.Child(preferred).Index(i), term.Weight)
		c.checkPodTerm(path.Child(preferred).Index(i).Child("podAffinityTerm"), term.PodAffinityTerm)
	}
}

func (c *checker) checkPodTerm(path *field.Path, term corev1.PodAffinityTerm) {
	c.checkFormat(path.Child("topologyKey"), term.TopologyKey, content.IsLabelKey)
	c.checkSelector(path.Child("labelSelector"), term.LabelSelector)
	c.checkSelector(path.Child("namespaceSelector"), term.NamespaceSelector)
	c.checkLabelKeys(path.Child("matchLabelKeys"), term.MatchLabelKeys, term.LabelSelector)
	c.checkLabelKeys(path.Child("mismatchLabelKeys"), term.MismatchLabelKeys, term.LabelSelector)

	for i, key := range term.MatchLabelKeys {
		c.require(!slices.Contains(term.MismatchLabelKeys, key), path.Child("matchLabelKeys").Index(i), key, "is also in mismatchLabelKeys")
	}
	for i, namespace := range term.Namespaces {
		c.checkFormat(path.Child("namespaces").Index(i), namespace, content.IsDNS1123Label)
	}
}

func (c *checker) checkNodeAffinity(path *field.Path, a *corev1.NodeAffinity) {
	if selector := a.RequiredDuringSchedulingIgnoredDuringExecution; selector != nil {
		terms := path.Child(required, "nodeSelectorTerms")
		if len(selector.NodeSelectorTerms) == 0 {
			c.add(field.Required(terms, "list at least one term"))
		}
		for i, term := range selector.NodeSelectorTerms {
			c.checkNodeTerm(terms.Index(i), term)
			c.checkNodeValues(terms.Index(i), term)
		}
	}

	for i, term := range a.PreferredDuringSchedulingIgnoredDuringExecution {
		c.checkWeight(path.Child(preferred).Index(i), term.Weight)
		c.checkNodeTerm(path.Child(preferred).Index(i).Child("preference"), term.Preference)
	}
}

func (c *checker) checkNodeTerm(path *field.Path, term corev1.NodeSelectorTerm) {
	for i, r := range term.MatchExpressions {
		c.checkNodeExpression(path.Child("matchExpressions").Index(i), r)
	}

	for i, r := range term.MatchFields {
		at := path.Child("matchFields").Index(i)
		checkEnum(c, at.Child("key"), r.Key, metav1.ObjectNameField)
		checkEnum(c, at.Child("operator"), r.Operator, corev1.NodeSelectorOpIn, corev1.NodeSelectorOpNotIn)
		c.require(len(r.Values) == 1, at.Child("values"), r.Values, "must have one value")

		for j, name := range r.Values {
			c.checkFormat(at.Child("values").Index(j), name, content.IsDNS1123Subdomain)
		}
	}
}

// checkNodeValues applies only to required terms. Older API servers accept these values, but their schedulers do not.
func (c *checker) checkNodeValues(path *field.Path, term corev1.NodeSelectorTerm) {
	for i, r := range term.MatchExpressions {
		for j, value := range r.Values {
			c.checkFormat(path.Child("matchExpressions").Index(i).Child("values").Index(j), value, content.IsLabelValue)
		}
	}
}

func (c *checker) checkNodeExpression(path *field.Path, r corev1.NodeSelectorRequirement) {
	c.checkFormat(path.Child("key"), r.Key, content.IsLabelKey)

	switch values := path.Child("values"); r.Operator {
	case corev1.NodeSelectorOpIn, corev1.NodeSelectorOpNotIn:
		c.require(len(r.Values) > 0, values, r.Values, "must have a value with In or NotIn")
	case corev1.NodeSelectorOpExists, corev1.NodeSelectorOpDoesNotExist:
		c.require(len(r.Values) == 0, values, r.Values, "must be empty with Exists or DoesNotExist")
	case corev1.NodeSelectorOpGt, corev1.NodeSelectorOpLt:
		c.require(len(r.Values) == 1, values, r.Values, "must have one value with Gt or Lt")
	default:
		c.add(field.Invalid(path.Child("operator"), r.Operator, "must be In, NotIn, Exists, DoesNotExist, Gt or Lt"))
	}
}
