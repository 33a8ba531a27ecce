package speccheck

import (
	"net/netip"

	networkingv1 "k8s.io/api/networking/v1"
	metav1validation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

const cidrAdvice = "must be a CIDR without host bits, such as 192.0.2.0/24 or 192.0.2.7/32"

// checkPeer returns the errors for which the API server would reject the NetworkPolicy. New nodes would then have none.
func checkPeer(path *field.Path, peer networkingv1.NetworkPolicyPeer) field.ErrorList {
	var options metav1validation.LabelSelectorValidationOptions
	errs := metav1validation.ValidateLabelSelector(peer.PodSelector, options, path.Child("podSelector"))
	errs = append(errs, metav1validation.ValidateLabelSelector(peer.NamespaceSelector, options, path.Child("namespaceSelector"))...)

	switch hasSelector := peer.PodSelector != nil || peer.NamespaceSelector != nil; {
	case peer.IPBlock == nil && !hasSelector:
		errs = append(errs, field.Required(path, "set podSelector, namespaceSelector or ipBlock"))
	case peer.IPBlock != nil && hasSelector:
		errs = append(errs, field.Forbidden(path, "a peer has either selectors or ipBlock: list two peers"))
	case peer.IPBlock != nil:
		errs = append(errs, checkIPBlock(path.Child("ipBlock"), peer.IPBlock)...)
	}

	return errs
}

func checkIPBlock(path *field.Path, block *networkingv1.IPBlock) field.ErrorList {
	cidr, isValid := parseCIDR(block.CIDR)
	if !isValid {
		return field.ErrorList{field.Invalid(path.Child("cidr"), block.CIDR, cidrAdvice)}
	}

	var errs field.ErrorList
	for i, text := range block.Except {
		switch except, isValid := parseCIDR(text); {
		case !isValid:
			errs = append(errs, field.Invalid(path.Child("except").Index(i), text, cidrAdvice))
		case !cidr.Contains(except.Addr()) || except.Bits() <= cidr.Bits():
			errs = append(errs, field.Invalid(path.Child("except").Index(i), text, "must be a part of "+block.CIDR))
		}
	}

	return errs
}

// parseCIDR accepts what the strict validation of Kubernetes does.
func parseCIDR(text string) (netip.Prefix, bool) {
	prefix, err := netip.ParsePrefix(text)
	return prefix, err == nil && prefix == prefix.Masked() && !prefix.Addr().Is4In6()
}
