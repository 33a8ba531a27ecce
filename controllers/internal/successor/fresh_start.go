package successor

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/internal/control/hosts"
)

// Node is a pod that needs a new volume.
type Node struct {
	Pod   *corev1.PodSpec
	Claim *corev1.PersistentVolumeClaim
}

// Class returns the name of the storage class, also if that is the default one.
func (s Supply) Class() string { return s.class }

// Recycled returns a volume as it is once its claim is deleted, if it can be claimed again.
//
// The policy Delete mostly destroys a volume. But in a class without a provisioner, it means that an agent erases the
// local disk and offers it again.
func (s Supply) Recycled(v corev1.PersistentVolume) (free corev1.PersistentVolume, returns bool) {
	v.Spec.ClaimRef = nil
	v.Status.Phase = corev1.VolumeAvailable

	policy := v.Spec.PersistentVolumeReclaimPolicy
	return v, policy == corev1.PersistentVolumeReclaimRecycle || (policy == corev1.PersistentVolumeReclaimDelete && s.isStaticClass)
}

// FindUnserved applies the rules of a move to the volumes of several nodes that start at once. It returns why one of
// them gets none. Unlike a move, it leaves the choice of a host open if it knows none that takes the pod.
func (c Cluster) FindUnserved(nodes []Node) (obstacle string, exists bool) {
	// The nodes with the fewest choices take theirs first, and each takes its smallest.
	choices := map[Node][]string{}
	for _, n := range nodes {
		if candidates := c.candidatesFor(n.Pod); !c.Supply.provisionsFor(candidates) {
			choices[n] = c.Supply.volumesFor(&n.Claim.Spec, candidates)
		}
	}
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n Node) bool { return choices[n] == nil })
	slices.SortStableFunc(nodes, func(a, b Node) int { return cmp.Compare(len(choices[a]), len(choices[b])) })

	taken := map[string]bool{}
	for i, n := range nodes {
		free := slices.IndexFunc(choices[n], func(volume string) bool { return !taken[volume] })
		if free < 0 {
			const format = "the storage class %q has neither a provisioner nor a free volume for the claim %s, and %d more claims follow: " +
				"add PersistentVolumes of at least %s, or correct spec.storage.storageClassName"
			return fmt.Sprintf(format, c.Supply.class, n.Claim.Name, len(nodes)-i-1, n.Claim.Spec.Resources.Requests.Storage()), true
		}
		taken[choices[n][free]] = true
	}

	return "", false
}

func (c Cluster) candidatesFor(pod *corev1.PodSpec) []hosts.Host {
	isSelected := selectionOf(pod)
	isExcluded := func(h hosts.Host) bool { return h.IsDraining() || !h.Admits(pod.Tolerations) || !isSelected(h) }

	return slices.DeleteFunc(slices.Clone(c.Hosts), isExcluded)
}

func (s Supply) provisionsFor(candidates []hosts.Host) bool {
	return s.hasProvisioner && (len(candidates) == 0 || slices.ContainsFunc(candidates, s.provisionsOn))
}

// volumesFor returns the names of the free volumes that fit, the smallest first. The result is never nil.
func (s Supply) volumesFor(claim *corev1.PersistentVolumeClaimSpec, candidates []hosts.Host) []string {
	volumes := slices.DeleteFunc(slices.Clone(s.Volumes), func(v corev1.PersistentVolume) bool {
		canMount := func(h hosts.Host) bool { return isReachable(&v.Spec, h) }
		return !s.mayBind(&v, claim) || (len(candidates) > 0 && !slices.ContainsFunc(candidates, canMount))
	})
	slices.SortStableFunc(volumes, func(a, b corev1.PersistentVolume) int {
		return a.Spec.Capacity.Storage().Cmp(*b.Spec.Capacity.Storage())
	})

	names := []string{}
	for _, v := range volumes {
		names = append(names, v.Name)
	}
	return names
}
