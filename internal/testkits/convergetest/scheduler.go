package convergetest

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/internal/manifests/placement"
)

// scheduler places pods by the operator's terms, and checks invariant 9. Equal scores get a random host.
type scheduler struct {
	world *world
	terms []placement.Term
}

func newScheduler(w *world) *scheduler {
	validators := w.chain.genesis.Validators
	terms := append(placement.ByStake(validators), placement.ByCount(validators)...)
	if w.Mutation.LacksTerm != nil {
		terms = slices.DeleteFunc(terms, w.Mutation.LacksTerm)
	}

	return &scheduler{world: w, terms: terms}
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
	if len(candidates) == 0 {
		s.reject(m, isPinned)
		return
	}

	best := slices.MinFunc(candidates, func(a, b *host) int { return cmp.Compare(s.score(i, a), s.score(i, b)) })
	s.checkChoice(i, best, candidates)
	w.log("placement", nodeNames[i], best)

	m.claimHost = cmp.Or(m.claimHost, best)
	m.pod.host = best
	m.pod.awaitsHost = false
	m.pod.failure = conditions.Issue{}
	m.pod.failureMayEnd = false
	m.pod.startAt = w.now
}

// reject mentions the volume only if that is what rules out a host.
func (s *scheduler) reject(m *member, isPinned bool) {
	w := s.world
	m.pod.awaitsHost = isPinned && slices.ContainsFunc(w.fleet.hosts, w.fleet.takesPods)
	m.pod.failure = conditions.Issue{Reason: conditions.ReasonUnschedulable, Message: "a pod cannot be scheduled"}
	m.pod.failureMayEnd = true

	if m.pod.awaitsHost && m.claimHost.isSilent() && w.now > m.pod.startAt+schedulingLimit {
		m.pod.failure = lostHost(m.claimHost)
		m.pod.failureMayEnd = false
	}
}

func (s *scheduler) isValidator(i int) bool {
	return !slices.Contains(s.world.operator.budgets.FullNodes, nodeNames[i])
}

func (s *scheduler) weight(t placement.Term, i int) int32 {
	if isNamed := slices.Contains(t.Names, nodeNames[i]); isNamed == t.IsRest || t.IsRest && !s.isValidator(i) {
		return 0
	}
	return t.Weight
}

// score counts the terms of the new pod and those of its neighbors, as Kubernetes does.
func (s *scheduler) score(i int, h *host) (sum int32) {
	for k := range s.world.user.usedNames {
		other := s.world.cluster.members[k].pod.host
		for _, t := range s.terms {
			if other == h || t.PerZone && other != nil && other.zone == h.zone {
				sum += s.weight(t, k) + s.weight(t, i)
			}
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
