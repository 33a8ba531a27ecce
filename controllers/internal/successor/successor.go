// Package successor decides whether a node could start again on another host, with an empty volume. It is pure.
//
// It applies those rules of the scheduler whose inputs the operator can read. The pods of other teams are not among them,
// so a host that passes can still be full.
package successor

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/posnet/posnet/internal/control/hosts"
)

// Cluster is where a pod could run.
type Cluster struct {
	Hosts   []hosts.Host
	Supply  Supply
	Members []Member // the other pods of the network
}

// Member is a pod with a host.
type Member struct {
	Labels map[string]string
	Host   hosts.Host
}

// Check judges the current and the desired template of a pod, which needs a volume for a new claim.
func (c Cluster) Check(current, desired *corev1.PodSpec, claim *corev1.PersistentVolumeClaimSpec) hosts.Successor {
	s := c.check(current, claim)
	s.FitsWithDesiredTemplate = c.check(desired, claim).Fits

	return s
}

func (c Cluster) check(pod *corev1.PodSpec, claim *corev1.PersistentVolumeClaimSpec) hosts.Successor {
	candidates := slices.DeleteFunc(slices.Clone(c.Hosts), func(h hosts.Host) bool { return h.IsDraining() || !h.Admits(pod.Tolerations) })
	if len(candidates) == 0 {
		return hosts.Successor{Obstacle: "all other hosts are cordoned, tainted or not ready", Remedy: "add a host, or uncordon one"}
	}

	affinity := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: *pod})
	candidates = slices.DeleteFunc(candidates, func(h hosts.Host) bool {
		isSelected, _ := affinity.Match(asNode(h)) // an invalid term selects nothing
		return !isSelected || c.repels(pod, h)
	})
	if len(candidates) == 0 {
		return hosts.Successor{
			Obstacle: "no other host matches the nodeSelector and the affinity of the template",
			Remedy:   "add such a host, or change the template",
		}
	}

	if !slices.ContainsFunc(candidates, func(h hosts.Host) bool { return c.Supply.serves(claim, h) }) {
		return c.Supply.explain(claim)
	}
	return hosts.Successor{Fits: true}
}

// repels reports whether the required anti-affinity of a pod excludes a host, because of another member.
func (c Cluster) repels(pod *corev1.PodSpec, h hosts.Host) bool {
	if pod.Affinity == nil || pod.Affinity.PodAntiAffinity == nil {
		return false
	}

	for _, term := range pod.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
		selector, err := metav1.LabelSelectorAsSelector(term.LabelSelector)
		domain, hasDomain := h.Labels[term.TopologyKey]
		isInTheWay := func(m Member) bool {
			return m.Host.Labels[term.TopologyKey] == domain && selector.Matches(labels.Set(m.Labels))
		}

		if err != nil || (hasDomain && slices.ContainsFunc(c.Members, isInTheWay)) {
			return true
		}
	}

	return false
}

func asNode(h hosts.Host) *corev1.Node {
	return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: h.Name, Labels: h.Labels}}
}
