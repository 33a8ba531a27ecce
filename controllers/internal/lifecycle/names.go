package lifecycle

import (
	"regexp"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

// hasExpectedName reports whether the operator gives this name to an object with this kind and these labels. A copy
// has the labels of its original, and often its owner, so only the name distinguishes them.
func hasExpectedName(network string, o resources.Object) bool {
	return isNetworkName(network, o) || IsValidatorName(network, o.GetLabels()[v1alpha1.LabelValidator], o)
}

// isNetworkName reports whether an object has the name of one that all validators share.
func isNetworkName(network string, o resources.Object) bool {
	name := o.GetName()
	switch o.(type) {
	case *corev1.Secret:
		return name == resources.AuthorityName(network)
	case *corev1.ConfigMap:
		return name == resources.GenesisName(network) || name == resources.PeersName(network)
	case *corev1.Service:
		return name == resources.NodesName(network) || name == resources.APIName(network)
	case *corev1.ServiceAccount:
		return name == resources.ServiceAccountName(network)
	case *policyv1.PodDisruptionBudget, *networkingv1.NetworkPolicy:
		return name == network
	}
	return false
}

// configSuffix follows the name of a StatefulSet in those of its ConfigMaps. Release 8bc7d42 added no hash.
var configSuffix = regexp.MustCompile(`^-config(-[0-9a-f]{10})?$`)

// IsValidatorName reports whether an object has the name of one of a validator's.
func IsValidatorName(network, validator string, o resources.Object) bool {
	name, set := o.GetName(), resources.StatefulSetName(network, validator)
	switch o.(type) {
	case *corev1.Secret:
		return name == resources.KeysName(network, validator)
	case *corev1.ConfigMap:
		suffix, hasPrefix := strings.CutPrefix(name, set)
		return hasPrefix && configSuffix.MatchString(suffix)
	case *corev1.PersistentVolumeClaim:
		return name == resources.ClaimName(network, validator)
	case *corev1.Pod:
		return name == resources.PodName(network, validator)
	case *appsv1.StatefulSet, *policyv1.PodDisruptionBudget:
		return name == set
	}
	return false
}
