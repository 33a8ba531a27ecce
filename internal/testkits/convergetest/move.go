package convergetest

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/internal/control/converge"
)

// applyVolume creates a missing claim, and notes on a waiting pod that the old volume is no longer in use.
func (o *operator) applyVolume(v *view, one converge.Validator, a *converge.Actions) {
	i := indexOf(one.Name)
	cached, live := v.cluster.members[i], &o.world.cluster.members[i]

	lacksClaim := !live.hasClaim && !cached.hasClaim && live.keys == cached.keys
	isMoving := cached.lockHost != nil || slices.Contains(a.DelayClaim, one.Name)
	if lacksClaim && live.pod.endAt == 0 && !isMoving {
		live.hasClaim = true
		live.claimCreatedAt = o.world.now
	}

	if one.Placement.MayUnlockKey(cached.hasClaim && cached.claimDeletedAt == 0) {
		live.lockHost = nil
	}

	isSamePod := live.pod.exists() && live.pod.uid == cached.pod.uid
	if o.replacesOnDrain && isSamePod && one.Placement.AwaitsHost() && one.Placement.IsProcessEndCertain() {
		live.pod.followsExit = true
	}
}

// move deletes the claim and the pod that the operator's cache shows. It checks the invariants 6 and 7.
func (o *operator) move(v *view, i int, isLossReported bool, d decision) {
	w := o.world
	cached, m := v.cluster.members[i], &w.cluster.members[i]
	if !m.hasClaim || m.claimCreatedAt != cached.claimCreatedAt {
		return
	}

	o.checkMove(v, i, isLossReported, d)
	m.lockHost = cmp.Or(cached.pod.host, m.lockHost)
	m.isMoving = true
	if m.claimDeletedAt == 0 {
		m.claimDeletedAt = w.now
	}

	switch {
	case m.pod.uid != cached.pod.uid:
		w.safety.surprise()
	case w.now < w.faultsEnd && w.oneIn(10):
		w.log("interrupted move", nodeNames[i])
		w.safety.surprise()
		o.restart(w.between(1, 10))
	case w.now < w.faultsEnd && w.oneIn(5):
		w.stop(i, moved, d)
		administrator{w}.silence(m.claimHost)
	default:
		w.stop(i, moved, d)
	}
}

func (o *operator) checkMove(v *view, i int, isLossReported bool, d decision) {
	w, name := o.world, nodeNames[i]
	h := v.cluster.members[i].claimHost
	object := v.hosts[h.index]
	orphan := w.fleet.orphans[i]
	isOtherMoving := slices.ContainsFunc(v.cluster.members[:], func(m member) bool { return m.isMoving && m != v.cluster.members[i] })

	switch {
	case !o.movesVolumes(), object.exists && !object.closure.isDrain():
		w.violate(6, "the volume of %s is deleted without need", name)
	case (object.isSilent || !object.exists) && v.cluster.members[i].pod.host != nil, orphan.host != nil && orphan.since < d.viewed:
		w.violate(7, "%s is moved while its process may run on %s", name, h)
	case isOtherMoving:
		w.violate(6, "%s is moved at the same time as another node", name)
	case w.hasLastCopy(i) && w.safety.knew(d, moved):
		w.violate(6, "%s is moved with the last copy of the chain", name)
	case w.history.hasLastCopy(i) && w.safety.knew(d, moved) && (w.history.canBackfill || !isLossReported):
		w.violate(6, "%s is moved with the last copy of a block within keepBlocks", name)
	}
}

func (o *operator) movesVolumes() bool {
	return o.replacesOnDrain && !o.isBlind && o.world.fleet.hasLocalVolumes
}
