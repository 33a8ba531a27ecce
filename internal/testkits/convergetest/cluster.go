package convergetest

import (
	"cmp"
	"slices"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
)

// cluster is the content of the API server. It is a value, so that a copy is an outdated view.
type cluster struct {
	members         [maxNodes]member
	isAuthorityLost bool
	installed       *nextChain // by the last reset, whose Secret of the authority lists the deleted chains
	rejected        requests   // by a policy; empty: none
	serial          int        // of the last pod or key
}

func (c *cluster) hasPods() bool {
	return slices.ContainsFunc(c.members[:], func(m member) bool { return m.pod.exists() })
}

func (c *cluster) mayCrash() bool {
	return slices.ContainsFunc(c.members[:], func(m member) bool { return m.hasSet() && m.pod.crashAt != 0 })
}

// withoutCrashes leaves out what changes with each crash of a container.
func (c cluster) withoutCrashes() cluster {
	for i, m := range c.members {
		if m.pod.crashAt != 0 {
			c.members[i].pod = pod{uid: m.pod.uid}
		}
	}

	return c
}

// requests are those that a policy can reject.
type requests string

const (
	setWrites    requests = "StatefulSets"
	budgetWrites requests = "budgets"
	podCreations requests = "pods"
)

// member has the objects of one name.
type member struct {
	keys      keyPair // zero: it has none yet
	hasSecret bool
	hasClaim  bool
	set       statefulSet // zero: there is none
	pod       pod         // zero: there is none
	isStopped bool        // by a test

	claimCreatedAt second
	claimDeletedAt second // 0: the claim is not being deleted
	isMoving       bool   // the operator has deleted the claim
	claimHost      *host  // of its last pod
	lockHost       *host  // nil unless its key is locked
	exitedAt       second // when the kubelet of claimHost has reported the end of its last pod; 0: it has not
}

func (m member) hasSet() bool { return m.set != statefulSet{} }

func (m member) hasLostKeys() bool { return m.keys != keyPair{} && !m.hasSecret }

// revision is the part of the spec that changes the pod template.
type revision struct {
	image, rule string
	restartedAt second // the annotation of kubectl rollout restart, which the operator neither knows nor removes
}

// own returns the fields of the operator.
func (r revision) own() revision { return revision{image: r.image, rule: r.rule} }

// revisionOf returns the desired revision of a member.
func (c *cluster) revisionOf(spec *v1alpha1.PosNetworkSpec, i int) revision {
	return revision{image: cmp.Or(c.ownImage(spec, i), spec.Image), rule: spec.Builder.When}
}

// ownImage returns validators[].image. A validator that leaves keeps it, unless its pod fails.
func (c *cluster) ownImage(spec *v1alpha1.PosNetworkSpec, i int) string {
	if v := findSpec(spec, nodeNames[i]); v != nil {
		return v.Image
	}
	if p := c.members[i].pod; p.endAt == 0 && p.hasLastingFailure() {
		return ""
	}

	return c.members[i].set.ownImage
}

// The prefixes of images that do not work.
const (
	missingImage     = "missing-"
	invalidImage     = "invalid-"     // stands for any template that the API server rejects
	unplaceableImage = "unplaceable-" // stands for a rule of placement that no host satisfies
	crashingImage    = "crashing-"    // runs for crashTime

	crashTime, crashBackoff second = 50, 10
)

func isMissing(image string) bool     { return strings.HasPrefix(image, missingImage) }
func isInvalid(image string) bool     { return strings.HasPrefix(image, invalidImage) }
func isCrashing(image string) bool    { return strings.HasPrefix(image, crashingImage) }
func isUnplaceable(image string) bool { return strings.HasPrefix(image, unplaceableImage) }

func isBad(image string) bool {
	return isMissing(image) || isInvalid(image) || isCrashing(image) || isUnplaceable(image)
}

// The builder rules. No client sends records.
const (
	eagerRule = "true"  // makes a block each second
	lazyRule  = "false" // makes the blocks that staking needs
	stuckRule = "stuck" // stands for a defect, with which nodes are online and make no block
)

type pod struct {
	uid       int
	revision  revision
	createdAt second
	startAt   second // when it has a host and a volume
	endAt     second // when it is gone; 0: it is not being deleted
	isRunning bool
	isReady   bool

	host            *host // nil: it is not scheduled
	isUnschedulable bool
	isHostLost      bool
	isReplaced      bool // by kubectl posnet replace
	followsExit     bool // the operator has noted on it that the last process has ended

	readySince second
	crashAt    second // of its container; 0: never
	crashes    int

	failure       conditions.Issue
	failureMayEnd bool
}

func (p pod) exists() bool { return p.uid != 0 }

func (p pod) isAlive() bool { return p.isRunning && p.endAt == 0 }

func (p pod) hasLastingFailure() bool { return p.failure.Message != "" && !p.failureMayEnd }

// protectsClaim reports whether a deleted claim remains for the pod, which has a host.
func (m member) protectsClaim() bool {
	return m.pod.exists() && m.pod.host != nil
}

// terminate marks a pod as being deleted until a time.
func (p *pod) terminate(end second) {
	p.endAt = end
	p.isReady = false
}

// runKubernetes is the StatefulSet controller and the kubelet.
func (w *world) runKubernetes() {
	for i := range w.cluster.members {
		m := &w.cluster.members[i]
		if m.pod.endAt != 0 && w.now >= m.pod.endAt && !m.pod.host.isSilent() {
			if m.pod.host != nil {
				m.exitedAt = w.now
			}
			m.pod = pod{}
		}
		if m.claimDeletedAt != 0 && !m.protectsClaim() {
			w.loseVolume(i)
		}

		if m.hasSet() {
			w.controlSet(i)
		}
		if m.pod.exists() && m.pod.endAt == 0 && !m.pod.host.isSilent() {
			w.runPod(i)
		}
	}
}

func (w *world) loseVolume(i int) {
	w.log("lost volume", nodeNames[i])
	w.hasLostBlocks = w.hasLostBlocks || w.hasLastCopy(i)

	m := &w.cluster.members[i]
	if !m.isMoving {
		w.safety.surprise()
		w.fleet.orphans[i] = orphan{} // replaceVolume has checked it, or the user has deleted the claim
	}
	m.isMoving = false
	m.hasClaim = false
	m.claimDeletedAt = 0
	m.claimHost = nil
	w.nodes[i] = node{isWiped: true}
}

// hasLastCopy reports whether no other member has the newest block.
func (w *world) hasLastCopy(i int) bool {
	for k, n := range w.nodes {
		if k != i && w.cluster.members[k].hasSet() && n.height == w.chain.height() {
			return false
		}
	}

	return true
}

func (w *world) controlSet(i int) {
	m := &w.cluster.members[i]

	if why := m.syncSet(); why != "" {
		w.stop(i, why, m.set.decision)
	} else if m.lacksPod() && w.cluster.rejected != podCreations {
		w.createPod(i)
	}
}

func (w *world) createPod(i int) {
	m := &w.cluster.members[i]
	w.cluster.serial++
	m.pod = pod{uid: w.cluster.serial, revision: m.set.podRevision(), createdAt: w.now, startAt: w.now + w.between(1, 8)}
	w.templates.checkPod(i)
	m.set.lastImage = m.pod.revision.image

	if w.now < w.faultsEnd && w.oneIn(8) {
		m.pod.startAt += w.between(20, 90)
		m.pod.failure = conditions.Issue{
			Reason: conditions.ReasonUnschedulable, Message: "the pod of " + nodeNames[i] + " cannot be scheduled",
		}
		m.pod.failureMayEnd = true
	}
}

func (w *world) runPod(i int) {
	switch p := &w.cluster.members[i].pod; {
	case !p.isRunning:
		w.startPod(i)
	case p.crashAt == 0:
	case w.now >= p.crashAt && w.nodes[i].isRunning:
		w.crashContainer(i)
	case w.now >= p.crashAt+crashBackoff:
		w.startContainer(i)
	}
}

func (w *world) startContainer(i int) {
	if p := &w.cluster.members[i].pod; isCrashing(p.revision.image) {
		p.crashAt = w.now + crashTime
	}
	w.nodes[i].start(w.now + w.between(1, 3))
}

func (w *world) crashContainer(i int) {
	w.log("crashed container", nodeNames[i])
	w.safety.surprise()
	w.nodes[i].isRunning = false

	p := &w.cluster.members[i].pod
	if p.crashes++; p.crashes >= 2 {
		p.failure = conditions.Issue{Reason: conditions.ReasonCrashing, Message: nodeNames[i] + " keeps crashing"}
	}
}

func (w *world) startPod(i int) {
	m := &w.cluster.members[i]
	if w.now < m.pod.startAt || !m.hasClaim {
		return
	}
	if m.pod.host == nil {
		w.scheduler.place(i)
	}

	isVolumeInUse := !w.fleet.hasLocalVolumes && w.fleet.orphans[i].host != nil
	if m.pod.host == nil || m.pod.host.isSilent() || isVolumeInUse {
		return
	}

	name := nodeNames[i]
	m.pod.failureMayEnd = false
	switch {
	case !m.hasSecret:
		m.pod.failure = conditions.Issue{Reason: conditions.ReasonCannotStart, Message: name + " lacks its Secret"}
	case isMissing(m.pod.revision.image):
		m.pod.failure = conditions.Issue{Reason: conditions.ReasonImageUnavailable, Message: name + " lacks its image"}
	case w.fleet.orphans[i].host != nil:
		w.violate(7, "%s starts on %s while its process may run on %s", name, m.pod.host, w.fleet.orphans[i].host)
	default:
		m.pod.failure = conditions.Issue{}
		m.pod.isRunning = true
		w.safety.isEvicted[i] = false
		w.startContainer(i)
	}
}

// cause is why a pod ends.
type cause string

const (
	restarted  cause = "restart"
	scaledDown cause = "scale down"
	removed    cause = "removal"
	evicted    cause = "eviction"
	replaced   cause = "replacement"
	moved      cause = "move"
	crashed    cause = "crash"
	discarded  cause = "end of chain"
)

// stop deletes a pod. Its process ends at once.
func (w *world) stop(i int, why cause, d decision) {
	p := &w.cluster.members[i].pod
	if !p.exists() || p.endAt != 0 {
		return
	}

	w.log(string(why), nodeNames[i], p.revision)
	w.safety.checkStop(i, why, d)

	p.terminate(w.now + w.between(1, 3))
	w.nodes[i].isRunning = false
}

// evict deletes a pod if its budget allows it.
func (w *world) evict(i int) {
	b := w.operator.budgets
	p := w.cluster.members[i].pod
	if !p.exists() || p.endAt != 0 {
		return
	}

	if !b.admitsEviction(&w.cluster, i) {
		w.log("refused eviction", nodeNames[i])
		return
	}
	w.stop(i, evicted, b.decision)
}
