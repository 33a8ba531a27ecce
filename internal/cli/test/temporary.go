package test

import (
	"fmt"
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/speccheck"
)

// The files of an experiment may describe a network in production. Its temporary copies must not take that network's
// addresses or clients, and must leave nothing behind.

// temporaryRule sets one field of a temporary network.
type temporaryRule struct {
	field, reason string
	apply         func(*v1alpha1.PosNetworkSpec)
}

var temporaryRules = []temporaryRule{
	{"api.service", "exposes no Service", func(s *v1alpha1.PosNetworkSpec) { s.API.Service = v1alpha1.APIService{} }},
	{"api.forwardTo", "forwards to no other network", func(s *v1alpha1.PosNetworkSpec) { s.API.ForwardTo = "" }},
	{"api.networkPolicyPeers", "admits no client", func(s *v1alpha1.PosNetworkSpec) { s.API.NetworkPolicyPeers = noClients() }},
	{"reset", "has no chain to reset", func(s *v1alpha1.PosNetworkSpec) { s.Reset = nil }},
	{"hibernate", "must run", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false }},
	{"paused", "must run", func(s *v1alpha1.PosNetworkSpec) { s.Paused = false }},
	{"template.priorityClassName", "must preempt no other pod", clearPriority},
	{"storage.whenDeleted", "leaves no data", func(s *v1alpha1.PosNetworkSpec) { s.Storage.WhenDeleted = v1alpha1.DeleteVolumes }},
	{"disruption.allowDestructiveTests", "allows all tests", func(s *v1alpha1.PosNetworkSpec) { s.Disruption.AllowDestructiveTests = true }},
}

func clearPriority(spec *v1alpha1.PosNetworkSpec) {
	spec.Template.PriorityClassName = ""

	spec.Validators = slices.Clone(spec.Validators)
	for i, v := range spec.Validators {
		if v.Template != nil {
			spec.Validators[i].Template = v.Template.DeepCopy()
			spec.Validators[i].Template.PriorityClassName = ""
		}
	}
}

// noClients selects the pods that both have and lack a label. The operator and the load are admitted in any case.
func noClients() []networkingv1.NetworkPolicyPeer {
	return []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
		{Key: v1alpha1.LabelExperiment, Operator: metav1.LabelSelectorOpExists},
		{Key: v1alpha1.LabelExperiment, Operator: metav1.LabelSelectorOpDoesNotExist},
	}}}}
}

func makeTemporary(spec *v1alpha1.PosNetworkSpec) {
	for _, rule := range temporaryRules {
		rule.apply(spec)
	}
}

// checkTemporary returns an error if an edit has undone makeTemporary, or if the operator would not accept its result.
func checkTemporary(spec *v1alpha1.PosNetworkSpec) error {
	for _, rule := range temporaryRules {
		restored := *spec // no rule writes through a pointer
		rule.apply(&restored)

		if !equality.Semantic.DeepEqual(&restored, spec) {
			return fmt.Errorf("%s cannot be set, because a temporary network %s: remove it", rule.field, rule.reason)
		}
	}

	return speccheck.Spec(spec, nil).ToAggregate()
}
