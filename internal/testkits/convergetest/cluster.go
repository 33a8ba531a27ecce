package convergetest

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/posnet/posnet/internal/testkits/memcluster"
)

// cluster is the true state of the objects. It is a value, so that a copy is an outdated view.
type cluster struct {
	members         [maxNodes]member
	isAuthorityLost bool
	rejected        requests // by a policy; empty: none
	serial          int      // of the last pod
}

func (c *cluster) hasPods() bool {
	return slices.ContainsFunc(c.members[:], func(m member) bool { return m.pod.exists() })
}

func (c *cluster) hasDeletedClaim() bool {
	return slices.ContainsFunc(c.members[:], func(m member) bool { return m.claimDeletedAt != 0 })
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

	claimDeletedAt second // 0: the claim is not being deleted
	isMoving       bool   // the operator has deleted the claim
	claimHost      *host  // of its last pod
	lockHost       *host  // nil unless its key is locked
}

func (m member) hasSet() bool { return m.set != statefulSet{} }

func (m member) hasLostKeys() bool { return m.keys != keyPair{} && !m.hasSecret }

// protectsClaim reports whether a deleted claim remains for the pod, which has a host.
func (m member) protectsClaim() bool {
	return m.pod.exists() && m.pod.host != nil
}

// runKubernetes is the StatefulSet controller and the kubelet.
func (w *world) runKubernetes() {
	for i := range w.cluster.members {
		m := &w.cluster.members[i]
		if m.pod.endAt != 0 && w.now >= m.pod.endAt && !m.pod.host.isSilent() {
			w.publisher.endPod(i)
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
	w.publisher.remove(w.api.claim(i))

	m := &w.cluster.members[i]
	if !m.isMoving {
		w.safety.surprise()
		w.fleet.orphans[i] = orphan{} // replaceVolume has checked it, or the user has deleted the claim
	}
	m.isMoving = false
	m.hasClaim = false
	m.claimDeletedAt = 0
	m.claimHost = nil
	w.nodes[i] = node{}
}

// hasLastCopy reports whether a member has blocks, and no other one has the newest.
func (w *world) hasLastCopy(i int) bool {
	if w.nodes[i].height == 0 {
		return false
	}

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
	delay := w.between(w.setup.minPodDelay, w.setup.maxPodDelay)
	m.pod = pod{uid: w.cluster.serial, revision: m.set.podRevision(), createdAt: w.now, startAt: w.now + delay}
	w.templates.checkPod(i)
	m.set.lastPod = m.pod.revision.settings

	if w.now < w.faultsEnd && w.oneIn(8) {
		m.pod.startAt += w.between(20, 90)
		m.pod.obstacle = noRoom
		w.health.isDisturbed = true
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
	p := &w.cluster.members[i].pod
	p.containerSince = w.now
	if isCrashing(p.revision.image) {
		p.crashAt = w.now + crashTime
	}
	w.startNode(i)
}

func (w *world) crashContainer(i int) {
	w.log("crashed container", nodeNames[i])
	w.safety.surprise()
	w.nodes[i].isRunning = false

	p := &w.cluster.members[i].pod
	p.containerSince = 0
	p.crashes++
}

func (w *world) startPod(i int) {
	m := &w.cluster.members[i]
	if w.now < m.pod.startAt {
		return
	}
	if !m.hasClaim {
		m.pod.obstacle = noClaim
		return
	}
	if m.pod.host == nil {
		w.scheduler.place(i)
	}

	isVolumeInUse := !w.fleet.hasLocalVolumes && w.fleet.orphans[i].host != nil
	if m.pod.host == nil || m.pod.host.isSilent() || isVolumeInUse {
		return
	}

	switch name := nodeNames[i]; {
	case w.findMissingVolume(i) != "":
		m.pod.obstacle = noVolume
	case isMissing(m.pod.revision.image):
		m.pod.obstacle = noImage
	case w.fleet.orphans[i].host != nil:
		w.violate(7, "%s starts on %s while its process may run on %s", name, m.pod.host, w.fleet.orphans[i].host)
	default:
		m.pod.obstacle = ""
		m.pod.isRunning = true
		w.safety.isEvicted[i] = false
		w.startContainer(i)
	}
}

// findMissingVolume returns which Secret or ConfigMap of a pod the kubelet cannot mount; empty: it can mount all.
func (w *world) findMissingVolume(i int) string {
	for _, v := range w.mirror.templates[w.cluster.members[i].pod.revision.hash].Spec.Volumes {
		if v.Secret != nil && find[*corev1.Secret](w.api, v.Secret.SecretName) == nil {
			return fmt.Sprintf("secret %q not found", v.Secret.SecretName)
		}
		if v.ConfigMap != nil && !hasItems(find[*corev1.ConfigMap](w.api, v.ConfigMap.Name), v.ConfigMap.Items) {
			return fmt.Sprintf("configmap %q not found, or it lacks a key", v.ConfigMap.Name)
		}
	}

	return ""
}

func hasItems(c *corev1.ConfigMap, items []corev1.KeyToPath) bool {
	return c != nil && !slices.ContainsFunc(items, func(item corev1.KeyToPath) bool {
		_, exists := c.Data[item.Key]
		return !exists
	})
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

	p.terminate(w.now + pick(w, w.setup.podEndDelays...))
	w.nodes[i].isRunning = false
}

// evict deletes a pod if its budget allows it.
func (w *world) evict(i int) {
	p := w.cluster.members[i].pod
	if !p.exists() || p.endAt != 0 {
		return
	}

	if !w.cluster.admitsEviction(memcluster.All[*policyv1.PodDisruptionBudget](w.api.server), i) {
		w.log("refused eviction", nodeNames[i])
		return
	}

	decision := w.operator.budgetDecision
	isProtected := w.fleet.hasLocalVolumes && !w.setup.isBlind && w.nodes[i].isRunning && w.safety.knew(decision, evicted)
	if isProtected && !decision.manifest.Spec.Hibernate && w.history.hasLastCopy(i) {
		w.violate(6, "%s is evicted with the last copy of a block on a local volume", nodeNames[i])
	}
	w.stop(i, evicted, decision)
}
