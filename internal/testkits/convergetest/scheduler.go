package convergetest

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

// scheduler places pods by their affinity, and checks invariant 9. Equal scores get a random host.
type scheduler struct {
	world *world
}

// place gives a pod a host, or the reason why it has none.
func (s *scheduler) place(i int) {
	w := s.world
	m := &w.cluster.members[i]
	isPinned := w.fleet.hasLocalVolumes && m.claimHost != nil

	var candidates []*host
	for _, k := range w.rng.Perm(len(w.fleet.hosts)) {
		if h := w.fleet.hosts[k]; w.fleet.takesPods(h) && (!isPinned || h == m.claimHost) {
			candidates = append(candidates, h)
		}
	}
	if len(candidates) == 0 || m.pod.revision.isUnplaceable() {
		m.pod.obstacle = noHost
		return
	}

	best := slices.MinFunc(candidates, func(a, b *host) int { return cmp.Compare(s.score(i, a), s.score(i, b)) })
	s.checkChoice(i, best, candidates)
	w.log("placement", nodeNames[i], best)

	if m.claimHost == nil {
		w.publisher.bindClaim(i, best)
	}
	m.claimHost = best
	m.pod.host = best
	m.pod.obstacle = ""
	m.pod.placedAt = w.now
	m.pod.startAt = w.now
}

func (s *scheduler) isValidator(i int) bool {
	return s.world.api.pod(i).Labels[v1alpha1.LabelRole] == resources.RoleValidator
}

// score counts the terms of the new pod and those of its neighbors, as Kubernetes does.
func (s *scheduler) score(i int, h *host) (sum int32) {
	w := s.world
	for k := range w.user.usedNames {
		if other := w.cluster.members[k].pod.host; other != nil && other.zone == h.zone {
			sum += s.repulsion(w.api.pod(i), w.api.pod(k), other == h) + s.repulsion(w.api.pod(k), w.api.pod(i), other == h)
		}
	}

	return sum
}

// repulsion returns the weights of the terms of a pod that match another one in its zone.
func (s *scheduler) repulsion(p, other *corev1.Pod, sharesHost bool) (sum int32) {
	lacksTerm := s.world.Mutation.LacksTerm
	for _, weighted := range p.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
		term := weighted.PodAffinityTerm
		isNear := sharesHost || term.TopologyKey == corev1.LabelTopologyZone

		if isNear && selects(term.LabelSelector, other.Labels) && (lacksTerm == nil || !lacksTerm(term)) {
			sum += weighted.Weight
		}
	}

	return sum
}

// checkChoice requires that no empty host is passed over, unless its zone is fuller.
func (s *scheduler) checkChoice(i int, chosen *host, candidates []*host) {
	w := s.world
	onHost, inZone := map[*host]int{}, map[int]int{}
	for k := range w.user.usedNames {
		h := w.cluster.members[k].pod.host
		if h != nil && !s.isValidator(k) { // full nodes count only half
			return
		}
		if h != nil {
			onHost[h]++
			inZone[h.zone]++
		}
	}

	for _, h := range candidates {
		switch {
		case onHost[h] > 0:
		case onHost[chosen] > 0 && inZone[h.zone] <= inZone[chosen.zone]:
			w.violate(9, "%s shares %s, although %s is empty", nodeNames[i], chosen, h)
		case inZone[h.zone] < inZone[chosen.zone]:
			w.violate(9, "%s gets %s, although the zone of %s has fewer validators", nodeNames[i], chosen, h)
		}
	}
}
