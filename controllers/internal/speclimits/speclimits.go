// Package speclimits keeps a tenant's objects from filling the operator's memory, and its pods within the Pod Security
// level restricted. It is pure.
//
// Earlier releases had no such limits, so each one is a ratchet: a spec may exceed it by as much as the last accepted
// spec did. The webhook takes that from the old object. The operator records it in the status, because it sees an edit
// only afterwards, perhaps after a restart. A rule in the schema would instead block each write of an existing network.
package speclimits

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

// Reasons of the warnings for a network that is exempt from a limit.
const (
	ReasonSpecTooLarge      = "SpecTooLarge"
	ReasonPodsNotRestricted = "PodsNotRestricted"
)

// Measure returns the baseline that a spec becomes once it is accepted.
func Measure(spec *v1alpha1.PosNetworkSpec) v1alpha1.AcceptedSpec {
	accepted := v1alpha1.AcceptedSpec{MemoryBytes: totalBytes(largeFields(spec))}

	found := unrestrictedAnnotations(spec)
	for _, a := range found[:min(len(found), maxUnrestricted)] {
		accepted.UnrestrictedAnnotations = append(accepted.UnrestrictedAnnotations, a.name)
	}

	return accepted
}

// Baseline returns what the operator has last accepted of a stored network.
func Baseline(n *v1alpha1.PosNetwork) v1alpha1.AcceptedSpec {
	switch hasStatus := n.Status.ObservedGeneration > 0; {
	case n.Status.Accepted != nil:
		return *n.Status.Accepted
	case hasStatus: // of an earlier release, which accepted everything
		return Measure(&n.Spec)
	}

	return v1alpha1.AcceptedSpec{}
}

// Check returns the limits that a spec exceeds by more than its baseline. A new network has an empty baseline.
//
// It must precede all other checks, whose time and memory grow with the spec.
func Check(spec *v1alpha1.PosNetworkSpec, baseline v1alpha1.AcceptedSpec) field.ErrorList {
	if err := checkMemory(spec, baseline.MemoryBytes); err != nil {
		return field.ErrorList{err}
	}

	return checkRestricted(spec, baseline.UnrestrictedAnnotations)
}

// Warnings returns the limits that an accepted spec exceeds.
func Warnings(spec *v1alpha1.PosNetworkSpec) (warnings []conditions.Issue) {
	if err := checkMemory(spec, 0); err != nil {
		message := err.Error() + ". This existing network keeps running, but must not grow"
		warnings = append(warnings, conditions.Issue{Reason: ReasonSpecTooLarge, Message: message})
	}
	if errs := checkRestricted(spec, nil); len(errs) > 0 {
		message := errs[0].Error() + ". This existing network keeps its pods until then"
		warnings = append(warnings, conditions.Issue{Reason: ReasonPodsNotRestricted, Message: message})
	}

	return warnings
}
