package convergetest

import (
	"slices"

	"github.com/posnet/posnet/internal/control/converge"
)

// This file has the rules of Kubernetes' controllers. TestModelAgreesWithKubernetes compares them with the real ones.

type statefulSet struct {
	template   revision
	ownImage   string   // of the validator's entry in the spec, when it was last released
	current    revision // the template when the rollout of the StatefulSet was last complete
	update     revision // the template when its controller has last seen it
	lastImage  string   // of its last pod
	isHeld     bool     // a new pod gets current instead of template
	isScaledUp bool
	isObserved bool     // its controller has seen the last change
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
	set.isObserved = true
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

// budgets are the PodDisruptionBudgets of the network.
type budgets struct {
	converge.Budget
	allowsCritical bool
	decision       decision
}

func (b budgets) isExempt(name string) bool {
	return slices.Contains(b.Drained, name) || slices.Contains(b.FullNodes, name) && !b.CoversFullNodes
}

// admitsEviction reports whether the API server evicts the pod of a member.
func (b budgets) admitsEviction(c *cluster, i int) bool {
	switch name, p := nodeNames[i], c.members[i].pod; {
	case !p.isRunning:
		return true
	case b.IsClosed:
		return false
	case b.isExempt(name), !p.isReady && !b.HoldsUnready:
		return true
	case slices.Contains(b.Critical, name):
		return b.allowsCritical || !p.isReady
	}

	available := 0
	for k, m := range c.members {
		if m.pod.isReady && !slices.Contains(b.Critical, nodeNames[k]) && !b.isExempt(nodeNames[k]) {
			available++
		}
	}

	required := b.NonCritical - b.MaxUnavailable
	isHealthy := available >= required && required > 0

	return available > required || (isHealthy && !c.members[i].pod.isReady)
}
