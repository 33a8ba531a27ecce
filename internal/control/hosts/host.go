// Package hosts decides what the Kubernetes nodes of a network mean for its pods. It is pure, and shared by the operator
// and its model.
//
// Only the fields of a Node and a PersistentVolume decide. The sentences of the scheduler are shown, but they name one
// cause for each host, and change between releases. What a driver may not read is unknown, and is neither drained nor lost.
package hosts

import (
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"
)

// Health is what Kubernetes knows of a kubelet.
type Health int

// The states of a kubelet.
const (
	Unknown  Health = iota // the driver may not read Nodes
	Ready                  // its failure takes up to a minute to show
	NotReady               // it reports a problem, or has yet to report
	Silent                 // it sends no heartbeat
	Gone                   // there is no such Node
)

// Host is the part of a Node that matters. A heartbeat does not change it.
type Host struct {
	Name   string
	Zone   string
	Health Health
	Taints []corev1.Taint // those that keep new pods away, without their times
	Labels map[string]string
}

// drainTaints are set before a drainer evicts pods. The autoscaler also marks its candidates, but may keep them.
var drainTaints = []string{
	corev1.TaintNodeUnschedulable, // kubectl drain, Cluster API, and the upgrades of managed clusters
	"karpenter.sh/disrupted",
	"karpenter.sh/disruption", // before Karpenter 1.0
	"ToBeDeletedByClusterAutoscaler",
}

// FromNode returns the host of a Node.
func FromNode(n *corev1.Node) Host {
	h := Host{Name: n.Name, Zone: n.Labels[corev1.LabelTopologyZone], Health: healthOf(n), Labels: n.Labels}

	// The taint of a cordon follows the field with a delay.
	if n.Spec.Unschedulable {
		h.Taints = append(h.Taints, corev1.Taint{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule})
	}
	for _, t := range n.Spec.Taints {
		if t.Effect != corev1.TaintEffectPreferNoSchedule && t.Key != corev1.TaintNodeUnschedulable {
			h.Taints = append(h.Taints, corev1.Taint{Key: t.Key, Value: t.Value, Effect: t.Effect})
		}
	}

	return h
}

func healthOf(n *corev1.Node) Health {
	for _, c := range n.Status.Conditions {
		if c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue {
			return Ready
		}
		if c.Type == corev1.NodeReady && c.Status == corev1.ConditionUnknown {
			return Silent
		}
	}

	return NotReady
}

// IsLost reports whether the host does not respond, or is gone. Its processes may still run.
func (h Host) IsLost() bool { return h.Health == Silent || h.Health == Gone }

// IsDraining reports whether the host is cordoned, or has the taint of a drainer.
func (h Host) IsDraining() bool {
	return slices.ContainsFunc(h.Taints, func(t corev1.Taint) bool { return slices.Contains(drainTaints, t.Key) })
}

// Closure says why a host takes no new pod.
type Closure struct {
	State  string // completes "the host …"
	Remedy string
}

// Closure reports whether the host is known to take no new pod with these tolerations.
func (h Host) Closure(tolerations []corev1.Toleration) (c Closure, isClosed bool) {
	switch h.Health {
	case Gone:
		return Closure{"does not exist", "bring the host back"}, true
	case Silent:
		return Closure{"does not respond", "bring the host back"}, true
	case NotReady:
		return Closure{"is not ready", "repair the host"}, true
	case Unknown, Ready:
	}

	for _, taint := range h.Taints {
		if slices.ContainsFunc(tolerations, func(t corev1.Toleration) bool { return tolerates(t, taint) }) {
			continue
		}

		if taint.Key == corev1.TaintNodeUnschedulable {
			return Closure{"is cordoned", `run "kubectl uncordon ` + h.Name + `" after its maintenance`}, true
		}
		return Closure{"has the taint " + taint.Key, "remove the taint, or add it to template.tolerations"}, true
	}

	return Closure{}, false
}

// Admits reports whether the host is known to take a pod with these tolerations, if it has room.
func (h Host) Admits(tolerations []corev1.Toleration) bool {
	_, isClosed := h.Closure(tolerations)

	return h.Health == Ready && !isClosed
}

// tolerates is the rule of Kubernetes, whose own function needs a logger.
func tolerates(t corev1.Toleration, taint corev1.Taint) bool {
	coversEffect := t.Effect == "" || t.Effect == taint.Effect
	coversKey := t.Key == "" || t.Key == taint.Key
	if !coversEffect || !coversKey {
		return false
	}

	limit, _ := strconv.ParseInt(t.Value, 10, 64) // the API server has checked it
	value, err := strconv.ParseInt(taint.Value, 10, 64)

	switch t.Operator {
	case corev1.TolerationOpExists:
		return true
	case corev1.TolerationOpLt:
		return err == nil && value < limit
	case corev1.TolerationOpGt:
		return err == nil && value > limit
	default:
		return t.Value == taint.Value
	}
}
