package convergetest

import (
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

const (
	// evictionRetry is the delay of kubectl drain after a refusal.
	evictionRetry second = 5
	// reportTime is how long the status may lack a volume that is in danger.
	reportTime second = 30
)

// cloud replaces all hosts, as the upgrade of a managed cluster does. It checks invariant 10.
//
// It cordons each host before its drain, or all at the start. A new host can take minutes to join. A host is destroyed
// in the second in which its drain ends. Meanwhile, the owner of the network rolls out images, and nodes hang.
type cloud struct {
	world    *world
	arrivals []second // of the hosts that are ordered
}

func (c *cloud) upgrade() {
	w := c.world
	pool := slices.DeleteFunc(slices.Clone(w.fleet.hosts), (*host).isSilent)
	if w.oneIn(2) {
		w.log("cordoned pool")
		for _, h := range pool {
			c.cordon(h)
		}
	}

	for _, h := range pool {
		c.arrivals = append(c.arrivals, w.now+pick(w, 1, 1, w.between(20, 150)))
		c.disturb(h)
		c.cordon(h)
		if !c.drain(h) || !c.destroy(h) {
			break
		}
	}

	for _, h := range pool {
		h.closedUntil = 0
	}
	for len(c.arrivals) > 0 {
		c.tick()
	}
	if w.settle() && strings.HasPrefix(w.message(v1alpha1.ConditionStalled), conditions.ReasonNodeLost) {
		w.violate(10, "the upgrade has left a volume behind: %s", w.message(v1alpha1.ConditionStalled))
	}
}

func (c *cloud) cordon(h *host) {
	h.closure = pick(c.world, cordoned, cordoned, byKarpenter, byAutoscaler)
	h.closedUntil = forever
}

func (c *cloud) tick() {
	w := c.world
	if len(c.arrivals) > 0 && w.now >= c.arrivals[0] {
		c.arrivals = c.arrivals[1:]
		w.fleet.add()
		w.log("new host")
	}
	w.tick()
}

// disturb sometimes makes a pod of a host restart, or fail its probe, just before the drain.
func (c *cloud) disturb(h *host) {
	w := c.world
	pods := administrator{w}.podsOn(h)

	switch {
	case len(pods) == 0, w.oneIn(2):
		return
	case w.oneIn(3):
		i := pick(w, pods...)
		w.nodes[i].hangsFrom = w.now
		w.nodes[i].hangsUntil = w.now + w.between(10, 60)
		w.log("hang", nodeNames[i], "until", w.nodes[i].hangsUntil)
		w.safety.surprise()
	default:
		w.user.changeImage()
	}

	isUnready := func(i int) bool { return !w.cluster.members[i].pod.isReady }
	for end := w.now + 60; w.now < end && !slices.ContainsFunc(pods, isUnready); {
		c.tick()
	}
	for range w.between(0, 8) {
		c.tick()
	}
}

// drain is kubectl drain, and reports whether it has ended. That lists the pods once, and evicts them by their names.
// So a retry can hit the next pod of a validator, on another host.
func (c *cloud) drain(h *host) bool {
	w := c.world
	w.log("upgrade", h)
	listed := administrator{w}.podsOn(h)
	volumes := c.countCordonedVolumes()

	for start, deadline := w.now, w.now+drainTimeout; w.continues(); c.tick() {
		if (w.now-start)%evictionRetry == 0 {
			listed = slices.DeleteFunc(listed, c.evict)
		}

		// No Node shows which host of a cordoned pool is being drained, so the nodes of other hosts can move first.
		if left := c.countCordonedVolumes(); left < volumes {
			volumes = left
			deadline = w.now + drainTimeout
		}
		c.checkAdvice()

		switch {
		case len(listed) == 0 && len(administrator{w}.podsOn(h)) == 0:
			return true
		case len(c.arrivals) == 0 && w.now > start+statusReadDelay && c.isExplained(h):
			w.log("blocked drain", h)
			return false
		case w.now > deadline:
			w.violate(8, "the drain of %s does not end: %s", h, w.message(v1alpha1.ConditionReady))
		}
	}

	return false
}

func (c *cloud) countCordonedVolumes() (count int) {
	for _, m := range c.world.cluster.members {
		if m.hasCordonedVolume() {
			count++
		}
	}

	return count
}

func (m member) hasCordonedVolume() bool {
	return m.hasSet() && m.claimHost != nil && m.claimHost.closedUntil == forever
}

// evict reports whether the drainer is done with a name.
func (c *cloud) evict(i int) bool {
	w := c.world
	m := &w.cluster.members[i]

	wasAlive := m.pod.isAlive()
	w.evict(i)
	if wasAlive && !m.pod.isAlive() && !c.hasThird(i) && w.safety.knew(w.operator.budgetDecision, evicted) {
		w.violate(10, "%s is evicted with its volume on %s", nodeNames[i], m.claimHost)
	}

	return !m.pod.isAlive()
}

func (c *cloud) hasThird(i int) bool {
	return c.world.safety.isInevitable(i, decision{manifest: c.world.manifest})
}

// checkAdvice checks that no message suggests the step that lets a drain destroy the volumes.
func (c *cloud) checkAdvice() {
	for _, condition := range c.world.status.Conditions {
		if strings.Contains(condition.Message, "spec.hibernate") && !c.world.manifest.Spec.Hibernate {
			c.world.violate(10, "%s advises a hibernation during a drain: %s", condition.Type, condition.Message)
		}
	}
}

// isExplained reports whether a drain cannot end without the user, and the status names its host.
func (c *cloud) isExplained(h *host) bool {
	w := c.world
	if !w.isTrue(v1alpha1.ConditionDrainBlocked) || !strings.Contains(w.message(v1alpha1.ConditionDrainBlocked), h.name) {
		return false
	}

	for i, m := range w.cluster.members {
		if m.hasCordonedVolume() && (m.claimHost == h || m.pod.host == nil) && c.hasThird(i) {
			return true
		}
		if m.hasCordonedVolume() && c.isOldArchive(i) && strings.Contains(w.message(v1alpha1.ConditionDrainBlocked), "no other archive") {
			return true
		}
		if m.hasCordonedVolume() && !w.setup.canBackfill && w.history.hasLastCopy(i) {
			return true
		}
	}
	return false
}

// isOldArchive reports whether a member is an archive whose peers may prune block 1 before they have rebuilt it.
func (c *cloud) isOldArchive(i int) bool {
	w := c.world

	return w.cluster.settingsOf(&w.manifest.Spec, i).isArchive && w.chain.height() > uint64(*w.manifest.Spec.Storage.KeepBlocks)/2
}

// destroy deletes the Node and the disks of a host, unless a documented exception has left a volume there. The status
// must warn of that, and the upgrade is then called off.
func (c *cloud) destroy(h *host) bool {
	w := c.world

	var left []int
	for i, m := range w.cluster.members {
		if m.hasSet() && m.claimHost == h && m.claimDeletedAt == 0 {
			left = append(left, i)
		}
	}
	if len(left) > 0 && (w.manifest.Spec.Hibernate || slices.ContainsFunc(left, c.hasThird) || slices.ContainsFunc(left, c.isOldArchive)) {
		if c.awaitWarning(h, left) {
			return false
		}
		left = nil
	}

	w.log("destroyed host", h)
	h.isDeleted = true
	for _, i := range left {
		w.log("destroyed volume", nodeNames[i])
		w.nodes[i] = node{}
	}

	return true
}

// awaitWarning reports whether the status warns of the volumes on a host. Otherwise they must move.
func (c *cloud) awaitWarning(h *host, left []int) bool {
	w := c.world
	isLeft := func(i int) bool { return w.cluster.members[i].claimHost == h }

	for end := w.now + reportTime; w.now < end; c.tick() {
		if got := w.message(v1alpha1.ConditionDegraded); strings.HasPrefix(got, conditions.ReasonVolumeAtRisk) {
			w.log("spared host", h)
			return true
		}
		if !slices.ContainsFunc(left, isLeft) {
			return false
		}
	}

	w.violate(10, "%s is drained with a volume, and the status says: %s", h, w.message(v1alpha1.ConditionReady))
	return true
}
