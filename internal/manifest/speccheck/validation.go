// Package speccheck checks what the schema of a PosNetwork cannot. The webhook rejects an invalid
// spec; without a webhook, the operator reports it in the status. A laptop rejects only some of these errors: see ForLaptop.
package speccheck

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/lru"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/inherit"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/blockbuilder"
)

// minVolumeSize is the minimum of spec.validators[].storage.size, as of spec.storage.size. A rule in the
// schema would exceed the cost limit of the API server.
var minVolumeSize = resource.MustParse("64Mi")

// Spec returns the errors of a spec: builder rules that do not compile, volumes that are too small,
// pod labels that are forbidden in this cluster, invalid fields of the Service and the NetworkPolicy,
// invalid inherited metadata, invalid regions and bandwidths, and invalid accounts.
// A forbidden label is a key, or a prefix followed by "*".
func Spec(spec *v1alpha1.PosNetworkSpec, forbiddenLabels []string) field.ErrorList {
	root := field.NewPath("spec")
	errs := checkRule(root.Child("builder", "when"), spec.Builder.When)
	for i, v := range spec.Validators {
		if v.Builder != nil && v.Builder.When != "" {
			errs = append(errs, checkRule(root.Child("validators").Index(i).Child("builder", "when"), v.Builder.When)...)
		}
		if v.Storage != nil && v.Storage.Size != nil && v.Storage.Size.Cmp(minVolumeSize) < 0 {
			errs = append(errs, field.Invalid(root.Child("validators").Index(i).Child("storage", "size"), v.Storage.Size.String(), "size must be at least 64Mi"))
		}
		if v.Template != nil {
			errs = append(errs, checkLabels(root.Child("validators").Index(i).Child("template"), v.Template.Labels, forbiddenLabels)...)
		}
	}
	errs = append(errs, checkLabels(root.Child("template"), spec.Template.Labels, forbiddenLabels)...)
	errs = append(errs, checkLabels(root.Child("inheritedMetadata"), spec.InheritedMetadata.Labels, forbiddenLabels)...)
	errs = append(errs, inherit.Check(root.Child("inheritedMetadata"), spec.InheritedMetadata)...)
	errs = append(errs, checkService(root.Child("api", "service"), &spec.API.Service)...)
	for i, peer := range spec.API.NetworkPolicyPeers {
		errs = append(errs, checkPeer(root.Child("api", "networkPolicyPeers").Index(i), peer)...)
	}
	errs = slices.Concat(errs, topology.CheckRegions(spec), topology.CheckBandwidths(spec))
	var invalid *field.Error
	if _, err := topology.Accounts("", spec, nil); errors.As(err, &invalid) {
		errs = append(errs, invalid)
	}
	return errs
}

func checkLabels(path *field.Path, labels map[string]string, forbiddenLabels []string) field.ErrorList {
	var errs field.ErrorList
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		if slices.ContainsFunc(forbiddenLabels, func(pattern string) bool { return matchesPattern(pattern, key) }) {
			errs = append(errs, field.Forbidden(path.Child("labels").Key(key),
				"the operator of this cluster does not allow this label, because a Service may select it"))
		}
	}

	return errs
}

// checkService returns the errors for which the API server would reject the Service.
func checkService(path *field.Path, service *v1alpha1.APIService) field.ErrorList {
	var errs field.ErrorList
	for i, text := range service.LoadBalancerSourceRanges {
		if _, isValid := parseCIDR(text); !isValid {
			errs = append(errs, field.Invalid(path.Child("loadBalancerSourceRanges").Index(i), text, cidrAdvice))
		}
	}

	checkName := func(name, value string) {
		if problems := content.IsLabelKey(value); value != "" && len(problems) > 0 {
			errs = append(errs, field.Invalid(path.Child(name), value, problems[0]))
		}
	}
	checkName("loadBalancerClass", service.LoadBalancerClass)
	checkName("appProtocol", service.AppProtocol)

	return errs
}

func matchesPattern(pattern, key string) bool {
	prefix, isPrefix := strings.CutSuffix(pattern, "*")
	return isPrefix && strings.HasPrefix(key, prefix) || pattern == key
}

// maxValidRules lets a thousand networks have a rule of their own.
const maxValidRules = 1024

// validRules have compiled before. The operator checks a spec in each reconcile.
var validRules = lru.New(maxValidRules)

func checkRule(path *field.Path, rule string) field.ErrorList {
	if _, isValid := validRules.Get(rule); isValid {
		return nil
	}

	if _, err := blockbuilder.Compile(rule); err != nil {
		return field.ErrorList{field.Invalid(path, field.OmitValueType{}, err.Error())} // err contains the rule
	}
	validRules.Add(rule, nil)
	return nil
}
