package convergetest

import (
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

const (
	// drainTimeout leaves time for the validators of the previous host to return from jail, and for two epochs.
	drainTimeout second = 600
	// statusReadDelay is how long a drain waits before the administrator reads the status.
	statusReadDelay second = 40
)

// administrator drains, loses and repairs hosts, and checks invariant 8.
type administrator struct{ world *world }

// asAdministrator makes a fault of something that happens to a host.
func asAdministrator(fault func(administrator, *host)) func(*user) {
	return func(u *user) { fault(administrator{u.world}, pick(u.world, u.world.fleet.hosts...)) }
}

func (a administrator) podsOn(h *host) (members []int) {
	for i := range a.world.user.usedNames {
		if a.world.cluster.members[i].pod.host == h {
			members = append(members, i)
		}
	}

	return members
}

// closeHost leaves the pods of a host running.
func (a administrator) closeHost(h *host) {
	w := a.world
	h.closure = pick(w, cordoned, cordoned, byKarpenter, byAutoscaler, reserved)
	h.closedUntil = min(w.now+w.between(10, 160), w.faultsEnd)
	w.log("closed host", h, h.closure, "until", h.closedUntil)
}

// beginDrain closes a host, and evicts its pods. Several drains can run at once.
func (a administrator) beginDrain(h *host) {
	a.closeHost(h)
	h.drainedUntil = h.closedUntil
	a.world.log("drain", h)
}

// preempt gives the room of a pod to another team. That respects no budget.
func (a administrator) preempt(h *host) {
	w := a.world
	if victims := a.podsOn(h); len(victims) > 0 {
		h.fullUntil = min(w.now+w.between(30, 200), w.faultsEnd)
		w.log("preemption", h, "until", h.fullUntil)
		w.stop(pick(w, victims...), crashed, decision{})
	}
}

// evictCordoned is one attempt of each drain.
func (a administrator) evictCordoned() {
	w := a.world
	for _, i := range w.rng.Perm(w.user.usedNames) {
		if h := w.cluster.members[i].pod.host; h != nil && w.now < h.drainedUntil && w.oneIn(2) {
			w.evict(i)
		}
	}
}

// silence stops a kubelet, or freezes its whole machine. One that never returns gets a successor.
func (a administrator) silence(h *host) {
	w := a.world
	if slices.ContainsFunc(w.fleet.hosts, (*host).isSilent) {
		return
	}

	h.silentSince = w.now + 1
	h.silentUntil = pick(w, w.now+w.between(10, 60), w.now+w.between(60, 200), forever)
	if h.silentUntil == forever {
		w.fleet.add()
	}

	isFrozen := w.oneIn(2)
	w.log("silent host", h, "until", h.silentUntil, "frozen", isFrozen)
	w.safety.surprise()
	for _, i := range a.podsOn(h) {
		if isFrozen {
			w.nodes[i].hangsFrom = w.now
			w.nodes[i].hangsUntil = h.silentUntil
		}
	}
}

// giveUp does what people do about the stuck pods of a silent host.
func (a administrator) giveUp(*host) {
	w := a.world
	for _, h := range w.fleet.hosts {
		switch {
		case !h.isSilent():
		case w.oneIn(3):
			w.log("deleted host", h)
			h.isDeleted = true
		default:
			for _, i := range a.podsOn(h) {
				w.fleet.forceDelete(i)
			}
		}
	}
}

// repairHosts shuts the silent hosts down, and is kubectl posnet replace --host --accept-risk.
func (a administrator) repairHosts() {
	w := a.world
	w.log("replaced host")

	for i := range w.user.usedNames {
		m := &w.cluster.members[i]
		if m.pod.host.isSilent() {
			w.fleet.forceDelete(i)
		}
		w.fleet.orphans[i] = orphan{}
		if m.lockHost.isSilent() {
			w.user.unlockKey(i)
		}

		if w.fleet.hasLocalVolumes && m.claimHost.isSilent() {
			w.stop(i, crashed, decision{})
			w.loseVolume(i)
		}
	}
}

// upgrade drains each host in turn, and returns it with its disks. It does not wait for the pods of the previous one.
func (a administrator) upgrade() {
	w := a.world
	for _, h := range w.fleet.hosts {
		if !h.isSilent() && w.continues() {
			w.log("upgrade", h)
			h.closure = pick(w, cordoned, byKarpenter, byAutoscaler)
			h.closedUntil = forever
			h.drainedUntil = forever
			a.drain(h)
			h.closedUntil = 0
			h.drainedUntil = 0
		}
	}
}

func (a administrator) drain(h *host) {
	w := a.world
	for start := w.now; len(a.podsOn(h)) > 0 && w.continues(); w.tick() {
		a.evictCordoned()

		switch waited := w.now - start; {
		case waited > statusReadDelay && a.isExplained(h):
			w.log("blocked drain", h)
			return
		case waited > drainTimeout:
			w.violate(8, "the drain of %s does not end: %s", h, w.message(v1alpha1.ConditionReady))
		}
	}
}

// isExplained reports whether a drain has to wait, and the status names its host and the remedy.
func (a administrator) isExplained(h *host) bool {
	w := a.world
	isElsewhere := func(i int) bool {
		p := w.cluster.members[i].pod
		return p.host != nil && p.host != h
	}
	says := func(remedy string) bool {
		return slices.ContainsFunc([]string{v1alpha1.ConditionProgressing, v1alpha1.ConditionStakeConcentrated}, func(c string) bool {
			return strings.Contains(w.message(c), h.name) && strings.Contains(w.message(c), remedy)
		})
	}

	switch {
	case w.isStalledByPolicy():
		return true
	case slices.ContainsFunc(a.podsOn(h), a.mayHaveLastCopy) && says("replaceOnDrain to false"):
		return true
	case w.setup.isBlind && says("delete their pods"):
		return true
	case w.stakeOf(w.chain.voters(), isElsewhere) == 0 && says("hibernate"):
		return true
	}

	// The placement counts, and not that a validator of the host is jailed while it waits.
	current := decision{manifest: w.manifest}
	return !allowsPause(current) && says("allowQuorumLoss") &&
		(!w.canCommit(isElsewhere) || !w.isQuorum(w.safety.settledSet(current, false), isElsewhere))
}

// mayHaveLastCopy reports whether a member has a local volume with blocks that a drain could take from the network.
func (a administrator) mayHaveLastCopy(i int) bool {
	w := a.world
	hasOtherPod := false
	for k := range w.user.usedNames {
		hasOtherPod = hasOtherPod || (k != i && w.nodes[k].isRunning)
	}

	return w.fleet.hasLocalVolumes && (!hasOtherPod || w.history.hasLastCopy(i) || (&cloud{world: w}).isOldArchive(i))
}

func (w *world) isStalledByPolicy() bool {
	reason, _, _ := strings.Cut(w.message(v1alpha1.ConditionStalled), ":")

	return reason == conditions.ReasonQuotaExceeded || reason == conditions.ReasonObjectRejected
}
