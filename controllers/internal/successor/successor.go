// Package successor decides whether a node could start again on another host, with an empty volume. It is pure.
//
// It applies those rules of the scheduler whose inputs the operator can read. The pods of other teams are not among them,
// so a host that passes can still be full.
package successor

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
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
	s, next := c.check(current, claim), c.check(desired, claim)
	s.FitsWithDesiredTemplate = next.Fits
	if !next.Fits {
		s.Obstacle, s.Remedy = next.Obstacle, next.Remedy
	}

	return s
}

// WithAdmission returns a template with the tolerations and the selector that admission has added to an earlier one.
func WithAdmission(template, earlier, admitted *corev1.PodSpec) *corev1.PodSpec {
	out := new(*template)
	out.Tolerations = slices.Clone(template.Tolerations)
	out.NodeSelector = labels.Merge(template.NodeSelector, nil)

	for _, t := range admitted.Tolerations {
		if !slices.ContainsFunc(earlier.Tolerations, func(own corev1.Toleration) bool { return own.MatchToleration(&t) }) {
			out.Tolerations = append(out.Tolerations, t)
		}
	}
	for key, value := range admitted.NodeSelector {
		if _, isOwn := earlier.NodeSelector[key]; !isOwn {
			out.NodeSelector[key] = value
		}
	}

	return out
}

func (c Cluster) check(pod *corev1.PodSpec, claim *corev1.PersistentVolumeClaimSpec) hosts.Successor {
	candidates := slices.DeleteFunc(slices.Clone(c.Hosts), func(h hosts.Host) bool { return h.IsDraining() || !h.Admits(pod.Tolerations) })
	if len(candidates) == 0 {
		return hosts.Successor{Obstacle: "all other hosts are cordoned, tainted or not ready", Remedy: "add a host, or uncordon one"}
	}

	isSelected := selectionOf(pod)
	candidates = slices.DeleteFunc(candidates, func(h hosts.Host) bool { return !isSelected(h) || c.repels(pod, h) })
	for _, constraint := range pod.TopologySpreadConstraints {
		if constraint.WhenUnsatisfiable == corev1.DoNotSchedule {
			candidates = slices.DeleteFunc(candidates, c.skewedBy(constraint, pod))
		}
	}
	if len(candidates) == 0 {
		return hosts.Successor{
			Obstacle: "no other host satisfies the nodeSelector, affinity and topologySpreadConstraints of the template",
			Remedy:   "add such a host, or change the template",
		}
	}

	if !slices.ContainsFunc(candidates, func(h hosts.Host) bool { return c.Supply.serves(claim, h) }) {
		return c.Supply.explain(claim)
	}
	if volume, exists := c.Supply.findMisplaced(claim, candidates); exists {
		return hosts.Successor{
			Obstacle: "the new claim could bind the free PersistentVolume " + volume + ", whose host cannot take the pod",
			Remedy:   "delete that volume, or create its storage class with volumeBindingMode: WaitForFirstConsumer",
		}
	}

	return hosts.Successor{Fits: true}
}

// Accepting returns a test for the hosts whose labels and taints accept the pods of a template.
func Accepting(t *v1alpha1.NodeTemplate) func(hosts.Host) bool {
	isSelected := selectionOf(&corev1.PodSpec{NodeSelector: t.NodeSelector, Affinity: t.Affinity})

	return func(h hosts.Host) bool { return h.Admits(t.Tolerations) && isSelected(h) }
}

func selectionOf(pod *corev1.PodSpec) (isSelected func(hosts.Host) bool) {
	affinity := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: *pod})

	return func(h hosts.Host) bool {
		matches, _ := affinity.Match(asNode(h)) // an invalid term selects nothing
		return matches
	}
}

// skewedBy returns whether one more pod on a host would violate a constraint. By default, the cordoned host remains a
// domain. With one pod on each host and a maxSkew of 1, only an empty host then takes the pod.
func (c Cluster) skewedBy(constraint corev1.TopologySpreadConstraint, pod *corev1.PodSpec) func(hosts.Host) bool {
	key, isSelected := constraint.TopologyKey, selectionOf(pod)
	ignoresAffinity := ptr.Deref(constraint.NodeAffinityPolicy, "") == corev1.NodeInclusionPolicyIgnore
	ignoresTaints := ptr.Deref(constraint.NodeTaintsPolicy, "") != corev1.NodeInclusionPolicyHonor
	isCounted := func(h hosts.Host) bool {
		_, hasKey := h.Labels[key]
		return hasKey && (ignoresAffinity || isSelected(h)) && (ignoresTaints || h.Admits(pod.Tolerations))
	}

	pods := map[string]int32{} // by domain
	for _, h := range c.Hosts {
		if isCounted(h) {
			pods[h.Labels[key]] = 0
		}
	}
	selector, err := metav1.LabelSelectorAsSelector(constraint.LabelSelector)
	for _, m := range c.Members {
		if err == nil && isCounted(m.Host) && selector.Matches(labels.Set(m.Labels)) {
			pods[m.Host.Labels[key]]++
		}
	}

	var fewest int32
	if len(pods) >= int(max(1, ptr.Deref(constraint.MinDomains, 1))) {
		fewest = slices.Min(slices.Collect(maps.Values(pods)))
	}
	return func(h hosts.Host) bool { return !isCounted(h) || pods[h.Labels[key]]+1-fewest > constraint.MaxSkew }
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
