package convergetest

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/internal/control/hosts"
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
	if len(candidates) == 0 || isUnplaceable(m.pod.revision.image) {
		s.reject(&m.pod)
		return
	}

	best := slices.MinFunc(candidates, func(a, b *host) int { return cmp.Compare(s.score(i, a), s.score(i, b)) })
	s.checkChoice(i, best, candidates)
	w.log("placement", nodeNames[i], best)

	m.claimHost = best
	m.exitedAt = 0
	m.pod.host = best
	m.pod.isUnschedulable = false
	m.pod.failure = conditions.Issue{}
	m.pod.failureMayEnd = false
	m.pod.startAt = w.now
}

func (s *scheduler) reject(p *pod) {
	p.isUnschedulable = true
	p.failure = conditions.Issue{Reason: conditions.ReasonUnschedulable, Message: "no host fits"}
	p.failureMayEnd = hosts.MayEnd(p.failure, s.world.now.time().Sub(p.createdAt.time()))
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
