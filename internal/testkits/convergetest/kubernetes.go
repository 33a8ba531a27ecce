package convergetest

import (
	"cmp"
	"slices"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/posnet/posnet/controllers/resources"
)

// This file has the rules of Kubernetes' controllers. TestModelAgreesWithKubernetes compares them with the real ones.

type statefulSet struct {
	template   revision
	ownImage   string   // of the validator's entry in the spec, when it was last released
	current    revision // the template when the rollout of the StatefulSet was last complete
	update     revision // the template when its controller has last seen it
	lastPod    settings // zero if it has had no pod that it could keep
	isHeld     bool     // a new pod gets current instead of template
	isScaledUp bool
	generation int64
	observed   int64    // the generation that its controller has seen
	decision   decision // of the last change
}

// podRevision returns the revision of a new pod.
func (s statefulSet) podRevision() revision {
	if s.isHeld {
		return s.current
	}

	return s.template
}

func (m member) lacksPod() bool { return m.set.isScaledUp && !m.pod.exists() }

// syncSet updates the status of a StatefulSet, and returns why its controller deletes the pod; empty: it does not.
func (m *member) syncSet() cause {
	set := &m.set
	set.observed = set.generation
	set.current = cmp.Or(set.current, set.template)
	set.update = set.template

	switch {
	case !set.isScaledUp && m.pod.exists():
		return scaledDown
	case !set.isScaledUp: // without pods, a rollout is complete even if it is held
		set.current = set.template
	case m.pod.isReady && m.pod.revision == set.template:
		set.current = set.template
	case m.pod.exists() && m.pod.revision != set.template && !set.isHeld:
		return restarted
	}

	return ""
}

// admitsEviction reports whether the API server evicts the pod of a member.
func (c *cluster) admitsEviction(budgets []*policyv1.PodDisruptionBudget, i int) bool {
	p := c.members[i].pod
	isOfOthers := func(b *policyv1.PodDisruptionBudget) bool { return !selects(b.Spec.Selector, fixedLabels(i)) }
	own := slices.DeleteFunc(slices.Clone(budgets), isOfOthers)

	switch {
	case !p.isRunning, len(own) == 0:
		return true
	case len(own) > 1:
		return false
	case !p.isReady && *own[0].Spec.UnhealthyPodEvictionPolicy == policyv1.AlwaysAllow:
		return true
	}

	available := 0
	for k := range c.members {
		if c.members[k].pod.isReady && selects(own[0].Spec.Selector, fixedLabels(k)) {
			available++
		}
	}

	required := own[0].Spec.MinAvailable.IntValue()
	isHealthy := available >= required && required > 0

	return available > required || (isHealthy && !p.isReady)
}

func selects(selector *metav1.LabelSelector, podLabels labels.Set) bool {
	return must(metav1.LabelSelectorAsSelector(selector)).Matches(podLabels)
}

// fixedLabels returns those of a member's pod that never change.
func fixedLabels(i int) labels.Set { return resources.ValidatorLabels(networkKey.Name, nodeNames[i]) }
