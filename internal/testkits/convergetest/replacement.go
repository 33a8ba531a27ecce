package convergetest

import (
	"slices"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/node/health/archive"
)

// maxStatusAge is the age from which no command may rely on a status: two heartbeats, and the lag of the cache.
const maxStatusAge second = 34

// checkStatusAge checks in each second that an old status would allow no replacement. A user rarely tries one just then.
func (a *statusAudit) checkStatusAge() {
	w := a.world
	age := w.now - w.operator.statusDecision.viewed
	if age <= maxStatusAge || converge.IsStale(w.network(), w.now.time()) {
		return
	}

	for _, v := range w.status.ValidatorStatuses {
		if r, _ := converge.NewReplacement(w.network(), v.Name); r.Check() == nil && r.Risk() == "" {
			w.violate(4, "the volume of %s could be deleted by a status that is %d s old", v.Name, age)
		}
	}
}

// replaceVolume is kubectl posnet replace without --accept-risk. It checks invariants 6 and 7.
func (u *user) replaceVolume() {
	w := u.world
	i := slices.IndexFunc(w.fleet.orphans[:], func(o orphan) bool { return o.host != nil })
	if i < 0 {
		i = u.randomNode()
	}

	u.replaceVolumeOf(i)
}

func (u *user) replaceVolumeOf(i int) {
	w := u.world
	m := &w.cluster.members[i]
	r, exists := converge.NewReplacement(w.network(), nodeNames[i])
	if !exists || !m.hasSet() || !m.hasClaim || u.hasOnlyCopy(i) {
		return
	}

	isRisky := r.Risk() != "" || r.HostRisk(m.pod.host.String(), u.readHeartbeats()) != ""
	blocks := new(archive.Guard).Decide(r.Deletion(), w.now.time())
	if converge.IsStale(w.network(), w.now.time()) || r.Check() != nil || isRisky || blocks.Action != archive.Proceed {
		w.log("refused replacement", nodeNames[i])
		return
	}

	if w.history.hasLastCopy(i) && w.safety.knew(w.operator.statusDecision, replaced) {
		w.violate(6, "the volume of %s is replaced with the last copy of a block within keepBlocks", nodeNames[i])
	}

	if h := w.fleet.orphans[i].host; h != nil && h != m.pod.host { // a pod there keeps the claim until the kubelet is back
		w.violate(7, "%s gets a new volume while its process may run on %s", nodeNames[i], h)
	}
	w.safety.checkReplacement(i, w.operator.statusDecision)
	w.stop(i, replaced, w.operator.statusDecision)
	m.pod.isReplaced = m.pod.exists()
	w.api.delete(w.api.claim(i))
	w.health.lastReplacement = w.now + 1 // the model publishes the end of the pod with the next tick
}

// readHeartbeats returns the states of the hosts, unless the user lacks the right.
func (u *user) readHeartbeats() map[string]converge.HostState {
	if u.world.oneIn(2) {
		return nil
	}

	states := map[string]converge.HostState{}
	for _, h := range u.world.fleet.hosts {
		states[h.name] = converge.HostAlive
		if h.isSilent() {
			states[h.name] = converge.HostLost
		}
	}

	return states
}

// hasOnlyCopy reports whether the newest block could be lost with a volume. No operator can repair that.
func (u *user) hasOnlyCopy(i int) bool {
	w := u.world
	hasBlock := func(k int) bool { return k != i && w.nodes[k].height == w.chain.height() }

	return w.stakeOf(w.chain.voters(), hasBlock) == 0
}
